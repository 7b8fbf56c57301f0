import { describe, expect, it } from 'vitest'
import { type Env, everyFaultBut, type Process, run, scenario, twins, variant } from 'seedbed'
import { at } from 'seedbed/faults'
import { failureOf, parseFailure, replay, shrink } from 'seedbed/search'
import { type Behaviour, Lab } from '../../lab.js'

/** Runs a node that sends its number of starts to all others, and says what it receives. */
const talks =
  (lab: () => Lab): Behaviour =>
  (env) => ({
    start() {
      env.setTimer('tell', 10)
    },
    timeout() {
      for (const peer of env.peers) env.send(peer, `from ${env.id}`)
    },
    receive: (message, from) => lab().say(env.id, `${message} by ${from}`),
  })

const labOf = (): Lab => {
  const lab: Lab = new Lab(
    { n1: talks(() => lab), n2: talks(() => lab), n3: talks(() => lab) },
    { twins: ['n1'] },
  )
  return lab
}

describe('a twin (a second instance of a node)', () => {
  it('has the name of its node, and starts and ends with the fault', async () => {
    const lab = await labOf().faults(at(100).twins('n1').until(200)).run(400)
    expect(lab.said.slice(-2)).toEqual(['111 n2: from n1 by n1', '111 n3: from n1 by n1'])
    expect(lab.events('start', 'exit').map(({ at, kind, node }) => [at, kind, node])).toEqual([
      [0, 'start', 'n1'],
      [0, 'start', 'n2'],
      [0, 'start', 'n3'],
      [100, 'start', 'n1-twin'],
      [200, 'exit', 'n1-twin'],
    ])
  })

  it('communicates only with one group of peers, and the original only with the other', async () => {
    const lab = await labOf()
      .faults(at(0).twins('n1', ['n2'], ['n3']))
      .run(400)
    const delivered = lab.events('deliver').map(({ node, peer }) => `${peer} to ${node}`)
    expect(delivered.sort()).toEqual([
      'n1 to n2',
      'n1-twin to n3',
      'n2 to n1',
      'n2 to n3',
      'n3 to n1-twin',
      'n3 to n2',
    ])
    expect(lab.events('drop').map(({ payload }) => payload)).toEqual([
      'n3 communicates with the other instance of n1',
      'n2 communicates with the other instance of n1',
    ])
  })

  it('keeps running across two consecutive twins faults', async () => {
    const faults = [at(100).twins('n1', ['n2']).until(150), at(150).twins('n1', ['n3']).until(200)]
    const lab = await labOf()
      .faults(...faults)
      .run(400)
    expect(lab.events('start').filter(({ node }) => node === 'n1-twin')).toHaveLength(1)
  })

  it('is isolated by a partition that isolates the original', async () => {
    const lab = await labOf()
      .faults(at(0).twins('n1'), at(0).partition(['n1'], ['n2', 'n3']))
      .run(400)
    expect(lab.said).toEqual(['11 n3: from n2 by n2', '11 n2: from n3 by n3'])
  })
})

type Message = { readonly type: 'vote'; readonly for: number }

/** Votes for a random number. Two instances vote differently. */
class Voter implements Process<Message> {
  readonly votes: string[] = []

  constructor(private readonly env: Env<Message>) {}

  start() {
    this.env.setTimer('vote', 10)
  }

  timeout() {
    const vote = { type: 'vote', for: this.env.random('vote').int(1, 1_000) } as const
    for (const peer of this.env.peers) this.env.send(peer, vote)
  }

  receive(message: Message, from: string) {
    this.votes.push(`${from} ${message.for}`)
  }
}

const votes = scenario({
  name: 'votes',
  servers: { count: 4, process: Voter },
  faults: twins({ every: [50, 200] }),
  faultModel: { survives: [...everyFaultBut('byzantine').survives, 'twins'] },
  duration: 1_000,
  checks: [
    {
      name: 'one-vote',
      monitor: () => {
        const known = new Map<string, number>()
        return {
          received({ from, body }) {
            const first = known.get(from) ?? body.for
            known.set(from, first)
            return first !== body.for ? `${from} has voted for ${first} and for ${body.for}` : undefined
          },
        }
      },
    },
  ],
})

describe('a voting scenario that is vulnerable to duplicated nodes (twins)', () => {
  it('fails with generated twins faults, and the failure replays and shrinks', async () => {
    const result = await run(votes, { seed: 3, trace: true })
    expect(result.violations.map(({ check }) => check)).toEqual(['one-vote'])
    const [{ node }] = result.plan.faults as readonly { node: string }[]
    expect(result.plan.faults.every((fault) => fault.fault === 'twins' && fault.node === node)).toBe(true)
    const failure = failureOf(result, 'votes')
    const again = await replay(parseFailure(JSON.stringify(failure)), votes)
    expect([again.reproduced, again.result.digest]).toEqual([true, result.digest])
    const { plan } = (await shrink(failure, votes))!.failure
    expect(plan.faults).toEqual([{ at: 0, fault: 'twins', node: expect.any(String), groups: [[], []] }])
  })

  it('passes with the same seed without faults', async () => {
    const calm = variant(votes, { name: 'votes', faults: [] })
    expect((await run(calm, { seed: 3 })).verdict).toBe('pass')
  })
})
