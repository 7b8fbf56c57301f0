import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { fileURLToPath } from 'node:url'
import { describe, expect, it, onTestFinished } from 'vitest'
import { at, run, scenario, type ScenarioOptions } from 'seedbed'
import type { Fault, Written } from 'seedbed/faults'
import { programs } from 'seedbed/node'

const program = (name: string): string => fileURLToPath(new URL(`programs/${name}`, import.meta.url))

async function linesOf(
  file: string,
  options: Partial<ScenarioOptions> = {},
  seed = 1,
  args: string[] = [],
): Promise<string[]> {
  const servers = programs({ db: file }, { args, restartAfter: Infinity })
  const of = scenario({ name: 'level', servers, duration: 2000, checks: [], ...options })
  const { trace } = await run(of, { seed, trace: true })
  return [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => String(payload))
}

/** Returns a program that calls the native part of this version of leveldown. */
function withBinding(version: string, code: string): string {
  const folder = mkdtempSync(`${tmpdir()}/seedbed-level-`)
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const installed = `${folder}/node_modules/leveldown`
  mkdirSync(installed, { recursive: true })
  writeFileSync(`${installed}/package.json`, JSON.stringify({ name: 'leveldown', version }))
  writeFileSync(`${installed}/index.js`, `module.exports = require('bindings')('leveldown').leveldown`)
  writeFileSync(`${folder}/app.cjs`, `const db = require('leveldown')('/data/db')\n${code}`)
  return `${folder}/app.cjs`
}

describe('LevelDB', () => {
  it.each(['classic-level', 'leveldown'])('passes the abstract test suite of %s', async (name) => {
    const lines = await linesOf(program('level-suite.cjs'), { duration: 60_000 }, 1, [name])
    expect(lines).toEqual([expect.stringMatching(/^\d{4} passed$/)])
  })

  it('has the lock, the errors and the order of keys of the real one', async () => {
    const file = program('level-calls.cjs')
    expect(await linesOf(file)).toEqual(
      execFileSync(process.execPath, [file], { encoding: 'utf8' }).trim().split('\n'),
    )
  })

  const after = (faults: ScenarioOptions['faults'], seed = 1) =>
    linesOf(program('level-writes.cjs'), { faults }, seed)
  const crash = (ms: number) => at(ms).crash('db').lasting(50)
  const [SYNCED, ALL] = ['1a1b2a2b', '1a1b2a2b3a3b4a4b']

  it('loses the writes after the last sync in a crash', async () => {
    expect(await after([crash(500)])).toEqual([SYNCED])
  })

  it('keeps all writes when the process is killed, and flushes them when it opens again', async () => {
    expect(await after([at(500).fault('exit', { node: 'db' }).until(550), crash(900)])).toEqual([ALL, ALL])
  })

  it('keeps only whole batches, in order, when a crash tears a write', async () => {
    const faults = (['torn-write', 'partial-write'] as const).map((kind) =>
      at(0).fault(kind, { node: 'db' }).until(600),
    )
    const found = new Set<string>()
    for (let seed = 0; seed < 8; seed++) found.add(String(await after([...faults, crash(500)], seed)))
    expect([SYNCED, `${SYNCED}3a3b`, ALL]).toEqual(expect.arrayContaining([...found]))
    expect(found.size).toBeGreaterThan(1)
  })

  it('survives a crash at each step of opening', async () => {
    for (let afterEffects = 1; afterEffects < 16; afterEffects++) {
      const again = at(550).fault('crash', { node: 'db', afterEffects }).until(700)
      const torn = at(520).fault('torn-write', { node: 'db' }).until(800)
      const lines = await after([crash(500), torn, again])
      expect(afterEffects < 10 ? lines : lines.slice(-1)).toEqual([SYNCED])
    }
  })

  it('rejects a write while the disk is full', async () => {
    expect(await after([at(90).fault('disk-full', { node: 'db' }).until(190), crash(500)])).toEqual([
      'LEVEL_IO_ERROR IO error: /data/db/000001.log: No space left on device',
      '2a2b',
    ])
  })

  it('applies overlapping writes in any order, and takes time', async () => {
    const file = withBinding(
      '3.0.2',
      `db.open({}, () => {
      for (const value of 'xy') db.put('k', value, {}, () => {})
      setTimeout((begun = performance.now()) => db.get('k', {}, (_, value) => console.log(String(value), performance.now() > begun)), 9)
    })`,
    )
    const found = new Set<string>()
    for (let seed = 0; seed < 8; seed++) found.add(String(await linesOf(file, {}, seed)))
    expect(found).toEqual(new Set(['x true', 'y true']))
  })

  it('has the chained batches and ranges of old versions', async () => {
    const file = withBinding(
      '1.9.0',
      `db.open({}, () => {
      const batch = db.batch()
      for (const key of 'abcd') batch.put(key, 1)
      batch.write(() => {
        const iterator = db.iterator({ start: 'c', end: 'b', reverse: true })
        iterator.next((_, first) => iterator.next((_, rest, isLast) => console.log(String([first, rest, isLast]))))
      })
    })`,
    )
    expect(await linesOf(file)).toEqual(['1,c,1,b,true'])
  })

  it.each([
    ['7.0.0', '', 'only versions 1 to 6 of leveldown are simulated'],
    ['4.0.0', `db.getProperty('leveldb.stats')`, 'called getProperty of leveldown'],
    [
      '4.0.0',
      `const fs = require('fs'); fs.mkdirSync('/data/db'); fs.writeFileSync('/data/db/CURRENT', 'MANIFEST-000002'); db.open({}, () => {})`,
      'the files of a real LevelDB cannot be read',
    ],
  ])('refuses what is not simulated (%#)', async (version, code, message) => {
    expect((await linesOf(withBinding(version, code)))[0]).toContain(message)
  })
})

describe('a flush of LevelDB', () => {
  const file = program('flushes-in-thread.cjs')
  const slow = at(50).fault('disk-slow', { node: 'db', by: 2000 })
  const observe = (...faults: (Fault | Written)[]) =>
    linesOf(file, { faults, duration: 20_000 }, 1, ['level'])

  it('stops only the writers, and readers do not see its data before', async () => {
    expect(await observe(slow)).toEqual(['read undefined', 'saved a', 'saved b', 'longest gap 50'])
    expect(await observe(slow, at(4000).crash('db').lasting(10))).toContain('found undefined')
    expect(await observe(slow, at(4200).crash('db').lasting(10))).toContain('found 1')
  })

  it('that has failed makes later writes fail', async () => {
    const lines = await observe(at(50).fault('io-error', { node: 'db', nth: 1 }))
    expect(lines.filter((line) => /^(saved|failed)/.test(line))).toEqual(['failed a', 'failed b'])
  })
})
