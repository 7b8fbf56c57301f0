/** Reports commands that a ready server or state machine does not know. */
import { Refusal, RemoteError } from 'seedbed'
import { UNKNOWN_COMMAND } from '../../src/engine/input/unknown-command.js'
import { warnOnce } from '../../src/runs/secrets/warn.js'
import { appendWarningCode } from '../../src/engine/input/warn.js'
import { unsupportedOperation } from './operations.js'

export { UNKNOWN_COMMAND }

/** A test may send a few unknown commands on purpose. So many in a row show that the workload does not fit the state machine. */
const MAX_UNKNOWN_COMMANDS = 20

/**
 * Warns of a command that a ready state machine does not know.
 *
 * @param count - the number of such commands since the client's last success
 * @throws InputError if there are too many
 */
export function reportUnknownCommand(command: unknown, reason: string, count: number): void {
  const supported = `commands whose field f is one of ${reason.slice(UNKNOWN_COMMAND.length)}`
  if (count >= MAX_UNKNOWN_COMMANDS) throw unsupportedOperation('stateMachine', command, supported)
  const { f } = Object(command) as { readonly f?: unknown }
  const which = typeof f === 'string' ? `the command "${f}"` : 'a command without a name in f'
  warnOnce(
    appendWarningCode('unknown-command', `the state machine has rejected ${which}. It accepts ${supported}`),
  )
}

/**
 * Rejects an operation that the server does not know. A client cannot check this earlier, because a subclass of the server may add operations.
 *
 * @param reason - the reason or the error with which the request failed
 * @throws InputError if the reason is an unknown command
 */
export function checkServerKnows(client: string, input: unknown, reason: unknown): void {
  const message = reason instanceof RemoteError ? reason.message : reason
  const names = typeof message === 'string' ? message.split(UNKNOWN_COMMAND)[1] : undefined
  if (names !== undefined) throw unsupportedOperation(client, input, names)
}

/**
 * Applies the command of a client, in a protocol that has no response for a rejected command.
 * @throws InputError if a ready state machine does not know the command
 */
export function applyClientCommand<C, R>(machine: { apply(command: C): R }, client: string, command: C): R {
  try {
    return machine.apply(command)
  } catch (error) {
    if (error instanceof Refusal) checkServerKnows(`client ${client}`, command, error.message)
    throw error
  }
}
