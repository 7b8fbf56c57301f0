import { PROGRAM_RECORD } from '../runs/smoke/expectations.js'
import { reportUnsimulatedCall } from '../../engine/kernel/guard/context.js'
import { formatLineSuffix, findProgramLine } from '../../engine/kernel/guard/index.js'
import { portable } from './portable.js'
import { RecordOfProgram } from './record.js'
import type { ProgramMachine } from './runtime.js'

/**
 * Returns the error for a function that is not simulated. It is also written to the log of the program.
 *
 * Before any virtual time has passed, a program may catch the error: many programs try to use a thread or native code at the start, and continue without it.
 * Later, such a call also violates `determinism`. Otherwise a program that answers every error with status 500 would seem to work.
 *
 * @param call - the call as written in code
 * @param because - the reason, and an alternative if there is one
 * @param logged - the call as the log names it. The log is part of the digest, so it must be the same on every machine
 */
export function unsupportedCall(
  machine: Pick<ProgramMachine, 'effects' | 'node'>,
  call: string,
  because: string,
  logged = call,
): Error {
  const error = loggedRefusal(machine, call, because, logged)
  if (!machine.effects.over && machine.effects.uptime() > 0) reportUnsimulatedCall(error.message)
  return error
}

/** Returns the same error, and violates no check. */
export function loggedRefusal(
  { effects, node }: Pick<ProgramMachine, 'effects' | 'node'>,
  call: string,
  because: string,
  logged: string,
): Error {
  const line = formatLineSuffix(findProgramLine())
  const rest = `${line}: ${because}`
  const record = effects.attempt(() => effects.env.belongingsOf(node).get(PROGRAM_RECORD), undefined)
  if (record instanceof RecordOfProgram) record.refused ??= portable(logged + line)
  const sentence = portable(`${node} called ${call}${rest}`)
  effects.attempt(() => effects.env.log(portable(`! ${node} called ${logged}${rest}`)), undefined)
  return Object.assign(new Error(sentence), { code: 'ERR_FEATURE_UNAVAILABLE_ON_PLATFORM' })
}
