import { describe, expect, it } from 'vitest'
import {
  callers,
  type Check,
  type Env,
  InputError,
  nemesis,
  onlyFaults,
  run,
  scenario,
  type ScenarioOptions,
  services,
  type Sim,
  story,
} from 'seedbed'
import { recordedOnce } from 'seedbed/check'
import { describePlan, failureOf, parseFailure, replay } from 'seedbed/search'

/** A bank that must charge each order once. It remembers orders in its memory, or reads them from its disk. */
const bank = (remembers: 'memory' | 'disk') => (env: Env) => {
  const paid: string[] = []
  return {
    start: () => void env.disk.recover('charges'),
    serve({ order }: any) {
      if ((remembers === 'disk' ? env.disk.read('charges') : paid).includes(order)) return 'paid'
      env.disk.append('charges', order)
      env.disk.flush()
      paid.push(order)
      return 'paid'
    },
  }
}

const paying = (remembers: 'memory' | 'disk', more: Partial<ScenarioOptions> = {}) =>
  scenario({
    name: 'paying',
    servers: services({ bank: bank(remembers) }),
    clients: callers('bank', {
      count: 1,
      requests: 3,
      retries: 1,
      timeout: 100,
      request: ({ n }) => ({ order: `o${n}` }),
    }),
    duration: 1_000,
    checks: [recordedOnce('charges', (order: string) => order)],
    ...more,
  })

const pay = async (sim: Sim) => expect(await sim.ask('c1', { order: 'first' })).toBe('paid')

describe('a scripted test with one automatically added fault (furtherFaults: 1)', () => {
  it('finds the crash between a write and its response, and the failure replays from its file', async () => {
    expect((await run(story(paying('memory'), pay), { seed: 0 })).verdict).toBe('pass')
    const disturbed = story(paying('memory'), pay, { furtherFaults: 1 })
    const result = await run(disturbed, { seed: 0, trace: true })
    expect(result.plan.furtherFaults).toMatchObject([{ fault: 'crash', node: 'bank', afterEffects: 2 }])
    expect(describePlan(result.plan).join()).toContain('crash bank after its next 2 sends or writes')
    const failure = parseFailure(JSON.stringify(failureOf(result, 'paying')))
    expect(await replay(failure, disturbed)).toMatchObject({ reproduced: true, sameDigest: true })
  })

  it('passes for correct code even if added faults break its waits and assertions, and reports what it tried', async () => {
    const ends = new Set<string>()
    const strict = async (sim: Sim) => {
      await sim.ask('c1', { order: 'first' }, { within: 200 }).catch((error) => {
        ends.add('prevented')
        throw error
      })
      ends.add(sim.now < 30 ? 'in time' : 'late')
      expect(sim.now).toBeLessThan(30)
    }
    const { verdict, tried } = await run(story(paying('disk'), strict, { furtherFaults: 1 }), { seed: 0 })
    expect([verdict, [...ends].sort()]).toEqual(['pass', ['in time', 'late', 'prevented']])
    expect(tried).toMatchObject({ singles: tried!.listed, pairs: 0 })
  })

  it('fails if its assertion fails without any added fault', async () => {
    const wrong = story(paying('disk'), () => expect(1).toBe(2), { furtherFaults: 1 })
    expect((await run(wrong, { seed: 0 })).violations).toMatchObject([{ check: 'story' }])
  })

  it('is undecided if the scenario allows no fault', async () => {
    const calm = story(paying('memory', { faultModel: onlyFaults('corrupt') }), pay, { furtherFaults: 1 })
    expect((await run(calm, { seed: 0 })).undecided).toEqual([expect.stringContaining('allows none')])
  })

  it('rejects an invalid furtherFaults value, and added faults in a scenario without a script', async () => {
    expect(() => story(paying('disk'), pay, { furtherFaults: true as never })).toThrow(
      'must be 0, 1 or 2, but got true',
    )
    const plan = {
      faults: [],
      operations: [],
      furtherFaults: [{ fault: 'crash' as const, node: 'bnak', at: 1 }],
    }
    await expect(run(paying('disk'), { seed: 0, plan })).rejects.toThrow('the scenario has no story')
    await expect(run(story(paying('disk'), pay), { seed: 0, plan })).rejects.toThrow(InputError)
  })
})

describe('faults added to a scripted test respect the fault options of the scenario', () => {
  /** Each server sends numbered messages to the others. */
  const counter = (env: Env) => ({
    sent: 0,
    start: () => env.setTimer('count', 40),
    timeout(this: { sent: number }) {
      this.sent++
      for (const peer of env.peers) env.send(peer, { type: 'count', n: env.now() })
      env.setTimer('count', 40)
    },
    receive() {},
  })
  const ring = (check: Check['monitor'], more: Partial<ScenarioOptions>) =>
    scenario({
      name: 'ring',
      servers: { count: 3, process: counter },
      duration: 400,
      checks: [{ name: 'claim', monitor: check }],
      ...more,
    })
  const verdictOf = async (of: ReturnType<typeof ring>, script = (sim: Sim): unknown => sim.advance(50)) =>
    (await run(story(of, script, { furtherFaults: 1 }), { seed: 0 })).verdict

  it('a spared node stays up', async () => {
    const up: Check['monitor'] = () => ({
      changed: ({ id, up }) => (id === 'n1' && !up ? 'n1 is down' : undefined),
    })
    expect(await verdictOf(ring(up, { faults: nemesis({ spare: ['n1'] }) }))).toBe('pass')
    expect(await verdictOf(ring(up, { faults: nemesis({ only: ['partition'] }) }))).toBe('pass')
    expect(await verdictOf(ring(up, { faults: nemesis() }))).toBe('fail')
  })

  it("the script's own crashes count towards the mostDown limit", async () => {
    const oneDown: Check['monitor'] = ({ nodes }) => ({
      changed: ({ up }) => (!up && nodes.filter((node) => !node.up).length > 1 ? 'two are down' : undefined),
    })
    const crashing = async (sim: Sim) => {
      await sim.advance(50)
      sim.crash('n1')
      await sim.advance(50)
    }
    const faults = { only: ['crash' as const], restartAfter: 30 }
    expect(await verdictOf(ring(oneDown, { faults: nemesis({ ...faults, mostDown: 1 }) }), crashing)).toBe(
      'pass',
    )
    expect(await verdictOf(ring(oneDown, { faults: nemesis(faults) }), crashing)).toBe('fail')
  })

  it('a crashed node stays down for the restartAfter delay', async () => {
    const rested: Check['monitor'] = ({ now }) => {
      const since = new Map<string, number>()
      return {
        changed({ id, up }) {
          const isEarly = up && now() - (since.get(id) ?? -Infinity) < 29.99
          if (!up) since.set(id, now())
          return isEarly ? `${id} is back early` : undefined
        },
      }
    }
    expect(await verdictOf(ring(rested, { faults: nemesis({ only: ['crash'], restartAfter: 30 }) }))).toBe(
      'pass',
    )
    expect(await verdictOf(ring(rested, { faults: nemesis({ only: ['crash'] }) }))).toBe('fail')
  })

  it('no message overtakes another on a FIFO link', async () => {
    const inOrder: Check['monitor'] = () => {
      const last = new Map<string, number>()
      return {
        received({ from, to, body }: any) {
          const isOld = body.n < (last.get(from + to) ?? 0)
          last.set(from + to, body.n)
          return isOld ? 'overtaken' : undefined
        },
      }
    }
    const faults = nemesis({ only: ['latency', 'clog', 'loss'] })
    expect(await verdictOf(ring(inOrder, { faults, network: { fifo: true } }))).toBe('pass')
    expect(await verdictOf(ring(inOrder, { faults }))).toBe('fail')
  })
})

it('furtherFaults: 2 finds a bug that needs both a restart and a lost response', async () => {
  // Its write and its answer are separate steps, and a restart before the answer makes it read its disk.
  const careful = (env: Env) => {
    const paid: string[] = []
    return {
      start: () =>
        void (env.disk.read('open').at(-1) === true && paid.push(...env.disk.read<string>('charges'))),
      serve({ order }: any) {
        if (paid.includes(order)) return 'paid'
        env.disk.append('open', true)
        env.disk.append('charges', order)
        env.disk.flush()
        paid.push(order)
        env.setTimer('close', 1)
        return 'paid'
      },
      timeout() {
        env.disk.append('open', false)
        env.disk.flush()
      },
    }
  }
  const flawed = paying('disk', {
    servers: services({ bank: careful }),
    faults: nemesis({ only: ['crash', 'loss'] }),
  })
  expect((await run(story(flawed, pay, { furtherFaults: 1 }), { seed: 0 })).verdict).toBe('pass')
  const { verdict, plan } = await run(story(flawed, pay, { furtherFaults: 2 }), { seed: 0 })
  expect([verdict, plan.furtherFaults!.map(({ fault }) => fault).sort()]).toEqual(['fail', ['crash', 'loss']])
})
