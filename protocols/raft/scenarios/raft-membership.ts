import {
  everyFaultBut,
  linearizable,
  recovers,
  seconds,
  type Check,
  type Nemesis,
  type RandomStream,
  type Scenario,
  type Sometimes,
} from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { kv, type OperatorCommand, raft, raftInvariants, raftOperator, type RaftOptions } from '../index.js'
import { changesMade, oneChangeAtATime, removedLeadersLeave } from '../invariants/membership.js'
import { jointSometimes, membershipSometimes, raftSometimes } from '../sometimes.js'
import { reconfiguring } from '../options.js'
import { replicasAgree } from '../../replicated-log/invariants.js'
import { snapshotsMatchLog } from '../invariants/snapshots.js'
import { catchesUp } from 'seedbed/protocols/replicated-log'
import { everyKindAnswered } from '../../replicated-log/progress.js'
import { electionStorm } from '../../common/faults.js'
import { withoutOperator } from '../../common/workloads.js'
import { ownScenario } from '../../common/own-scenario.js'
import { kvUnderElections } from '../../common/kv-on-log.js'

/**
 * A random command of an operator: add or remove a server, add one that does not vote, exchange three at once, or
 * transfer leadership.
 */
const generateOperatorCommand =
  (servers: number) =>
  (random: RandomStream): OperatorCommand => {
    const all = Array.from({ length: servers }, (_, i) => `n${i + 1}`)
    const [one, two, three] = random.shuffle(all) as [string, string, string]
    switch (random.int(0, 9)) {
      case 0:
        return { f: 'transferLeadership', to: one }
      case 1:
        return { f: 'changeMembership', learn: [one] }
      case 2:
      case 3:
        return { f: 'changeMembership', add: [one, two], remove: [three] }
      case 4:
      case 5:
      case 6:
        return { f: 'changeMembership', remove: [one] }
      default:
        return { f: 'changeMembership', add: [one] }
    }
  }

/** The differences between the scenarios with changing members. */
interface MembershipScenarioOptions extends Pick<Scenario, 'name' | 'summary'> {
  readonly options: Partial<RaftOptions>
  /** The longest latency, ms. */
  readonly slowest: number
  /** Creates clients, of which the first is the operator. Default: `raftOperator`. */
  readonly client?: typeof raftOperator
  /** The faults. Default: an election storm. */
  readonly faults?: Nemesis
  /** Further checks. */
  readonly checks?: readonly Check[]
  /** Further states that a campaign must reach. */
  readonly sometimes?: readonly Sometimes[]
}

/**
 * Creates a scenario of Raft in which an operator changes the members all the time, while elections follow each other.
 */
export function createMembershipScenario({
  options,
  slowest,
  client = raftOperator,
  faults = electionStorm(),
  checks = [],
  sometimes = [],
  ...of
}: MembershipScenarioOptions): Scenario {
  return ownScenario({
    ...of,
    parameters: {
      servers: 5,
      clients: 4,
      keys: 2,
      operations: 80,
      seconds: 15,
      latency: slowest,
      membership: 'joint',
    },
    build: ({ servers, membership, ...sizes }) => ({
      servers: {
        count: servers,
        process: raft({ stateMachine: kv, ...options, membership: membership }),
        // Any one server may be the only voter.
        quorum: servers,
      },
      ...kvUnderElections(sizes, {
        client,
        operator: {
          client: 'c1',
          every: [100, 500],
          command: generateOperatorCommand(servers),
        },
        faults,
      }),
      // A majority of the voters must recover. Faults are generated without knowing the voters, so no server may fail
      // permanently.
      faultModel: everyFaultBut('equivocate', 'lying-flush', 'lost-record', 'kill', 'corrupt-record'),
      checks: [
        ...raftInvariants,
        replicasAgree,
        ...checks,
        withoutOperator(linearizable(kvModel())),
        recovers({ within: seconds(30) }),
        catchesUp({ within: seconds(30) }),
        oneChangeAtATime,
        snapshotsMatchLog,
        removedLeadersLeave({ within: seconds(1) }),
        changesMade,
        everyKindAnswered,
      ],
      sometimes: [
        ...raftSometimes,
        ...membershipSometimes,
        ...(membership === 'joint' ? jointSometimes : []),
        ...sometimes,
      ],
    }),
  })
}

/** Membership changes all the time, of one or several servers, while leaders change as well. @public */
export const raftMembership = createMembershipScenario({
  name: 'raft-membership',
  summary: 'constant membership changes in Raft: 3 voters out of 5 servers',
  options: reconfiguring,
  slowest: 20,
})
