import {
  at,
  type Fault,
  kvWorkload,
  linearizable,
  type Nemesis,
  recovers,
  type Scenario,
  seconds,
  type Sometimes,
  uniform,
  type Workload,
} from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { kv, raft, raftInvariants, raftOperator, type RaftOptions } from '../../index.js'
import { withoutOperator } from '../../../common/workloads.js'
import type { NemesisSite } from 'seedbed/faults'
import { ownScenario } from '../../../common/own-scenario.js'
import { honestDisks } from '../../../common/fault-models.js'

/** A short scripted scenario with five servers and a few clients. Its times vary slightly with the seed. */
interface ScriptedScenarioOptions {
  readonly name: string
  readonly summary: string
  readonly options?: Partial<RaftOptions>
  readonly seconds?: number
  readonly clients?: number
  readonly operations?: number
  /** The weight of reads. Default: 5. All other operations together have 7. */
  readonly gets?: number
  readonly workload?: (plain: Workload) => Workload
  readonly faults: Nemesis
  /** How long clients wait before they ask another server, ms. Default: 60 to 120. */
  readonly retry?: readonly [min: number, max: number]
  /** How long clients wait before they give up a request, ms. Default: 1,000. */
  readonly patience?: number
  /** The types of messages that the faults select. Default: `requestVote`. */
  readonly messages?: readonly string[]
  /** The states that a campaign must reach, or it has not tested this problem. */
  readonly sometimes: readonly Sometimes[]
}

/** Creates a scripted scenario that checks the Raft invariants, linearizability and recovery. */
export function createScriptedScenario(story: ScriptedScenarioOptions): Scenario {
  const {
    name,
    summary,
    options = {},
    faults,
    gets = 5,
    messages = ['requestVote'],
    patience = 1_000,
    retry = [60, 120],
    sometimes,
    workload = (plain) => plain,
  } = story
  return ownScenario({
    name,
    summary,
    parameters: {
      clients: story.clients ?? 3,
      operations: story.operations ?? 60,
      seconds: story.seconds ?? 4,
    },
    build: ({ clients, operations, seconds: length }) => ({
      servers: {
        count: 5,
        process: raft({ stateMachine: kv, ...options }),
      },
      clients: {
        count: clients,
        process: raftOperator({ retry, timeout: patience }),
        workload: workload(kvWorkload({ keys: 2, operations, mix: { get: gets } })),
      },
      network: { latency: uniform(1, 5) },
      faults: options.preVote === false ? withoutPreVoteRules(faults) : faults,
      faultModel: honestDisks,
      duration: seconds(length),
      checks: [
        ...raftInvariants,
        withoutOperator(linearizable(kvModel())),
        recovers({ within: seconds(10) }),
      ],
      sometimes,
      reliesOn: { messages, also: [`servers as of ${formatRaftCall(options)}`] },
    }),
  })
}

/** Removes the rules for a type of message that servers without pre-votes never send. */
const withoutPreVoteRules =
  (faults: Nemesis): Nemesis =>
  (site) =>
    faults(site).filter((one) => one.fault !== 'rule' || one.rule.type !== 'preVote')

/** Returns the options of the servers as code. */
function formatRaftCall(options: Partial<RaftOptions>): string {
  const fields = Object.entries(options).map(([name, value]) => `${name}: ${JSON.stringify(value)}`)
  return fields.length === 0 ? 'raft()' : `raft({ ${fields.join(', ')} })`
}

/** Returns faults that let only this server win an election: all requests for votes of the others are lost. */
export function blockOtherCandidates(
  leader: string,
  servers: readonly string[],
  from: number,
  until: number,
): Fault[] {
  return servers
    .filter((id) => id !== leader)
    .flatMap((id) =>
      (['preVote', 'requestVote'] as const).map((type) =>
        at(from).rule({ from: id, type, action: 'drop' }).until(until),
      ),
    )
}

/** The times and servers of a leader that is deposed and elected again. Times in ms. */
interface ReelectionPlan {
  /** The end of the partition in which the leader is deposed. */
  readonly heal: number
  /** The time from which the leader can be elected again. */
  readonly again: number
  /** The server on the leader's side of the partition. */
  readonly beside: string
  /** The leader in between. */
  readonly successor: string
  /** The other two servers, in random order. */
  readonly others: readonly [four: string, five: string]
  readonly faults: readonly Fault[]
}

/** Returns faults in which n1 leads, is deposed during a partition, and leads again after its successor has crashed. */
export function planReelection({ random, servers, clients }: NemesisSite): ReelectionPlan {
  const cut = 400 + random.int(0, 100)
  const heal = cut + random.int(200, 300)
  const over = heal + random.int(100, 200)
  const again = over + random.int(250, 400)
  const [two, three, four, five] = random.shuffle(servers.slice(1)) as [string, string, string, string]
  const faults = [
    ...blockOtherCandidates('n1', servers, 0, cut),
    at(cut)
      .partition(['n1', two, ...clients.slice(1)], [three, four, five, clients[0]])
      .until(heal),
    ...blockOtherCandidates(three, [three, four, five], cut, heal),
    // The successor must delete entries of n1, but replicate few of its own.
    at(heal).partition(servers, clients).until(again),
    at(over).crash(three).until(again),
    ...blockOtherCandidates('n1', servers, over, again + 300),
  ]
  return { heal, again, beside: two, successor: three, others: [four, five], faults }
}
