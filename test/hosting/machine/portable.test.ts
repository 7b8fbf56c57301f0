import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { at, run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { portable, realCwd } from '../../../src/hosting/machine/portable.js'
import { written } from '../node/stand-ins.lab.js'
import { lacksLinks, linkFolder } from '../../host.js'

/** Makes a folder the working directory until the test ends. */
function workIn(folder: string): void {
  const before = process.cwd()
  process.chdir(folder)
  onTestFinished(() => process.chdir(before))
}

function newFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'seedbed-layout-')))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

/** Runs a program that logs the stack trace of an error from a package, through a module beside its project. */
function installed(project: string, parser: string) {
  const root = newFolder()
  const files = {
    [`${parser}/index.js`]: `module.exports = () => new Error('no')
import('missing').catch((error) => console.log(error.message))`,
    [`${project}/../library/parse.cjs`]: 'module.exports = (parser) => parser()',
    [`${project}/shop.mjs`]: `import { inspect } from 'node:util'
import parser from 'parser'
import parse from '../library/parse.cjs'
console.log(parse(parser).stack)
console.log(JSON.stringify(parse(parser).stack))
console.log(parse(parser).stack.length, inspect(parse(parser), { colors: true }))
console.log(import.meta.url)`,
  }
  for (const [name, code] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), code)
  }
  if (parser.includes('.pnpm')) linkFolder(join(root, parser), join(root, project, 'node_modules/parser'))
  workIn(join(root, project))
  return written(pathToFileURL(join(root, project, 'shop.mjs')))
}

describe('a program that logs stack traces', () => {
  it('names its files from the working directory, and packages from node_modules', async () => {
    const { lines } = await installed('shop', 'shop/node_modules/parser')
    expect(
      lines
        .join('\n')
        .match(/[^\s(]+(?=:\d+:\d+)/g)!
        .slice(0, 3),
    ).toEqual(['node_modules/parser/index.js', '../library/parse.cjs', 'shop.mjs'])
    expect(lines.slice(-2)).toEqual([
      'shop.mjs',
      "Cannot find package 'missing' imported from node_modules/parser/index.js",
    ])
  })

  it.for([
    ['in a workspace', 'packages/shop', 'node_modules/parser'],
    ['with pnpm', 'shop', 'shop/node_modules/.pnpm/parser@1.0.0/node_modules/parser'],
    ['in a folder with spaces', 'my projects (new)/shöp', 'my projects (new)/node_modules/parser'],
  ])('has the same log and digest %s', async ([, project, parser], { skip }) => {
    skip(parser.includes('.pnpm') && lacksLinks())
    const plain = await installed('shop', 'shop/node_modules/parser')
    expect(await installed(project, parser)).toEqual(plain)
  })
})

describe('a log line', () => {
  it('loses the working directory only where it begins a path', () => {
    workIn(newFolder())
    const folder = realCwd()
    for (const before of ['', 'open ', "'", '=', '\\n', '\u001b[32m', 'file://'])
      expect(portable(`${before}${folder}/a.json`)).toBe(`${before.replace('file://', '')}a.json`)
    for (const before of ['http:/', '/api', 'http://shop:3000'])
      expect(portable(`${before}${folder}/orders`)).toBe(`${before}${folder}/orders`)
  })

  it('keeps its slashes if the working directory is the root', () => {
    workIn('/')
    expect(portable('GET http://shop/orders')).toBe('GET http://shop/orders')
  })
})

it('FORCE_COLOR in the shell does not colour the log of a program', async () => {
  const file = join(newFolder(), 'shop.cjs')
  writeFileSync(file, "console.log({ sold: 1 }, require('node:util').styleText('red', 'late'))")
  vi.stubEnv('FORCE_COLOR', '1')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect((await written(pathToFileURL(file))).lines).toEqual(['{ sold: 1 } late'])
})

it('gives a program that writes into its project the same digest in every folder, and keeps its files', async () => {
  async function resultIn(folder: string) {
    const file = join(folder, 'counter.cjs')
    writeFileSync(
      file,
      `const fs = require('fs')
fs.mkdirSync('logs', { recursive: true })
fs.appendFileSync(__dirname + '/logs/starts', 'x', { flush: true })
fs.writeFileSync('logs/draft', fs.readFileSync('logs/starts'), { flush: true })
fs.renameSync('logs/draft', 'logs/copy')
console.log(fs.readFileSync('logs/copy', 'utf8'))
setInterval(() => {}, 1000)`,
    )
    workIn(folder)
    const faults = [at(100).crash('counter').lasting(100)]
    const of = scenario({
      name: 'files',
      servers: programs({ counter: file }),
      faults,
      duration: 500,
      checks: [],
    })
    const { digest, trace } = await run(of, { seed: 1, strategy: 'random', trace: true })
    return { digest, lines: [...trace!].flatMap(({ kind, payload }) => (kind === 'log' ? [payload] : [])) }
  }
  const first = await resultIn(newFolder())
  expect(first.lines).toEqual(['x', 'xx'])
  expect(await resultIn(newFolder())).toEqual(first)
})
