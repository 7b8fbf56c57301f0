import type { Check, ScenarioOptions } from 'seedbed'
import { getRecoveryTime, ifRecovering, optionGoal } from '../common/implied-checks.js'
import { guarantee } from '../common/kinds.js'
import { DEFAULT_CLIENT_OPTIONS, type LogClientOptions } from './client.js'
import { sampledReplicasAgree } from './invariants.js'
import { bySession, createCatchUpCheck, retriesAnswered } from './progress.js'
import type { ReplicatedLog } from './replicated-log.js'

/** How a ready factory has made the clients. */
export interface ClientOrigin {
  readonly madeBy?: string
  readonly options?: LogClientOptions
  readonly classes?: unknown
}

const READY_CLIENTS = ['logClient', 'logSessionClient', 'raftOperator', 'raftSessionOperator']

/** Returns the options of a scenario's clients; undefined unless they are unchanged clients of a log. */
export function findClientOptions({ clients }: ScenarioOptions): Required<LogClientOptions> | undefined {
  const { madeBy, options, classes } = Object(clients?.process) as ClientOrigin
  const isReady = READY_CLIENTS.includes(madeBy ?? '') && classes === undefined
  return isReady ? { ...DEFAULT_CLIENT_OPTIONS, ...options } : undefined
}

/** A leader answers the retry of an applied command at once, so the limit only has to exceed the delay of a batch. */
const leaderAnswersRetries = (heartbeat: number): Check =>
  retriesAnswered({
    within: 20 * heartbeat,
    carriedOut: (server: ReplicatedLog & { readonly role: string }, client) =>
      server.role === 'leader' ? bySession(server, client) : undefined,
  })

/** Returns the guarantees of every ready log with a leader. */
export const listLogGuarantees = (parts: ScenarioOptions, heartbeat: number): Check[] => [
  sampledReplicasAgree,
  guarantee(leaderAnswersRetries(heartbeat)),
  ...ifRecovering(parts, createCatchUpCheck(getRecoveryTime(parts), true)),
]

export const CHANGE_GOAL = optionGoal(
  'a change of members',
  'Wrap the workload in withOperator(…) of seedbed/protocols/replicated-log',
  () => ({
    end: ({ history }) =>
      history.some(
        ({ operatorCommand, output }) => operatorCommand === 'changeMembership' && output === true,
      ),
  }),
)
