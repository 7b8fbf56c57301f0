import { compileFunction } from 'node:vm'
import type { Env, Process } from 'seedbed'
import { conversation, judge } from 'seedbed/lab'
import { describe, expect, it } from 'vitest'
import { isAsyncCode } from '../../../src/tools/lab/instrument.js'
import { newGlobals, solutionModule } from '../../../src/tools/lab/solution-module.js'
import { Steps } from '../../../src/tools/lab/steps.js'
import { findCause } from '../../../src/tools/lab/unclosed.js'

/** Judges a server that gets one request with this number of entries. The first line of `body` is line 10. */
async function messageOf(body: string, count = 1): Promise<string | undefined> {
  const code = `module.exports = class {
    log = []
    constructor(env) { this.env = env }
    persist() {
      this.env.disk.replace('log', [{ log: [...this.log] }])
      this.env.disk.flush()
    }
    ${body.includes('await') ? 'async' : ''} serve({ entries }) {

      ${body}
      return 'done'
    }
  }`
  const steps = new Steps()
  steps.hasAsyncCode = isAsyncCode(code)
  const evaluate = (all: string): unknown => compileFunction(`return ${all}`, [], { filename: '/mine.js' })()
  const module = { exports: {} }
  solutionModule(code, steps.createCounter('/mine.js'), evaluate)(module, () => undefined, newGlobals(Buffer))
  const server = steps.counted((env) => new (module.exports as new (env: Env) => Process)(env))
  const entries = Array.from({ length: count }, (_, term) => ({ term }))
  const test = conversation(async ({ ask, broken }) => {
    if ((await ask({ entries }, 9000)) !== 'done') broken('n1 does not answer')
  })
  steps.beginProperty()
  return (await judge({ name: 'answers', points: 1, rule: '', seeds: 1, test }, server)).message
}

describe('an endless loop is named by its line', () => {
  it.each([
    'for (;;) {\n this.log.push({})\n this.persist() }',
    'for (;;) try {\n this.log.push({})\n this.persist() } catch {}',
    "for (;;) {\n this.log.push({})\n this.env.disk.replace('log', [JSON.stringify(this.log)]) }",
    "for (;;) {\n this.env.disk.append('log', {})\n this.env.disk.read('log') }",
    "do\n for (const peer of this.env.peers)\n this.env.send(peer, { type: 'a' })\n while (true)",
    "for (let i = 0; ; i++)\n this.env.setTimer('t' + i, 1)",
    'for (;;)\n this.log = [...this.log, 1]',
    'for (;;)\n this.log = this.log.concat(1)',
    'for (;;)\n this.log.unshift(1)',
    'for (let i = 0; !this.log.includes(i); i++)\n this.log.push(i)',
    "for (let i = 0, all = {}; ; i++)\n all = { ...all, ['k' + i]: i }",
    'for (;;)\n await Promise.resolve()',
    'for (;;)\n await this.env.sleep(0)',
    'outer: for (;;)\n for (let i = 0; ; i++)\n if (i > 5000) continue outer',
  ])('%j', async (body) => expect(await messageOf(body)).toMatch(/endless loop: .* at mine\.js:10$/))

  it.each([
    'for (const peer of this.env.peers)\n while (true) {}',
    'for (let i = 0; i < 100_000; i++);\n for (;;) { this.log.push({}); this.persist() }',
  ])('and not by a loop that ends: %j', async (body) =>
    expect(await messageOf(body)).toMatch(/ at mine\.js:11$/),
  )
})

it.each<[string, number?]>([
  ['for (let i = 0; i < 990_000; i++) this.log.push(i)'],
  ['for (let i = 0; i < 1000; i++) { this.log.push({}); this.persist() }'],
  ["for (let i = 0; i < 10_000; i++) this.env.send('n2', { type: 'a' })"],
  ['for (const entry of entries) { this.log = [...this.log, entry]; this.persist() }', 3000],
  [
    "for (let i = 0; i < 5000; i++) { await this.env.sleep(1); for (let j = 0; j < 10; j++) this.env.log('a') }",
  ],
  [
    "for (let i = 0; i < 2000; i++) { await this.env.call('n2', {}, { timeout: 0.5 }).catch(() => {}); for (let j = 0; j < 600; j++); }",
  ],
])('a slow solution passes: %s', async (body, count) => expect(await messageOf(body, count)).toBeUndefined())

it.each([
  ['Infinity', /endless loop: no time passes.* timer "next".* at .*mine\.js:10/],
  ['entries.length', /^passes$/],
])('a chain of %s timers of 0 ms', async (length, message) => {
  const body = `this.timeout = () => ++this.i < ${length} && this.env.setTimer('next', 0); this.i = 0; this.timeout()`
  expect((await messageOf(`${body}; await this.env.sleep(1)`, 3000)) ?? 'passes').toMatch(message)
})

it('keeps the meaning of code, and the expressions in its errors', async () => {
  const body = `const a = [1, 2]
    if (a) for (const b of a) if (!b) break; else continue
    else throw new Error('else')
    if (a.concat((3)).join() + a.slice() + new Set(a,).size + { ...a }[0] + a?.includes(2) !== '1,2,31,221true') throw new Error('value')
    this.missing = [...this.missing]`
  expect(await messageOf(body)).toContain('this.missing is not iterable')
})

it.each([
  ['a(\n  b\n\nc()', 1],
  ['class A {\n  a() {\n    if (b &&\n      c) {\n    }\n  }\n  d() {\n\n  e() {\n  }\n}', 7],
  ['a(`${b}`)\nc([1)\n', 2],
  ['a()\nb c', 99],
])('the cause of a syntax error in %j is in line %i', (code, line) => {
  expect(findCause(code, { message: '', line: 99 }).line).toBe(line)
})

it('many cheap events count as progress, and the loop of one event does not', () => {
  const steps = new Steps()
  let reports = 0
  steps.onProgress = () => reports++
  const counter = steps.createCounter('/mine.js')
  function receive(calls: number): void {
    for (let i = 0; i < calls; i++) counter.call()
  }
  const create = steps.counted(() => ({ receive })) as (env: object) => { receive: typeof receive }
  const server = create({})
  steps.beginProperty()
  server.receive(200_000)
  expect(reports).toBe(0)
  for (let i = 0; i < 100_000; i++) server.receive(1)
  expect(reports).toBe(2)
})
