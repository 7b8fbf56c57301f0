import { Refusal } from 'seedbed'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import { checkServerKnows } from './unknown-command.js'

/**
 * Applies the command of a client, in a protocol that has no response for a rejected command.
 * @throws InputError if a ready state machine does not know the command
 */
export function applyClientCommand(machine: StateMachine, client: string, command: Json): Json {
  try {
    return machine.apply(command)
  } catch (error) {
    if (error instanceof Refusal) checkServerKnows(`client ${client}`, command, error.message)
    throw error
  }
}
