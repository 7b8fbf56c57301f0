/** Counts the exits of hosted programs with a non-zero status, and formats their warnings. */
import { formatCount } from '../../engine/input/format-count.js'
import { appendWarningCode } from '../../engine/input/index.js'
import type { SimNode } from '../../engine/kernel/sim-node.js'

/** The non-zero exits at one source line. `node`, `reason` and `seed` describe one of them. */
export interface ErrorExit {
  /** The location with its preposition, such as `at server.js:8`. */
  readonly where: string
  readonly count: number
  readonly node: string
  readonly reason: string
  /** Absent within the result of a run, and for the smoke test. */
  readonly seed?: number
}

/** Returns one entry for each location. It keeps the lowest seed, so that the order of runs does not matter. */
export function mergeExits(exits: readonly ErrorExit[]): ErrorExit[] {
  const merged = new Map<string, ErrorExit>()
  for (const exit of [...exits].sort((a, b) => (a.seed ?? 0) - (b.seed ?? 0))) {
    const first = merged.get(exit.where)
    merged.set(exit.where, first ? { ...first, count: first.count + exit.count } : exit)
  }
  return [...merged.values()]
}

/** The host of a program. All incarnations on a node share its record. */
interface RecordingHost {
  readonly record?: { readonly exits?: readonly ErrorExit[] }
}

export const collectExits = (nodes: readonly SimNode[]): ErrorExit[] =>
  mergeExits(
    nodes.flatMap(({ lastEnv }) => (lastEnv?.host as RecordingHost | undefined)?.record?.exits ?? []),
  )

/** Returns the exits of a run, each with its seed. */
export const listExits = (run: {
  readonly seed: number
  readonly exits?: readonly ErrorExit[]
}): ErrorExit[] => (run.exits ?? []).map((exit) => ({ ...exit, seed: run.seed }))

export function formatExitWarning({ where, count, node, reason, seed }: ErrorExit): string {
  const run = seed === undefined ? 'the run without faults' : `seed ${seed}`
  return appendWarningCode(
    'non-zero-exit',
    `a process exited with an error ${where}: ${formatCount(count, 'time')}, for example ${node} in ${run} (${reason}). Set failOnExit: true in its options to fail such runs, or mayFail: true if it exits by design`,
  )
}
