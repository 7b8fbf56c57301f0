import { fileURLToPath } from 'node:url'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { at, run, scenario, story } from 'seedbed'
import { RandomStreams } from '../../../src/engine/kernel/index.js'
import { onlyFaults } from 'seedbed/faults'
import { cluster, programs } from 'seedbed/node'
import { drawFault } from '../../../src/engine/faults/draw-fault.js'
import { faultKinds, getFaultSpec } from '../../../src/engine/faults/fault.js'
import { watchTimers } from '../node/programs/watches-timers.cjs'

const DURATION = 4000
const SERVERS = ['n1', 'n2', 'n3']
const file = fileURLToPath(new URL('../node/programs/watches-timers.cjs', import.meta.url))

/** Does the same as `watchTimers`, with timers, sleeps and the timeouts of calls. */
function createProcess(env) {
  const timers = new Map()
  let [latest, round] = [0, 0]
  const read = () => {
    const now = env.uptime()
    if (now < latest) env.log(`the clock went from ${latest} to ${now}`)
    return (latest = now)
  }
  const watch = (ms, start) => {
    const since = read()
    start(() => env.log(read() - since < ms - 1e-6 ? `${ms} ms took ${latest - since}` : 'on time'))
  }
  const flush = () => (env.disk.append('log', round), env.disk.flush())
  return {
    start: () => env.setTimer('tick', 10),
    serve: () => new Promise(() => {}),
    timeout(name) {
      if (name !== 'tick') return timers.get(name)()
      watch(500, (done) => (timers.set(`t${round}`, done), env.setTimer(`t${round}`, 500)))
      if (++round % 2 === 0) flush()
      watch(70, (done) => void env.sleep(70).then(done))
      if (round % 3 === 0) flush()
      watch(1300, (done) => void env.call(env.peers[0], 'wait', { timeout: 1300 }).catch(done))
      if (round % 5 === 0) flush()
      env.setTimer('tick', 211)
    },
  }
}

const spans = fc
  .tuple(fc.integer({ min: 0, max: DURATION / 2 }), fc.integer({ min: 2, max: DURATION / 2 }))
  .map(([from, length]) => ({ at: from, until: from + length }))
const anyFaults = fc.tuple(fc.constantFrom(...faultKinds), spans, fc.nat()).map(([kind, span, seed]) => {
  const targets = { servers: SERVERS, clients: [] }
  return drawFault(new RandomStreams(seed).get('faults'), kind, targets, span, { shapes: ['halves'] })
})
// A nemesis draws only small amounts of the faults that move timers.
const extremeFaults = fc
  .tuple(
    spans,
    fc.oneof(
      fc.record({ fault: fc.constantFrom('slow', 'disk-slow'), by: fc.integer({ min: 1, max: 6000 }) }),
      fc.record({
        fault: fc.constant('clock-drift'),
        rate: fc.integer({ min: 100, max: 3000 }).map((n) => n / 1000),
      }),
    ),
  )
  .map(([span, fields]) => [{ ...span, ...fields, node: 'n1' }])
const plans = fc
  .array(fc.oneof(anyFaults, extremeFaults), { minLength: 1, maxLength: 8, size: 'max' })
  .map((all) => all.flat())

/** Returns a script that injects and ends the faults by hand, so that their ends are unknown before. */
const tell = (faults) => async (sim) => {
  const ends = new Map()
  const steps = faults.flatMap((one) => {
    const { at: from, until, fault, ...fields } = one
    const begin = [from, () => ends.set(one, sim.inject(fault, fields))]
    return until === undefined || getFaultSpec(fault).isInstant
      ? [begin]
      : [begin, [until, () => ends.get(one)()]]
  })
  let now = 0
  for (const [time, act] of steps.sort(([a], [b]) => a - b)) {
    await sim.advance(time - now)
    now = time
    act()
  }
}

it.each([
  ['process', { count: 3, process: createProcess }],
  ['member', cluster(({ note }) => watchTimers((line) => note('line', line)))],
  ['program', programs(Object.fromEntries(SERVERS.map((id) => [id, file])))],
])(
  'no timer of a %s is early on its own clock, under any faults',
  async (name, servers) => {
    let onTime = 0
    const property = fc.asyncProperty(plans, fc.boolean(), async (drawn, isStory) => {
      const faults = drawn.filter(({ fault }) => fault !== 'twins' || name === 'process')
      const base = scenario({
        name,
        servers,
        duration: 3 * DURATION,
        checks: [],
        faultModel: onlyFaults(...faultKinds),
      })
      const options = { seed: 1, trace: true, quiet: true, outsideModel: true }
      const { trace } = await (isStory
        ? run(
            story(base, async (sim) => (await tell(faults)(sim), await sim.advance(2 * DURATION))),
            options,
          )
        : run(base, { ...options, plan: { faults, operations: [] } }))
      const lines = [...trace].flatMap(({ kind, payload }) =>
        kind === 'log' ? payload : payload?.kind === 'line' ? payload.data : [],
      )
      onTime += lines.filter((line) => line === 'on time').length
      expect(lines.filter((line) => /^(the clock went|\d+ ms took)/.test(line))).toEqual([])
    })
    await fc.assert(property, { seed: 1, numRuns: Number(process.env.TIMER_CASES ?? 40) })
    expect(onTime).toBeGreaterThan(1000)
  },
  600_000,
)

it.each([
  ['a new plan', undefined, 650],
  ['a plan of an earlier release', ['timers-keep-rate'], 500],
])('a timer of 500 ms under a slow clock in %s', async (_, legacy, expected) => {
  const process = (env) => ({ start: () => env.setTimer('a', 500), timeout() {} })
  const subject = scenario({ name: 'drift', servers: { count: 1, process }, duration: 1000, checks: [] })
  const faults = [at(100).fault('clock-drift', { node: 'n1', rate: 0.5 }).until(400)]
  const first = await run(subject, { seed: 1, trace: true, plan: { faults, operations: [], legacy } })
  expect([...first.trace].find(({ kind }) => kind === 'timeout').at).toBe(expected)
  expect((await run(subject, { seed: 1, plan: first.plan })).digest).toBe(first.digest)
})
