import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { linkFolder } from '../host.js'
import { UserProject } from './user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

const server = `export class Store {
  value = null
  constructor(env) {
    this.env = env
    this.value = env.disk.recover('value').at(-1) ?? null
  }
  serve({ f, value }) {
    if (f === 'read') return this.value
    if (f === 'reset') {
      this.value = null
      return true
    }
    for (let left = 2; left > 0; ) left--
    this.value = value
    this.env.disk.append('value', value)
    this.env.disk.flush()
  }
}
`
const scenario = (from: string) => `import { callers, ensure, linearizable, nemesis, scenario } from 'seedbed'
import { register } from 'seedbed/check'
import { Store } from '${from}'
const sane = ensure('sane', ({ n1 }) => (n1.value === 0 ? 'zero' : true))
export default scenario({
  name: 'store',
  parameters: { judges: true },
  build: ({ judges }) => ({
    servers: { count: 1, process: Store },
    clients: callers('n1', { requests: 8, request: ({ client, n }) => (n % 2 ? { f: 'write', value: client + n } : { f: 'read' }) }),
    faults: nemesis({ only: ['crash'] }),
    duration: 500,
    limits: { steps: 1e6 },
    untested: judges ? ['check-cannot-fail:sane'] : [],
    checks: judges ? [sane, linearizable(register())] : [sane],
  }),
})
`
project.write('server.ts', server)
project.write('store.ts', scenario('./server.js'))
project.write('plain server.mjs', server)
project.write('plain.mjs', scenario('./plain server.mjs'))

const seedbed = (args: string) => project.shell(`node_modules/.bin/seedbed ${args}`)
const withoutFlush = (list: { line: number; after: string }[]) =>
  list.find(({ line, after }) => line === 16 && after === '')

it('seedbed mutants --plant catches a removed flush only if the scenario checks linearizability', async () => {
  const { text } = await seedbed('mutants store.ts --plant --runs 12 --workers 2 --json 2>/dev/null')
  const { checks, caught, unchanged, unreached } = JSON.parse(text)
  expect(checks).toEqual([
    { name: 'sane', caught: 0 },
    { name: 'linearizable', caught: 10 },
    { name: 'recovers', caught: 0 },
  ])
  expect(withoutFlush(caught)).toMatchObject({ caughtBy: 'linearizable', before: 'this.env.disk.flush()' })
  expect(caught).toContainEqual(expect.objectContaining({ after: 'left++', caughtBy: 'handlers-return' }))
  expect(unchanged).toContainEqual(expect.objectContaining({ line: 13, after: 'left = 3' }))
  expect(unreached).toMatchObject([{ line: 10, lastLine: 11, code: 'this.value = null' }])
  const weak = await seedbed('mutants store.ts --plant server.ts --runs 12 --workers 1 --set judges=false')
  expect(weak.text).toMatch(/survived[^]*server.ts:16 +without this.env.disk.flush\(\) +12\n/)
  expect(weak.text).toMatch(/sane +0 +caught nothing\n[^]*"sane" caught nothing, and may be unable to fail/)
  expect(weak.text).not.toContain('add a check')
  expect(weak.text).toMatch(/changed runs\n +server.ts:16 /)
  expect(weak.text).toMatch(/and \d+ small changes? of a constant/)
  expect(weak.text).not.toContain('left = 3')
  expect(weak.text).not.toMatch(/.{101}/)
  expect([weak.code, project.read('server.ts')]).toEqual([0, server])
})

it('seedbed mutants --plant mutates once, Durable and callQuorum under any alias, but not EventEmitter.once', async () => {
  project.write(
    'parts.ts',
    `import { EventEmitter } from 'node:events'
import * as seedbed from 'seedbed'
import { callQuorum as ask, Durable as Kept, ensure, scenario, Sessions } from 'seedbed'
class Count extends Kept<number> {}
class Member {
  sessions = new Sessions()
  constructor(env) {
    this.env = env
    this.kept = new Count(env, 'kept', 0)
  }
  serve() {}
  async start() {
    const { env, sessions: table, absent } = this
    const run = () => table.once('a', () => env.note('ran'))
    this.seen = [run(), run(), absent?.table.once('b', run).length, new EventEmitter().once('c', run)]
    for (const id of ['d', 'd']) await this?.kept.once?.(id, () => this.kept.set(this.kept.value + 1))
    const most = await ask<void>(env, env.nodes('server'), null, { timeout: 100 })
    const all = await seedbed.callQuorum(env, env.nodes('server'), null, { timeout: 100, need: 3 })
    this.sizes = [most.length, all.length].join()
  }
}
const checks = [
  ensure('once', ({ n1 }) => n1.kept.value < 2),
  ensure('sizes', ({ n1 }) => (n1.sizes ?? '2,3') === '2,3'),
]
export default scenario({ name: 'parts', servers: { count: 3, process: Member }, duration: 200, checks })
`,
  )
  const { text } = await seedbed('mutants parts.ts --plant --runs 1 --workers 1 --json 2>/dev/null')
  const { caught, survivors, unchanged } = JSON.parse(text)
  const ofLibrary = (list: { kind: string; line: number; caughtBy?: string }[]) =>
    list
      .filter(({ kind }) => /once|durable|quorum/.test(kind))
      .map(({ line, kind, caughtBy }) => [line, kind, caughtBy])
  expect(ofLibrary(caught)).toEqual([
    [16, 'once', 'once'],
    [17, 'quorum', 'sizes'],
    [18, 'quorum', 'sizes'],
  ])
  expect(ofLibrary(survivors)).toEqual([
    [9, 'durable', undefined],
    [14, 'once', undefined],
  ])
  expect(ofLibrary(unchanged)).toEqual([])
})

it('plantMistakes mutates ES modules that Node loads natively', async () => {
  project.write(
    'main.mjs',
    `import { plantMistakes } from 'seedbed/campaign'
import store from './plain.mjs'
console.log(JSON.stringify((await plantMistakes(store, { seeds: 12, workers: 1, files: ['plain server.mjs'] })).caught))`,
  )
  expect(withoutFlush(JSON.parse((await project.shell('node main.mjs')).text))).toBeDefined()
})

it('seedbed mutants --plant rejects a scenario that already fails, and a file that no process executes', async () => {
  project.write('broken.ts', server.replace('this.value = value', ''))
  project.write('failing.ts', scenario('./broken.js'))
  const failing = await seedbed('mutants failing.ts --plant --workers 1')
  expect([failing.code, failing.text]).toEqual([
    2,
    expect.stringContaining('must pass before it is mutated, but seed 0'),
  ])
  const idle = await seedbed('mutants store.ts --plant store.ts --runs 1 --workers 1')
  expect([idle.code, idle.text]).toEqual([2, expect.stringContaining('no process has run code of store.ts')])
})

it('a passing simTest prints a summary of its runs and, with lines: true, the unreached source lines', async () => {
  project.write(
    'lucky.ts',
    `import { story } from 'seedbed'
import store from './store.js'
export default story(store, async (sim) => {
  sim.assume(sim.random.chance(0.5))
  await sim.ask('c1', { f: 'read' })
})`,
  )
  project.write(
    'store.test.ts',
    `import { expect, it } from 'vitest'
import { story } from 'seedbed'
import { assertPasses } from 'seedbed/test'
import { simTest } from 'seedbed/vitest'
import lucky from './lucky.js'
import store from './store.js'
simTest(store, { seeds: 25 })
simTest('lucky', lucky, { seeds: 20, lines: true })
it('script', { timeout: 100_000 }, () =>
  expect(assertPasses(story(store, (sim) => sim.ask('c1', { f: 'write', value: 'x' })), { seeds: 1, lines: true }))
    .rejects.toThrow('export story(scenario, script) there'))
simTest('further', store, { seeds: 1, furtherFaults: 1 }, (sim) => sim.ask('c1', { f: 'write', value: 'x' }))
`,
  )
  const { code, text } = await project.shell('node_modules/.bin/vitest run')
  expect(text).toMatch(
    /"store": no violation in 25 runs · \d+ s simulated · \d+ % ops ok.*\n {2}reached .*ops during a fault/,
  )
  expect(text).toMatch(/"lucky": no violation in \d+ runs \(\d+ more discarded\)/)
  expect(text).toMatch(/"lucky": no run has reached:\n +server.ts:10-11 +this.value = null\n/)
  expect(text).toMatch(/"further": no violation in 1 run .* \d+ further faults/)
  expect(code).toBe(0)
  expect((await seedbed('run store.ts --seeds 5 --lines')).text).toMatch(
    /lines +no run has reached:\n +server.ts:10-11/,
  )
})

it('--plant and --lines work for a cluster with a server beside it', async () => {
  linkFolder(`${root}node_modules/@swc`, join(project.folder, 'node_modules/@swc'))
  project.write(
    'counter.mjs',
    'export let value = 0\nsetInterval(() => {\n  if (value < 3) value += 1\n  if (value > 9) value = 0\n}, 100)\n',
  )
  project.write(
    'counted.ts',
    `import { ensure, scenario } from 'seedbed'
import { kubernetes } from 'seedbed/kubernetes'
import { cluster } from 'seedbed/node'
const servers = cluster('./counter.mjs', { count: 1, view: ({ value }) => ({ value }), beside: { api: kubernetes() } })
const checks = [ensure('at-most-3', ({ n1 }) => !(n1.view?.value > 3))]
export default scenario({ name: 'counted', servers, duration: 1000, checks, untested: ['unreached-server:n1', 'unreached-server:api'] })
`,
  )
  expect((await seedbed('mutants counted.ts --plant --runs 1 --workers 1')).text).toMatch(/ [1-9] caught/)
  expect((await seedbed('run counted.ts --seeds 2 --lines')).text).toMatch(/counter.mjs:4 +value = 0/)
})
