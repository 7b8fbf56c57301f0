import { describe, expect, it } from 'vitest'
import { at, eventually, nemesis, recovers, run, scenario, type Check } from 'seedbed'
import { describeFault, onlyFaults, type Fault, type Written } from 'seedbed/faults'
import { Lab, type Behaviour } from '../../lab.js'
import { Adder, smallOptions } from '../../runs/run/small.js'

/** Sends every 10 ms, from 10 on. */
const ticking: Behaviour = (env) => ({
  start: () => env.setTimer('tick', 10),
  timeout() {
    env.send('n2', { type: 'tick' })
    env.setTimer('tick', 10)
  },
})

const lives = async (...faults: (Fault | Written)[]) => {
  const lab = new Lab({ n1: ticking, n2: () => ({}) })
  await lab.faults(...faults).run(400)
  return lab
    .events('start', 'crash')
    .filter(({ node }) => node === 'n1')
    .map(({ kind, at }) => `${kind} ${at}`)
}

describe('a crash with a restart', () => {
  it('restarts the node at once, or after so many ms', async () => {
    expect(await lives(at(100).crash('n1', { restartAfter: 0 }))).toEqual([
      'start 0',
      'crash 100',
      'start 100',
    ])
    expect(await lives(at(100).crash('n1', { restartAfter: 30 }))).toEqual([
      'start 0',
      'crash 100',
      'start 130',
    ])
  })

  it('counts from when the crash strikes, where that waits for an effect', async () => {
    const crash = at(101).crash('n1', { afterEffects: 2, restartAfter: 5 })
    expect(await lives(crash.until(300))).toEqual(['start 0', 'crash 120', 'start 125'])
  })

  it('stays down while another fault holds it down', async () => {
    const faults = [at(50).crash('n1').until(200), at(100).crash('n1', { restartAfter: 0 })]
    expect(await lives(...faults)).toEqual(['start 0', 'crash 50', 'start 200'])
  })

  it('says so', () => {
    expect(describeFault(at(8).crash('n3', { restartAfter: 0 }))).toBe(
      'at 8 ms crash n3 and restart it at once',
    )
    expect(describeFault(at(8).crash('n3', { afterEffects: 2, restartAfter: 20 }))).toBe(
      'at 8 ms crash n3 after its next 2 sends or writes and restart it 20 ms later',
    )
    expect(describeFault(at(8).crash('n3', { afterEffects: 2, restartAfter: 1 }).until(90))).toBe(
      'at 8 ms crash n3 after its next 2 sends or writes and restart it 1 ms later; the fault ends at 90 ms',
    )
  })

  it.each(['crash', 'exit'] as const)('is what a nemesis draws when it is asked to: %s', async (kind) => {
    const faults = nemesis({ only: [kind], restartAfter: 0 })
    let crashes = 0
    for (let seed = 0; seed < 20; seed++) {
      const { trace, verdict } = await run(
        scenario({ name: 'supervised', ...smallOptions, faultModel: onlyFaults(kind), faults }),
        {
          seed,
          trace: true,
        },
      )
      expect(verdict).toBe('pass')
      const down = new Map<string, number>()
      for (const { kind: event, node = '', at: time } of trace!) {
        if (event === kind) down.set(node, time)
        if (event !== 'start' || !down.has(node)) continue
        expect(time).toBe(down.get(node))
        down.delete(node)
        crashes++
      }
      expect([...down]).toEqual([])
    }
    expect(crashes).toBeGreaterThan(20)
  })

  it.each([-1, Infinity, 'never'])('refuses a restart after %j ms', (restartAfter) => {
    expect(() => nemesis({ restartAfter } as never)).toThrow(
      /must be a non-negative number of milliseconds.* For crashes without a restart/,
    )
    const faults = [at(5).crash('n1', { restartAfter } as never)]
    const odd = scenario({ name: 'odd', ...smallOptions, faults })
    return expect(run(odd, { seed: 1 })).rejects.toThrow('faults[0].restartAfter must be ')
  })
})

describe('a crash for good', () => {
  const withoutOne = (process: typeof Adder, check: Check) => {
    const options = { ...smallOptions, servers: { count: 3, process }, faults: [at(1).kill('n1')] }
    return run(scenario({ name: 'without-one', ...options, checks: [check] }), { seed: 1, trace: true })
  }

  /** Only n1 and n2 serve. */
  class Idle extends Adder {
    override receive(...[message, from]: Parameters<Adder['receive']>): void {
      if (this.env.id !== 'n3') super.receive(message, from)
    }
  }

  /** Nobody serves for long. */
  class Tired extends Adder {
    override receive(...[message, from]: Parameters<Adder['receive']>): void {
      if (this.env.now() < 2000) super.receive(message, from)
    }
  }

  it('is no reason for recovery to fail, and the others must recover', async () => {
    const check = recovers({ within: 1000 })
    const { verdict, trace } = await withoutOne(Adder, check)
    expect(verdict).toBe('pass')
    expect([...trace!].filter(({ kind, node }) => kind === 'start' && node === 'n1')).toHaveLength(1)
    const { violations } = await withoutOne(Tired, check)
    expect(violations[0].message).toContain('though n2 and n3 could talk to each other')
  })

  it('leaves the node out of other liveness checks, and the others in', async () => {
    const everyoneServes = eventually<Adder>(
      'everyone-serves',
      ({ nodes, now }) =>
        now > 1000 && nodes.every(({ role, process }) => role === 'client' || process.sum > 0),
      { within: 1000 },
    )
    expect((await withoutOne(Adder, everyoneServes)).verdict).toBe('pass')
    expect((await withoutOne(Idle, everyoneServes)).violations[0].check).toBe('everyone-serves')
  })
})
