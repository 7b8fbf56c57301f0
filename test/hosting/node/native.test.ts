import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { describe, expect, it, onTestFinished } from 'vitest'
import { at, nemesis, run, scenario } from 'seedbed'
import type { Fault, Written } from 'seedbed/faults'
import { programs } from 'seedbed/node'
import { hasBetterSqlite } from './better-sqlite3.js'
import { written } from './stand-ins.lab.js'

/** Writes a temporary project, and returns the path of its `app.cjs`. */
function writeProject(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'seedbed-native-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true })
    writeFileSync(path.join(folder, name), text)
  }
  return path.join(folder, 'app.cjs')
}

/** Returns the lines that `app.cjs` of a temporary project writes. */
const linesOf = async (files: Readonly<Record<string, string>>): Promise<readonly string[]> =>
  (await written(pathToFileURL(writeProject(files)))).lines

describe('password hashes', () => {
  const hashes = async (seed: number, args: string[] = []): Promise<unknown[]> => {
    const file = fileURLToPath(new URL('programs/hashes-password.cjs', import.meta.url))
    const servers = programs({ app: file }, { args, restartAfter: Infinity })
    const of = scenario({ name: 'hashes', servers, duration: 100, checks: [] })
    const { trace, violations } = await run(of, { seed, trace: true })
    expect(violations).toEqual([])
    return [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => payload)
  }

  it('of @noble/hashes are those of the package, and invalid options still fail', async () => {
    const folder = fileURLToPath(new URL('../../../node_modules/@noble/hashes', import.meta.url))
    const lines = await linesOf({
      'app.cjs': `import(${JSON.stringify(`${folder}/scrypt.js`)}).then(async ({ scrypt, scryptAsync }) => {
        const options = { N: 16, r: 2, p: 1, dkLen: 16 }
        const own = await scryptAsync('ü', 'salt', { ...options, onProgress() {} })
        console.log(String(own) === String(scrypt('ü', 'salt', options)))
        await scryptAsync('a', 'salt', { ...options, N: 3 }).catch(() => console.log('refused'))
      })`,
    })
    expect(lines).toEqual(['true', 'refused'])
  })

  it('have salts from the seed, and never arrive in a later run', async () => {
    const first = await hashes(1)
    expect(first).toEqual([expect.stringMatching(/^\$2b\$04\$\S{53} \$argon2id\$/)])
    expect(await hashes(2)).not.toEqual(first)
    expect(await hashes(3, ['ends early'])).toEqual([])
    expect(await hashes(1)).toEqual(first)
  })

  it('need no binary, also in the form of older versions and of @node-rs', async () => {
    const lines = await linesOf({
      'node_modules/bcrypt/index.js': `module.exports = require(require('@mapbox/node-pre-gyp').find())`,
      'node_modules/@node-rs/bcrypt/index.js': `module.exports = require('./bcrypt.linux-x64-gnu.node')`,
      'node_modules/@node-rs/argon2/index.js': `module.exports = require('./argon2.linux-x64-gnu.node')`,
      'node_modules/argon2/index.js': `module.exports = require(require('node-pre-gyp').find())`,
      'app.cjs': `
        require('assert').equal(require('argon2').types.argon2id, 2)
        const hash = require('bcrypt').encrypt_sync('', '$2b$04$abcdefghijklmnopqrstuu')
        console.log(hash, require('@node-rs/bcrypt').verifySync('', hash))
        const argon2 = require('@node-rs/argon2')
        const other = argon2.hashSync('x', { salt: Buffer.from('a salt of 16 b..'), memoryCost: 1024, algorithm: 1 })
        argon2.verify(other, 'x').then((isRight) => console.log(other, isRight))`,
    })
    // The native packages give these hashes: see like-node/recorded/hashes.cjs.txt.
    expect(lines).toEqual([
      '$2b$04$abcdefghijklmnopqrstuubyCG3zY1GIXMyxfivm.ClDiInHzxjiq true',
      '$argon2i$v=19$m=1024,t=2,p=1$YSBzYWx0IG9mIDE2IGIuLg$ankjuU4K+m6SyGNKLLCYuXuTZD448qdHVrmlIHV84lQ true',
    ])
  })
})

it.skipIf(!hasBetterSqlite).each(['DELETE', 'WAL'])(
  'a database with journal_mode %s is whole and unlocked after each crash',
  async (mode) => {
    const file = fileURLToPath(new URL('programs/sqlite-transfers.cjs', import.meta.url))
    const servers = programs({ bank: file }, { args: [mode] })
    const of = scenario({
      name: 'bank',
      servers,
      faults: nemesis({ only: ['crash'] }),
      duration: 2000,
      checks: [],
    })
    const starts: unknown[] = []
    for (const seed of [1, 2, 3]) {
      const { trace, violations } = await run(of, { seed, trace: true })
      expect(violations).toEqual([])
      starts.push(...[...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => payload))
    }
    expect(starts.length).toBeGreaterThan(3)
    expect(new Set(starts)).toEqual(new Set(['ok 0']))
  },
)

it('the package sqlite3 gets the answers of its native code', async () => {
  const text = (name: string): string => readFileSync(new URL(`programs/${name}`, import.meta.url), 'utf8')
  const lines = await linesOf({
    'node_modules/sqlite3/index.js': `module.exports = require('bindings')('node_sqlite3.node')`,
    'app.cjs': text('uses-sqlite3.cjs'),
  })
  expect(lines).toEqual(text('sqlite3.txt').trimEnd().split('\n'))
})

it.each([
  ['default', undefined, true],
  ['after serialize', undefined, true],
  ['parallelize', undefined, true],
  ['serialize', undefined, false],
  ['sticky', undefined, false],
  ['one statement', undefined, false],
  ['default', ['ordered-sqlite' as const], false],
])(
  'sqlite3 in the mode "%s" with the switches %j reorders statements: %s',
  async (mode, legacy, reorders) => {
    const app = writeProject({
      'node_modules/sqlite3/index.js': `module.exports = require('bindings')('node_sqlite3.node')`,
      'app.cjs': readFileSync(new URL('programs/sqlite3-order.cjs', import.meta.url), 'utf8'),
    })
    const servers = programs({ app }, { args: [mode], restartAfter: Infinity })
    const subject = scenario({ name: 'order', servers, duration: 100, checks: [] })
    const orders = new Set<string>()
    for (let seed = 0; seed < 6; seed++) {
      const plan = legacy && { faults: [], operations: [], legacy }
      const { trace } = await run(subject, { seed, trace: true, ...(plan && { plan }) })
      orders.add(String([...trace!].find(({ kind }) => kind === 'log')!.payload))
    }
    if (reorders) expect(orders.size).toBeGreaterThan(1)
    else expect([...orders]).toEqual(['123'])
    for (const order of orders) expect(order.split('').sort().join('')).toBe('123')
  },
)

describe('a refusal names the package and a remedy:', () => {
  it.each([
    ['sharp', `require('@img/sharp-linux-x64/sharp.node')`, /package sharp cannot.*replace: \{ 'sharp': /],
    [
      '@prisma/client',
      `process.dlopen({}, '/app/libquery_engine-debian.so.node')`,
      /package @prisma\/client.*driver adapter/,
    ],
    ['canvas', `require('node-pre-gyp')`, /package canvas cannot.*replace: \{ 'canvas': /],
    [
      'puppeteer',
      `require('child_process').spawn('')`,
      /the package puppeteer needs.*replace: \{ 'puppeteer': /,
    ],
  ])('%s', async (name, code, message) => {
    const [line] = await linesOf({
      'node_modules/@img/sharp-linux-x64/sharp.node': '',
      [`node_modules/${name}/index.js`]: code,
      'app.cjs': `try { require('${name}') } catch {}`,
    })
    expect(line).toMatch(message)
  })
})

it('a slow flush of sqlite3 stops only its calls, and is durable at their callbacks', async () => {
  const app = writeProject({
    'node_modules/sqlite3/index.js': `module.exports = require('bindings')('node_sqlite3.node')`,
    'app.cjs': readFileSync(new URL('programs/flushes-in-thread.cjs', import.meta.url), 'utf8'),
  })
  const servers = programs({ app }, { args: ['sqlite'], restartAfter: Infinity })
  const slow = at(50).fault('disk-slow', { node: 'app', by: 2000 })
  const observe = async (...faults: (Fault | Written)[]): Promise<string[]> => {
    const subject = scenario({ name: 'flush', servers, faults, duration: 30_000, checks: [] })
    const { trace } = await run(subject, { seed: 1, trace: true })
    return [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => String(payload))
  }
  expect(await observe(slow)).toEqual(['saved a', 'saved b', 'read 1', 'longest gap 50'])
  const damage = (['partial-write', 'torn-write'] as const).map((kind) => at(0).fault(kind, { node: 'app' }))
  for (let ms = 1000; ms < 12_000; ms += 1000) {
    const lines = await observe(slow, ...damage, at(ms).crash('app').lasting(10))
    expect(lines.at(-1)).toMatch(lines.includes('saved a') ? /^found 1$/ : /^found (1|undefined)$/)
  }
})
