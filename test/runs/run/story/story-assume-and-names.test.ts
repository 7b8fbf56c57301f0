import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { callers, type Env, ensure, nemesis, run, scenario, type Sim, story, variant } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { holds, planFor } from 'seedbed/fast-check'

class Member {
  commands: unknown[] = []
  constructor(readonly env: Env) {}
  start() {
    this.env.setTimer('election', 100)
    this.env.setTimer('retry-1', 100)
  }
  timeout() {}
  serve(n: number) {
    this.env.send(this.env.peers[0], { type: n < 0 ? 'nack' : 'ack' })
    return this.env.id
  }
  receive() {}
  operate(command: string, given: unknown) {
    this.commands.push([command, given])
  }
}

const members = scenario({
  name: 'members',
  servers: { count: 3, process: Member },
  clients: callers(['n1', 'n2'], { count: 1, request: ({ n }) => n }),
  faults: nemesis({ only: ['latency'] }),
  duration: 100,
  checks: [
    { ...ensure('no-halt', ({ n1 }) => !JSON.stringify(n1.commands).includes('halt')), alteredData: false },
  ],
})

type Script = (sim: Sim<typeof members>) => unknown
const played = (script: Script) => run(story(members, script), { seed: 1 })
const judged = (script: Script, seeds = 30) => judgeCampaign(story(members, script), { seeds })

describe('sim.assume', () => {
  const oneIn =
    (n: number): Script =>
    (sim) => {
      const drawn = sim.random.int(1, n)
      sim.assume(drawn === 1)
      expect(drawn).toBe(1)
    }

  it('discards seeds, which neither pass nor fail', async () => {
    const { verdict, result } = await judged(oneIn(3))
    expect([verdict, result.failures, result.passed + result.discarded!]).toEqual(['pass', [], 30])
    expect(result.passed).toBeLessThan(20)
  })

  it('makes a campaign undecided if it discards nearly all seeds', async () => {
    const { verdict, reasons } = await judged(oneIn(40), 60)
    expect([verdict, reasons[0].message]).toEqual([
      'undecided',
      expect.stringMatching(/discarded \d+ of \d+ seeds/),
    ])
  })

  it('skips a run of fast-check', async () => {
    const property = fc.asyncProperty(planFor(story(members, oneIn(2))), holds)
    const { failed, numSkips } = await fc.check(property, { seed: 1, numRuns: 10 })
    expect([failed, numSkips > 0]).toEqual([false, true])
  })

  it('makes a single run undecided if its condition is false, even if the script catches the error', async () => {
    const result = await played((sim) => void expect(() => sim.assume(0)).toThrow())
    expect(result).toMatchObject({ verdict: 'undecided', discarded: true })
    expect(result.undecided[0]).toMatch(/premise of sim.assume\(\) at .*story-assume-and-names.test.ts/)
  })

  it('hides neither an earlier violation nor a message filter that never matches', async () => {
    const halted = await played(async (sim) => {
      sim.operate('n1', 'halt')
      await sim.advance(1)
      sim.assume(false)
    })
    expect([halted.verdict, halted.discarded]).toEqual(['fail', undefined])
    const idle = await judged((sim) => void (oneIn(3)(sim), sim.hold({ from: 'n3' })))
    expect(idle.reasons.map(({ gap }) => gap?.code)).toEqual(['ineffective-script'])
  })

  it.each([[() => false], [Promise.resolve(false)], [[]]])(
    'rejects %s, which always counts as true',
    async (premise) => {
      await expect(played((sim) => void sim.assume(premise))).rejects.toThrow('is always truthy')
    },
  )
})

describe('a scripted test (story)', () => {
  it('can direct a request to a given server', async () => {
    const { violations } = await played(async (sim) => {
      expect(await sim.ask('c1', 1, { server: 'n3' })).toBe('n3')
      const answer = sim.request('c1', 1, { server: sim.servers[1] })
      expect(await sim.until(() => answer.output)).toBe('n2')
    })
    expect(violations).toEqual([])
    await expect(played((sim) => sim.ask('c1', 1, { server: 'n7' }))).rejects.toThrow('"n7" is not a server')
    const own = variant(members, { client: () => ({ invoke() {} }) })
    const ofOwn = story(own, (sim) => sim.ask('c1', { f: 'get', key: 'x' }, { server: 'n1' }))
    await expect(run(ofOwn, { seed: 1 })).rejects.toThrow('c1 chooses its servers itself')
  })

  it('can send an operator command to a node', async () => {
    const { violations } = await played(async (sim) => {
      sim.operate('n2', 'drain', { to: 'n1' })
      await sim.advance(0)
      expect(sim.node('n2').process!.commands).toEqual([['drain', { to: 'n1' }]])
    })
    expect(violations).toEqual([])
    await expect(played((sim) => sim.operate('c1', 'drain'))).rejects.toThrow('c1 has no method operate')
  })
})

describe('an unknown timer name or message type in a scripted test', () => {
  it.each<[Script, string]>([
    [(sim) => sim.expire('n1', 'elcetion'), 'set a timer "elcetion" in any run. Did you mean "election"?'],
    [(sim) => sim.expire('n1', 'Election'), 'Did you mean "election"?'],
    [(sim) => sim.nextTimer('n1', { name: 'elect' }), 'Did you mean "election"?'],
    [(sim) => void sim.messages({ type: 'akc' }), 'of the type "akc" in any run. Did you mean "ack"?'],
    [(sim) => void sim.hold({ type: 'acks' }), 'Did you mean "ack"?'],
    [(sim) => sim.lose({ type: 'acks' }, { within: 5 }), 'Did you mean "ack"?'],
  ])('gets a "did you mean" hint in %s', async (use, text) => {
    const script: Script = async (sim) => void (await sim.ask('c1', 1), await use(sim))
    const { violations, idle = [] } = await played(script)
    expect([violations[0]?.message, ...idle.map(({ message }) => message)].join()).toContain(text)
  })

  it('does not change the verdict of a single run', async () => {
    const { verdict } = await played(async (sim) => {
      await sim.ask('c1', 1)
      expect([sim.messages({ type: 'nack' }), await sim.expire('n1', 'retry-2')]).toEqual([[], false])
    })
    expect(verdict).toBe('pass')
  })

  it('makes a campaign undecided if passed to sim.expire() or sim.messages()', async () => {
    const timer = await judged(async (sim) => void (await sim.expire('n1', 'heartbeat')), 3)
    expect(timer.reasons[0].message).toContain('no process has set a timer "heartbeat" in any run')
    const listed = await judged((sim) => void sim.messages({ type: 'heartbeat' }), 3)
    expect(listed.reasons).toMatchObject([{ gap: { code: 'story-unmatched-name', subject: 'heartbeat' } }])
  })
})
