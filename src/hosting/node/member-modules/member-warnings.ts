/** Warns of members that do not behave like separate processes. */
import { appendWarningCode } from '../../../engine/input/index.js'
import { current } from '../incarnation.js'

/** The events of `process` that a member can receive. */
const MEMBER_EVENTS = new Set<unknown>(['SIGTERM', 'exit', 'uncaughtException', 'unhandledRejection'])

/** Adds a warning to the run, if the function of a member is running. */
export function addMemberWarning(setupWarning: string): void {
  const incarnation = current()
  if (!incarnation?.sharesModules) return
  const { env } = incarnation.effects
  env.belongingsOf(env.id).set(setupWarning, { setupWarning, release() {} })
}

/** Handles the `newListener` event of the test's `process`. */
export function warnOfProcessListener(event: unknown): void {
  if (MEMBER_EVENTS.has(event))
    addMemberWarning(
      appendWarningCode(
        'listener-on-test-process',
        `a member listens for ${String(event)} on a statically imported node:process, which belongs to the test. Use the global process, or loadModule`,
      ),
    )
}

export function warnOfLocalClass(prototype: object): void {
  addMemberWarning(
    appendWarningCode(
      'local-class-shared',
      `a member has received an instance of ${prototype.constructor.name || 'a class'}, which is local to a function, so its methods use the variables of the sender. Declare the class at the top level of its module, or send plain data`,
    ),
  )
}
