import { isUint8Array } from '../input/any-realm.js'
import { sharedByRealms } from './guard/host.js'
import type { HostHooks } from './host-env.js'
import type { Steps, Turn } from './turn.js'

/**
 * The current turn of the world that is running. Code that runs meanwhile was called by that world. The turn is stored on the global object
 * because a process may load this module twice: once as it is, and once transformed by a test runner.
 */
const present = sharedByRealms('turn', (realm) =>
  Object.assign(new realm.Object(), { turn: null as Turn | null }),
)

/** The name of the global variable through which compiled code counts its steps. @internal */
export const COUNTER = '$seedbedSteps'

/** The steps that code may take before it has to ask for more. */
export const BATCH = 100_000

/** A position in compiled code: the number of its file, its line and its column. */
type Position = [file: number, line: number, column: number]

/** Compiled code subtracts its steps from `left`. Below 0 it calls `refill` with the offset of the loop or function in its file. */
class Counter {
  left = BATCH
  /** The limit of a handler that runs without a world, as in an exploration. */
  withoutWorld: Pick<Steps, 'refill'> | undefined = undefined
  /** Receives the conditions and the errors of programs, once something observes them. */
  watcher:
    | { took(holds: boolean, ...at: Position): void; caught(error: unknown, ...at: Position): void }
    | undefined = undefined

  /** Returns the value of a condition. */
  took<T>(value: T, file: number, line: number, column: number): T {
    this.watcher?.took(Boolean(value), file, line, column)
    return value
  }

  /** Subtracts the steps of a slow operation, and those for the length of its text or buffer. Returns the value. The next loop asks for more. */
  spend<T>(steps: number, value: T): T {
    this.left -=
      steps + (typeof value === 'string' ? 2 * value.length : isUint8Array(value) ? value.length >>> 4 : 0)
    return value
  }

  refill(offset: number): void {
    const { turn } = present
    if (turn === null && this.withoutWorld !== undefined) this.withoutWorld.refill(offset)
    else if (turn === null || turn.watched) this.left = BATCH
    else turn.steps.refill(offset)
  }
}

if (!(COUNTER in globalThis)) Object.defineProperty(globalThis, COUNTER, { value: new Counter() })

/** The counter of this thread. @internal */
export const counter = Reflect.get(globalThis, COUNTER) as Counter

/** Sets the current turn, or clears it with null. Returns the previous turn. */
export function letAct(turn: Turn | null): Turn | null {
  const before = present.turn
  present.turn = turn
  return before
}

/** Returns the turn of the world whose code is running. @internal */
export const actingTurn = (): Turn | null => present.turn

/**
 * Returns the host of the program whose code is running, if there is one. The host stays available after its node has gone down during the
 * event. @internal
 */
export function actingHost(): HostHooks | null {
  return present.turn?.node?.lastEnv?.host ?? null
}
