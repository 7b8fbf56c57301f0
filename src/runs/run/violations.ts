import { isError } from '../../engine/input/any-realm.js'
import { getErrorMessage } from '../../engine/kernel/error-message.js'
import type { CheckResult, Violation } from '../../checks/check/index.js'
import {
  findEmitterClass,
  getErrorDetails,
  formatValue,
  findRunningPackage,
  findThrowingPackage,
  findThrowLocation,
  appendErrorHint,
  appendLocation,
} from '../../engine/input/index.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { MissingHandlerError } from '../../engine/kernel/missing-handler.js'
import type { SimNode } from '../../engine/kernel/sim-node.js'
import type { World } from '../../engine/kernel/world.js'
import type { Check } from '../../checks/check/check.js'
import { removeLivenessHints } from './liveness-hints.js'
import { formatErrorFinding, getEagerMessage } from './error-origin.js'

/** Formats a thrown value for a message. */
export function formatThrown(error: unknown): string {
  const text = getErrorMessage(error)
  if (isError(error)) return `${error.name}: ${text}`
  if (text !== '[object Object]') return text
  const fields = ['code', 'message'].map(
    (name): unknown => Object.getOwnPropertyDescriptor(error, name)?.value,
  )
  return ['an object', ...fields.filter((one) => typeof one === 'string' || typeof one === 'number')].join(
    ': ',
  )
}

/** Returns the primitive value that a failed assertion of Node, chai or jest has expected. */
export function getExpectedValue(error: unknown): Violation['origin'] {
  if (!isError(error)) return undefined
  const { matcherResult = error } = error as { matcherResult?: unknown }
  const { expected } = Object(matcherResult) as { expected?: string | number | boolean }
  return ['string', 'number', 'boolean'].includes(typeof expected)
    ? { expected: String(expected).slice(0, 40) }
    : undefined
}

/** Returns the violation for an error that `who` threw, or else the check. The message names the line that threw. */
export function createErrorViolation(
  check: string,
  who: string | undefined,
  error: unknown,
  node?: SimNode,
): Violation {
  const at = findThrowLocation(error)
  const lead = who === undefined ? `the check ${check} threw:` : `${who} threw`
  const plain = appendLocation(`${lead} ${formatThrown(error)}`, at)
  const message = node === undefined ? plain : appendErrorHint(plain, error, Boolean(node.lastEnv?.host))
  const inside = findThrowingPackage(error)
  const below = at ? { lines: [at.stack] } : getErrorDetails(error)
  const stack = [...(inside ? [`in ${inside.text}`] : []), ...below.lines].join('\n')
  const emitter = node && findEmitterClass(error)
  const origin = {
    ...below.origin,
    ...getExpectedValue(error),
    ...(inside && { package: inside.name }),
    ...(emitter && { emitter }),
  }
  const fields = { check, message, finding: formatErrorFinding(check, who, formatThrown(error)) }
  return { ...fields, ...at, ...(stack && { stack }), ...(Object.keys(origin).length > 0 && { origin }) }
}

/** Returns the violation for an error that a check threw. Adds a hint if a check that was written for servers seems to have failed on a client. */
export function createCheckErrorViolation(
  check: string,
  error: unknown,
  node: SimNode | undefined,
): Violation {
  const violation = createErrorViolation(check, undefined, error, node)
  if (node?.role !== 'client' || !(error instanceof TypeError)) return violation
  const hint = `${node.id} is a client, and this check sees clients too. Test the node's role, or use a check of typed(), which sees only servers`
  return { ...violation, message: `${violation.message}\n${hint}` }
}

type FailedCheckResult = Extract<CheckResult, { verdict: 'fail' }>

/**
 * Creates the violation for a failed end-of-run check. If the check's `message` is a getter, it stays lazy: explaining a failure can take
 * far longer than detecting it, and is often not needed.
 */
export function createEndOfRunViolation(check: string, result: FailedCheckResult): Violation {
  const violation = {
    check,
    ...(typeof result.finding === 'string' && { finding: result.finding }),
    get message() {
      try {
        const { message } = result as { readonly message: unknown }
        return typeof message === 'string'
          ? message
          : `${check} failed, and its message must be a string, but got ${formatValue(message)}`
      } catch (error) {
        return appendLocation(
          `${check} failed, and the getter of its message threw: ${formatThrown(error)}`,
          findThrowLocation(error),
        )
      }
    },
  }
  // If the check's message is a plain value, store it as one. The shrinker compares messages, but skips getters.
  if (Object.getOwnPropertyDescriptor(result, 'message')?.get === undefined)
    Object.defineProperty(violation, 'message', { value: violation.message, enumerable: true })
  // Shows the computed message when the violation is printed.
  Object.defineProperty(violation, Symbol.for('nodejs.util.inspect.custom'), {
    value: function (this: Violation) {
      return { ...this }
    },
  })
  if (!('details' in result)) return violation
  return Object.defineProperty(violation, 'details', {
    enumerable: true,
    get() {
      try {
        return result.details
      } catch {
        return undefined
      }
    },
  })
}

/** Appends text to a violation's message, before any liveness hints. A lazily computed message stays lazy. */
export function appendToMessage(violation: Violation, text: string): Violation {
  if (text === '') return violation
  const fields = Object.getOwnPropertyDescriptors(violation)
  const get = (): string => {
    const whole = violation.message
    const statement = removeLivenessHints(whole)
    return statement + text + whole.slice(statement.length)
  }
  const message = { ...fields.message, ...('get' in fields.message ? { get } : { value: get() }) }
  return Object.defineProperties({}, { ...fields, message }) as Violation
}

/** Returns whether two violations say the same. Lazy messages are not compared. */
export const isRepetition = (one: Violation, other: Violation): boolean =>
  one.check === other.check && getEagerMessage(one) !== '' && getEagerMessage(one) === getEagerMessage(other)

/** The kind of the `env.note` that a server emits when it refuses a connection because it listens only on `localhost`. */
export const UNREACHABLE_NOTE = 'seedbed/unreachable'

export interface RefusedConnection {
  /** The node that was refused. */
  readonly from: string
  readonly reason: string
}

interface VerdictSink {
  readonly undecided: string[]
  violated(check: string, message: string, node: SimNode): void
}

/**
 * Reports a connection that was refused because the server listens only on `localhost`. If it came from a client, the run fails, because no
 * request can ever succeed. If it came from a server, which may handle the error, the run continues, but is undecided.
 */
export function reportRefusedConnection(
  verdicts: VerdictSink,
  world: World,
  node: SimNode,
  { from, reason }: RefusedConnection,
): void {
  if (world.nodeNamed(from).role === 'client') verdicts.violated('reachable-servers', reason, node)
  else if (!verdicts.undecided.includes(reason)) verdicts.undecided.push(reason)
}

/** Marks a run as undecided if a fault names messages that servers never send, because the fault has tested nothing. */
export function reportUnsentMessageTypes(
  { violations, undecided }: { readonly violations: readonly Violation[]; readonly undecided: string[] },
  unsent: Iterable<string>,
): void {
  if (violations.length > 0) return
  for (const type of unsent)
    undecided.push(
      `faults of this scenario target messages of type "${type}", and none was sent in the whole run: ` +
        'servers of your own must give their messages the types that `seedbed list` shows under "relies on"',
    )
}

/** The built-in checks, which apply without being listed in a scenario. */
export const IMPLICIT_CHECKS: readonly string[] = [
  'no-uncaught-errors',
  'handlers-return',
  'determinism',
  'reachable-servers',
  'smoke-test',
  'story',
]

/** Sets `kind: 'conformance'` if the violated check is a conformance rule: one that tests the internals of a specific implementation. */
export const tagConformanceViolation = (violation: Violation, checks: readonly Check[]): Violation =>
  checks.some(({ name, kind }) => name === violation.check && kind === 'conformance')
    ? { ...violation, kind: 'conformance' }
    : violation

export function createEndlessViolation(error: Error, node: SimNode): Violation {
  const at = findThrowLocation(error)
  const inside = findRunningPackage(error)
  const where = inside === undefined ? at && `at ${at.place}` : `in ${inside}`
  const message = `${node.id} does not return from the loop${where === undefined ? '' : ` ${where}`}: ${error.message}`
  return { check: 'handlers-return', message, ...at }
}

export function createMissingHandlerViolation(error: MissingHandlerError, node: SimNode): Violation {
  const at = outsideHandlers(() => findThrowLocation(error))
  const message = error.message + (at === undefined ? '' : `. ${error.origin} at ${at.place}`)
  return { check: 'no-uncaught-errors', message, finding: `${node.id} lacks ${error.method}`, ...at }
}
