import { isUint8Array } from '../input/any-realm.js'
import { shareAcrossRealms } from './guard/host.js'
import type { HostHooks } from './host-env.js'
import type { StepBudget, Turn } from './turn.js'

/**
 * The event that the running simulation is handling. Any code that runs while it is set was called by that simulation. It is stored on the
 * global object because a process may load this module twice: once as it is, and once transformed by a test runner.
 */
const activeTurn = shareAcrossRealms('turn', (realm) =>
  Object.assign(new realm.Object(), { turn: null as Turn | null }),
)

/** The name of the global step counter, which instrumented code uses to detect infinite loops. @internal */
export const COUNTER = '$seedbedSteps'

/** The number of steps (such as loop iterations) that instrumented code may take between two checks for an infinite loop. */
export const STEPS_BETWEEN_LIMIT_CHECKS = 100_000

/** A position in compiled code: the number of its file, its line and its column. */
type CodePosition = [file: number, line: number, column: number]

/**
 * Detects infinite loops. Instrumented code decrements `left` as it runs. When that drops below 0, the code calls `refill` with the source
 * offset of its loop or function, which checks the step limit.
 */
class StepCounter {
  left = STEPS_BETWEEN_LIMIT_CHECKS
  /** Enforces the infinite-loop limit for handlers that run without a `World`, as in the model checker. */
  withoutWorld: Pick<StepBudget, 'refill'> | undefined = undefined
  /** An optional observer to which instrumented programs report the branches that they take and the errors that they catch. */
  watcher:
    | { took(holds: boolean, ...at: CodePosition): void; caught(error: unknown, ...at: CodePosition): void }
    | undefined = undefined

  /** Reports a branch condition to the observer, and returns its value unchanged. */
  took<T>(value: T, file: number, line: number, column: number): T {
    this.watcher?.took(Boolean(value), file, line, column)
    return value
  }

  /** Counts an expensive operation as `steps` steps, plus some for the length of `value`, towards the infinite-loop limit. Returns `value`. */
  spend<T>(steps: number, value: T): T {
    this.left -=
      steps + (typeof value === 'string' ? 2 * value.length : isUint8Array(value) ? value.length >>> 4 : 0)
    return value
  }

  refill(offset: number): void {
    const { turn } = activeTurn
    if (turn === null && this.withoutWorld !== undefined) this.withoutWorld.refill(offset)
    else if (turn === null || turn.watched) this.left = STEPS_BETWEEN_LIMIT_CHECKS
    else turn.steps.refill(offset)
  }
}

if (!(COUNTER in globalThis)) Object.defineProperty(globalThis, COUNTER, { value: new StepCounter() })

/** This thread's counter of executed steps, which detects infinite loops in instrumented code. @internal */
export const counter = Reflect.get(globalThis, COUNTER) as StepCounter

/** Sets the event in progress, or clears it with null. Returns the previous value. */
export function setActiveTurn(turn: Turn | null): Turn | null {
  const before = activeTurn.turn
  activeTurn.turn = turn
  return before
}

/** Returns the event that the running simulation is handling; null if no simulation is running. @internal */
export const actingTurn = (): Turn | null => activeTurn.turn

/**
 * Returns the hooks of the adapter that runs the current node's Node.js program; null if the node runs none. They are returned even if the
 * node has crashed during the current event. @internal
 */
export function actingHost(): HostHooks | null {
  return activeTurn.turn?.node?.lastEnv?.host ?? null
}
