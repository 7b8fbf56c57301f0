import { isUint8Array } from '../input/any-realm.js'
import { shareAcrossRealms } from './guard/host.js'
import type { HostHooks } from './host-env.js'
import type { StepBudget, Turn } from './turn.js'

/**
 * The current event (`Turn`) of the running world. Any code that runs while it is set was called by that world. It is stored on the global
 * object because a process may load this module twice: once as it is, and once transformed by a test runner.
 */
const activeTurn = shareAcrossRealms('turn', (realm) =>
  Object.assign(new realm.Object(), { turn: null as Turn | null }),
)

/** The name of the global step counter, which instrumented code uses to detect infinite loops. @internal */
export const COUNTER = '$seedbedSteps'

/** The number of steps that instrumented code may take between two checks of the step limit. */
export const STEP_BATCH_SIZE = 100_000

/** A position in compiled code: the number of its file, its line and its column. */
type CodePosition = [file: number, line: number, column: number]

/** The step counter. Instrumented code subtracts its steps from `left`. Below 0, it calls `refill` with the source offset of the loop or function. */
class StepCounter {
  left = STEP_BATCH_SIZE
  /** The step limit of a handler that runs outside a `World`, as in model checking. */
  withoutWorld: Pick<StepBudget, 'refill'> | undefined = undefined
  /** An optional observer of the branch conditions and caught errors in hosted programs. */
  watcher:
    | { took(holds: boolean, ...at: CodePosition): void; caught(error: unknown, ...at: CodePosition): void }
    | undefined = undefined

  /** Reports a branch condition to the observer, and returns its value unchanged. */
  took<T>(value: T, file: number, line: number, column: number): T {
    this.watcher?.took(Boolean(value), file, line, column)
    return value
  }

  /** Charges steps for a slow operation and for the length of its string or buffer, and returns the value. The next loop checks the limit. */
  spend<T>(steps: number, value: T): T {
    this.left -=
      steps + (typeof value === 'string' ? 2 * value.length : isUint8Array(value) ? value.length >>> 4 : 0)
    return value
  }

  refill(offset: number): void {
    const { turn } = activeTurn
    if (turn === null && this.withoutWorld !== undefined) this.withoutWorld.refill(offset)
    else if (turn === null || turn.watched) this.left = STEP_BATCH_SIZE
    else turn.steps.refill(offset)
  }
}

if (!(COUNTER in globalThis)) Object.defineProperty(globalThis, COUNTER, { value: new StepCounter() })

/** The step counter of this thread. @internal */
export const counter = Reflect.get(globalThis, COUNTER) as StepCounter

/** Sets the event in progress, or clears it with null. Returns the previous value. */
export function setActiveTurn(turn: Turn | null): Turn | null {
  const before = activeTurn.turn
  activeTurn.turn = turn
  return before
}

/** Returns the event in progress in the running world; null if no world is running. @internal */
export const actingTurn = (): Turn | null => activeTurn.turn

/**
 * Returns the host of the program whose code is running, if there is one. The host stays available after its node has gone down during the
 * event. @internal
 */
export function actingHost(): HostHooks | null {
  return activeTurn.turn?.node?.lastEnv?.host ?? null
}
