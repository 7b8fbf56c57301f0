/** Rejects members that do not behave like separate processes. */
import { SetupFindings } from '../../machine/setup-findings.js'
import { current } from '../incarnation.js'

/** The events of `process` that a member can receive. */
const MEMBER_EVENTS = new Set<unknown>(['SIGTERM', 'exit', 'uncaughtException', 'unhandledRejection'])

/** Returns the findings of the run, if the function of a member is running. */
export function getMemberFindings(): SetupFindings | undefined {
  const incarnation = current()
  return incarnation?.sharesModules ? SetupFindings.of(incarnation.effects.env) : undefined
}

/** Handles the `newListener` event of the test's `process`. */
export function rejectProcessListener(event: unknown): void {
  if (MEMBER_EVENTS.has(event))
    getMemberFindings()?.reject(
      'cluster',
      `a member listens for ${String(event)} on a statically imported node:process, which belongs to the test. Use the global process, or load that module with loadModule`,
    )
}

export function rejectLocalClass(prototype: object): void {
  getMemberFindings()?.reject(
    'cluster',
    `a member has received an instance of ${prototype.constructor.name || 'a class'}, which is local to a function, so its methods use the variables of the sender. Declare the class at the top level of its module, or send plain data`,
  )
}
