import {
  type ClientEnv,
  InputError,
  type NodeId,
  type ProcessFactory,
  type RandomStream,
  type ScenarioOptions,
} from 'seedbed'
import {
  LogClient,
  LogSessionClient,
  type ClientAnswer,
  type LogClientOptions,
  type NumberedRequest,
} from 'seedbed/protocols/replicated-log'
import type { Json } from 'seedbed/protocols/state-machines'
import type { ConfigurationChange } from './extensions/configuration.js'
import type { OperatorRequest } from './messages.js'
import type { RaftOptions } from './options.js'
import type { ClientOrigin } from '../replicated-log/implied-checks.js'
import type { Operator } from '../replicated-log/operator.js'
import { readyFactory } from '../common/ready-factory.js'
import { LOG_CLIENT_RULES } from '../common/consensus-rules.js'

/** A command to the cluster itself. The result says whether it was carried out. @public */
export type OperatorCommand =
  | { readonly f: 'transferLeadership'; readonly to: NodeId }
  | (ConfigurationChange & { readonly f: 'changeMembership' })

/** Returns whether an operation is a command to the cluster itself, and not to the replicated state machine. @internal */
export function isOperatorCommand(input: unknown): input is OperatorCommand {
  const { f } = (input ?? {}) as { f?: unknown }
  return f === 'transferLeadership' || f === 'changeMembership'
}

/** A client that also sends the commands of an operator. @internal */
export class RaftOperator extends LogClient {
  protected override requestFor(input: Json, serial: number): NumberedRequest | OperatorRequest {
    return isOperatorCommand(input)
      ? createOperatorRequest(this.env.id, serial, input)
      : super.requestFor(input, serial)
  }
}

/** An operator whose commands to the state machine need a session. Commands to the cluster need none. @internal */
export class RaftSessionOperator extends LogSessionClient {
  protected override requestFor(input: Json, serial: number): NumberedRequest | OperatorRequest {
    return isOperatorCommand(input)
      ? createOperatorRequest(this.env.id, serial, input)
      : super.requestFor(input, serial)
  }
}

function createOperatorRequest(client: NodeId, serial: number, command: OperatorCommand): OperatorRequest {
  const { f: type, ...asked } = command
  return { type, client, serial, ...asked } as OperatorRequest
}

/** Creates clients that also send the commands of an operator. @public */
export const raftOperator = readyFactory(
  'raftOperator',
  (options: LogClientOptions = {}, client: typeof LogClient = RaftOperator): ProcessFactory<ClientAnswer> => {
    return (env: ClientEnv<NumberedRequest>) => new client(env, options)
  },
  { options: LOG_CLIENT_RULES, isOperatorCommand },
)

/**
 * Creates clients that open sessions, for servers with a `sessionTimeout`, and also send the commands of an operator.
 * @internal
 */
export const raftSessionOperator = readyFactory(
  'raftSessionOperator',
  (
    options: LogClientOptions = {},
    client: typeof LogClient = RaftSessionOperator,
  ): ProcessFactory<ClientAnswer> => {
    return (env: ClientEnv<NumberedRequest>) => new client(env, options)
  },
  { options: LOG_CLIENT_RULES, isOperatorCommand },
)

/** Returns how `withOperator` works with servers that have these options. */
export function createOperator({ membership = 'fixed' }: RaftOptions): Operator {
  const drawCommand = (random: RandomStream, servers: readonly NodeId[]): OperatorCommand => {
    const [one, ...others] = random.shuffle(servers) as [NodeId, ...NodeId[]]
    if (membership === 'fixed' || random.chance(0.2)) return { f: 'transferLeadership', to: one }
    const f = 'changeMembership'
    if (membership === 'joint' && random.chance(0.3))
      return {
        f,
        add: others.slice(0, random.int(1, 2)),
        remove: [one, ...others.slice(2, random.int(2, 3))],
      }
    return { f, [random.pick(['add', 'add', 'add', 'add', 'remove', 'remove', 'remove', 'learn'])]: [one] }
  }
  return { drawCommand, prepare: useOperatorClients }
}

/** Replaces the unchanged clients of a log by those that can also send an operator's commands. */
function useOperatorClients(parts: ScenarioOptions): ScenarioOptions {
  const clients = parts.clients!
  const { madeBy, options, classes } = clients.process as ClientOrigin
  if ('isOperatorCommand' in clients.process) return parts
  if (classes !== undefined || (madeBy !== 'logClient' && madeBy !== 'logSessionClient'))
    throw new InputError(
      'withOperator',
      'needs the clients of raftClient(), raftSessionClient() or raftOperator(), because others cannot send these commands to Raft',
    )
  const create = madeBy === 'logClient' ? raftOperator : raftSessionOperator
  return { ...parts, clients: { ...clients, process: create(options) } }
}
