import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { at, type Env, ensure, eventually, leadsTo, run, scenario, services, settles, variant } from 'seedbed'
import { rowTexts } from './table-text.js'
import { describeFaultRemovals } from '../../../src/tools/report/causes/turning-points.js'

/** Its servers have no visible state until n1 fails at its hundredth tick, unless it has got a message. */
const ticking = (onTick: (env: Env, tick: number) => void, faults: any = []) =>
  scenario({
    name: 'ticking',
    servers: {
      count: 2,
      process(env: Env) {
        let [tick, hasHeard] = [0, false]
        return {
          isLost: () => tick >= 100 && !hasHeard,
          start: () => env.setTimer('tick', 10),
          receive: () => void (hasHeard = true),
          timeout() {
            onTick(env, ++tick)
            env.setTimer('tick', 10)
          },
        }
      },
    },
    faults,
    duration: 2000,
    checks: [ensure('heard', ({ n1 }) => !n1.isLost())],
  })
const options = { seed: 0, trace: true, quiet: true }
const storyOf = async (onTick: Parameters<typeof ticking>[0]) =>
  rowTexts(await run(ticking(onTick), options)).join('\n')

it('a report shows the console output of a step, which does not affect the run digest', async () => {
  const talking = ({ id }: Env, tick: number) => tick === 7 && id === 'n1' && console.log('here', { tick })
  expect(await storyOf(talking)).toMatch(/70 +n1 timer tick logs here \{ tick: 7 \}/)
  expect((await run(ticking(talking), options)).digest).toBe(
    (
      await run(
        ticking(() => {}),
        options,
      )
    ).digest,
  )
})

it('a report does not merge log lines that differ in a number, and shows the last ones of a long series', async () => {
  const two = await storyOf((env, tick) => (tick === 7 || tick === 8) && env.log(`reaches ${tick}`))
  expect(two).toMatch(/logs reaches 7\n.*logs reaches 8\n/s)
  expect(await storyOf((env, tick) => env.log(`round ${tick}`))).toContain('logs round 99')
})

it('describeFaultRemovals() names a message that arrives once a fault is removed, even if it changes no visible state', async () => {
  const cutOff = ticking(
    (env, tick) => tick === 7 && env.id === 'n2' && env.send('n1', { type: 'hello' }),
    [at(0).partition(['n1'], ['n2'])],
  )
  const [line] = await describeFaultRemovals(await run(cutOff, options), { scenario: cutOff }, 200, run)
  expect(line).toContain('the run passes; n1 gets hello from n2')
})

class Counter {
  #seen = new Set<number>()
  #count = 0
  add() {
    this.#seen.add(++this.#count)
  }
}

/** n1 asks again and again, and n2 refuses each time. */
const stuck = scenario({
  name: 'stuck',
  servers: {
    count: 2,
    process(env: Env) {
      let term = 0
      const refusals = new Counter()
      return {
        toJSON: () => ({ term, refusals }),
        start: () => void (env.id === 'n1' && env.setTimer('ask', 100)),
        timeout() {
          env.send('n2', { type: 'ask', term: ++term })
          env.setTimer('ask', 100)
        },
        receive: () => (env.id === 'n2' ? env.send('n1', { type: 'no' }) : refusals.add()),
      }
    },
  },
  duration: 1000,
  checks: [eventually('elected', () => false, { within: 2000 })],
})

it('a report shows private fields, closure state exposed by toJSON, and source lines', async () => {
  const story = rowTexts(await run(stuck, options), { places: true, most: Infinity }).join('\n')
  const line =
    readFileSync(import.meta.filename, 'utf8')
      .split('\n')
      .findIndex((text) => text.includes('++term')) + 1
  expect(story).toMatch(new RegExp(`term 0 → 1 · sends ask .*:${line}$`, 'm'))
  expect(story).toContain('refusals (#seen + 1, #count 0 → 1)')
})

it.each([
  ['eventually', eventually('elected', () => false, { within: 2000 })],
  ['settles', settles('elected', ({ n1 }) => n1 === undefined, { within: 2000 })],
  [
    'leadsTo',
    leadsTo(
      'elected',
      () => true,
      () => false,
      { within: 2000 },
    ),
  ],
])(
  'the report of a failed %s check ends with one cycle of the repeating steps and the final states',
  async (_, check) => {
    const lines = rowTexts(await run(variant(stuck, { name: 'waits', checks: [check] }), options))
    const parts = [
      'these steps repeat every 100 ms',
      'n1 timer ask',
      'n2 ← n1 ask',
      'n1 ← n2 no',
      'n1 final state: term: ',
      'n2 final state',
      'steps; pass { most: Infinity }',
    ]
    expect(lines.slice(-parts.length)).toEqual(parts.map((part) => expect.stringContaining(part)))
    expect(lines.join()).not.toContain('✗')
  },
)

it('describeFaultRemovals() does not claim that a message is missing if its receiver only ignores it', async () => {
  const gate = (env: Env) => ({
    isBusy: false,
    receive(_: unknown, from: string) {
      if (!this.isBusy) env.send(from, { type: 'grant' })
      this.isBusy = true
    },
  })
  const user = (ms: number) => (env: Env) => ({
    holds: false,
    start: () => env.setTimer('ask', ms),
    timeout: () => env.send('gate', { type: 'acquire' }),
    receive() {
      this.holds = true
    },
  })
  const forgetful = scenario({
    name: 'forgetful',
    servers: services({ gate, a: user(10), b: user(200) }),
    faults: [at(100).crash('gate').lasting(10)],
    duration: 300,
    checks: [ensure('exclusive', ({ a, b }) => !(a.holds && b.holds))],
  })
  const result = await run(forgetful, options)
  expect(await describeFaultRemovals(result, { scenario: forgetful }, 200, run)).toEqual([
    '"crash gate" at 100 ms: the run passes',
  ])
})

it('a report says nothing about the effect of a step that changes only a closure', async () => {
  expect(await storyOf(() => {})).toMatch(/^✗ 1000 n1 timer tick$/m)
})
