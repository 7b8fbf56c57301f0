import { at, type Fault, linearizable, type Nemesis, nemesis, recovers, seconds } from 'seedbed'
import { kv as kvModel, sometimesFault } from 'seedbed/check'
import { multiPaxos, multiPaxosInvariants } from '../index.js'
import { contending } from '../options.js'
import { gapFilled, multiPaxosSometimes } from '../sometimes.js'
import { requestsProposed } from '../requests-proposed.js'
import { catchesUp } from 'seedbed/protocols/replicated-log'
import { retriesAnswered } from '../../replicated-log/progress.js'
import { kv } from 'seedbed/protocols/state-machines'
import { votesDropped } from '../votes-dropped.js'
import { together } from '../../common/faults.js'
import { ownScenarioOf } from '../../common/own-scenario.js'
import { kvOnLog } from '../../common/kv-on-log.js'

const ownScenario = ownScenarioOf('multi-paxos')

/** The time before the end in which no fault begins, ms. In short runs, it is half of the duration. */
const FINAL_QUIET_PERIOD = 4_000

/**
 * Returns faults that create gaps in a log (Lamport, "Paxos Made Simple", §3). A leader's proposals are lost until
 * several slots are in flight. Then a later slot reaches one acceptor, and an earlier one reaches none. Finally, the
 * leader is cut off, and another must fill the gap. Because the leader is not known in advance, the faults select
 * messages by type, not by sender.
 */
function createLogGapFaults(): Nemesis {
  const draw: Nemesis = ({ random, duration, servers }) => {
    const faults: Fault[] = []
    if (duration < FINAL_QUIET_PERIOD || random.chance(0.5)) return faults
    const last = duration - Math.min(FINAL_QUIET_PERIOD, duration / 2)
    for (let i = random.int(2, 8); i > 0; i--) {
      const begin = random.int(300, last)
      const through = begin + random.int(500, 1_500)
      const over = through + random.int(20, 60)
      const elected = over + random.int(300, 600)
      faults.push(
        at(begin).rule({ type: 'accept', action: 'drop' }).until(through),
        at(through).loss(random.between(0.4, 0.8), { from: servers, to: servers }).until(over),
        at(over).rule({ type: 'accept', action: 'drop' }).until(elected),
        at(over).rule({ type: 'heartbeat', action: 'drop' }).until(elected),
      )
    }
    return faults.sort((a, b) => a.at - b.at)
  }
  return Object.assign(draw, { mixes: true })
}

/** The key-value store of `raft-kv` on Multi-Paxos, with the same clients and checks. @public */
export const multiPaxosKv = ownScenario({
  name: 'multi-paxos-kv',
  summary:
    'a key-value store on five Multi-Paxos servers, linearizable under every fault that Paxos claims to survive',
  parameters: { servers: 5, clients: 4, keys: 3, operations: 50, seconds: 30, snapshots: 40 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, snapshots, ...sizes }) => ({
    servers: { count: servers, process: multiPaxos({ stateMachine: kv, snapshotThreshold: snapshots }) },
    ...kvOnLog(sizes, { faults: together(nemesis(), createLogGapFaults()) }),
    checks: [
      ...multiPaxosInvariants(),
      linearizable(kvModel()),
      recovers({ within: seconds(15) }),
      catchesUp({ within: seconds(15) }),
      requestsProposed,
      votesDropped,
    ],
    sometimes: [
      ...multiPaxosSometimes,
      gapFilled,
      sometimesFault('a crash between two effects of one handler', 'crash:between-effects'),
    ],
  }),
})

/** The interval at which responses to clients begin to be lost, ms. */
const FAULT_INTERVAL = 500

/** Returns faults that drop responses to clients for some time. The last one lasts until the end of the faults. */
const dropClientReplies: Nemesis = ({ random, duration }) => {
  const outages = Array.from({ length: Math.floor((duration - 300) / FAULT_INTERVAL) }, (_, n) => {
    const from = 300 + n * FAULT_INTERVAL + random.int(0, 100)
    return at(from)
      .rule({ type: 'clientReply', action: 'drop' })
      .until(from + random.int(100, 350))
  })
  const last = at(duration - random.int(100, 400)).rule({ type: 'clientReply', action: 'drop' })
  return [...outages, last.until(duration)]
}

/** Commands are applied, but their responses are lost: clients retry, and must get the result. @public */
export const multiPaxosLostAnswers = ownScenario({
  name: 'multi-paxos-lost-answers',
  summary: 'replies are lost, so clients retry requests that have already been executed',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 60, seconds: 3 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: multiPaxos({ stateMachine: kv, ...contending }) },
    ...kvOnLog(
      { ...sizes, latency: 5 },
      { clientOptions: { retry: [60, 120], timeout: 2_000 }, mix: { append: 4 }, faults: dropClientReplies },
    ),
    checks: [
      ...multiPaxosInvariants(),
      linearizable(kvModel()),
      recovers({ within: seconds(10) }),
      retriesAnswered({ within: seconds(1) }),
    ],
    sometimes: multiPaxosSometimes.filter(({ name }) => name === 'a retried request answered once'),
    reliesOn: { messages: ['clientReply'], also: [] },
  }),
})

const TURN_DURATION = 600

/**
 * Returns faults in which a leader's proposals reach one acceptor, whose responses are late. Meanwhile, another server
 * leads without success. Then the first one leads again in another ballot. Its new proposals reach another acceptor,
 * and the late responses arrive.
 */
const delayAcceptances: Nemesis = ({ random, duration, servers }) =>
  Array.from({ length: Math.floor((duration - 300) / TURN_DURATION) }, (_, n) => {
    const [first, between, one, other] = random.shuffle(servers) as [string, string, string, string]
    const begin = 300 + n * TURN_DURATION
    const proposes = begin + random.int(100, 150)
    const falls = proposes + random.int(60, 100)
    const again = falls + random.int(100, 140)
    const end = begin + TURN_DURATION
    const without = (...ids: string[]) => servers.filter((id) => !ids.includes(id))
    const only = (leader: string, from: number, until: number): Fault[] =>
      without(leader).flatMap((id) =>
        (['prepare', 'heartbeat', 'accept'] as const).map((type) =>
          at(from).rule({ from: id, type, action: 'drop' }).until(until),
        ),
      )
    const reaches = (leader: string, acceptor: string, from: number, until: number): Fault[] =>
      without(leader, acceptor).map((to) =>
        at(from).rule({ from: leader, to, type: 'accept', action: 'drop' }).until(until),
      )
    return [
      ...only(first, begin, falls),
      ...reaches(first, one, proposes, falls),
      at(proposes)
        .rule({ from: one, to: first, type: 'accepted', action: 'delay', ms: random.int(200, 350) })
        .until(falls),
      ...only(between, falls, again),
      at(falls).rule({ from: between, type: 'accept', action: 'drop' }).until(end),
      ...only(first, again, end),
      ...reaches(first, other, again, end),
    ]
  }).flat()

/** Leaders whose proposals are lost and whose responses are late, and which are elected again. @public */
export const multiPaxosLateAcceptances = ownScenario({
  name: 'multi-paxos-late-acceptances',
  summary: 'acceptances arrive late, when the same leader has a new ballot',
  parameters: { servers: 5, clients: 6, keys: 2, operations: 60, seconds: 4 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: multiPaxos({ stateMachine: kv, ...contending }) },
    ...kvOnLog(
      { ...sizes, latency: 5 },
      { clientOptions: { retry: [60, 120], timeout: 1_000 }, faults: delayAcceptances },
    ),
    checks: [
      ...multiPaxosInvariants(),
      linearizable(kvModel()),
      recovers({ within: seconds(10) }),
      requestsProposed,
    ],
    sometimes: multiPaxosSometimes.filter(({ name }) => name.startsWith('a leader went on')),
    reliesOn: { messages: ['accept', 'accepted'], also: [] },
  }),
})
