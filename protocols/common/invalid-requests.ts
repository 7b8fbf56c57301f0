/** An invalid request is a mistake in the test if it occurs in a simulation. On real nodes, it only fails. */
import type { Env } from 'seedbed'
import { warnOnce } from '../../src/engine/input/warn-once.js'
import { appendWarningCode } from '../../src/engine/input/warn.js'
import { unsupportedOperation } from './operations.js'

export const isSimulated = (env: Env): boolean => !('survives' in env)

/** The beginning of the reason with which a ready state machine rejects an unknown command. The known names follow. */
export const UNKNOWN_COMMAND = 'expected a command whose field f is one of '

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
