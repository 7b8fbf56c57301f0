/** Properties of a scenario inferred from a trial run, such as which requests are reads. They guide request selection, and never affect a verdict. */
import type { Operation } from '../../checks/history/index.js'
import type { LinkUsage } from '../../engine/faults/link-usage.js'
import { isObject } from '../../engine/input/index.js'
import { getMessageLabel, MAX_LABEL_LENGTH } from '../../engine/kernel/label.js'
import type { PlannedOperation } from './pending-operations.js'

/** The facts about the requests of a workload. @internal */
export interface WorkloadProfile {
  /** The kind of the read requests; absent if all requests have one kind, or no kind gets varying responses. */
  readonly read?: string
  /** Whether request kinds may occur in any order. Only then may a client skip a request: `cancel` may need its `order`. */
  readonly areIndependent: boolean
}

/** Marks a plan's operations from time `from` on as a pool of requests, whose send times are chosen during the run. @internal */
export interface RequestSupply extends WorkloadProfile {
  /** ms */
  readonly from: number
  /** The time after which servers consider each other failed, and the typical round-trip time, ms. */
  readonly timeout: number
  readonly roundTrip: number
  /** Whether clients send nothing but probes. Default: the seed decides. */
  readonly onlyProbes?: boolean
}

/** The results of a trial run. @internal */
export interface TrialRunProfile extends LinkUsage {
  readonly requests: Omit<RequestSupply, 'from'>
  /** The longest timer of each order of magnitude, ms, in ascending order. */
  readonly timers: readonly number[]
}

/** Returns the name of a request, such as `get`, and the names of its fields. */
export function getRequestSignature(input: unknown): string {
  if (!isObject(input))
    return Array.isArray(input) ? getMessageLabel(input).replace(/\d+/g, '') : typeof input
  const { f } = input
  const name = typeof f === 'string' && f.length <= MAX_LABEL_LENGTH ? f : getMessageLabel(input)
  return `${name} ${Object.keys(input).join()}`
}

/** Returns all primitive values in a request. */
export function collectPrimitives(input: unknown, values: unknown[] = []): unknown[] {
  if (typeof input !== 'object' || input === null) values.push(input)
  else for (const part of Object.values(input)) collectPrimitives(part, values)
  return values
}

/**
 * @param history - the operations of a run without faults
 * @param samples - the operations of some seeds
 */
export function profileWorkload(
  history: readonly Operation[],
  samples: readonly (readonly PlannedOperation[])[],
): WorkloadProfile {
  const read = guessReadKind(history)
  return { ...(read !== undefined && { read }), areIndependent: canOccurInAnyOrder(samples) }
}

/** Guesses which request kind is the read: the smallest one whose responses vary, because a read carries no value to write. */
function guessReadKind(history: readonly Operation[]): string | undefined {
  const kinds = new Map<string, { size: number; answers: Set<string> }>()
  for (const { input, outcome, output } of history) {
    const kind = getRequestSignature(input)
    if (!kinds.has(kind)) kinds.set(kind, { size: collectPrimitives(input).length, answers: new Set() })
    if (outcome === 'ok') kinds.get(kind)!.answers.add(collectPrimitives(output).map(String).join())
  }
  if (kinds.size < 2) return undefined
  const varying = [...kinds].filter(([, { answers }]) => answers.size > 1)
  return varying.sort(([, a], [, b]) => a.size - b.size).at(0)?.[0]
}

function canOccurInAnyOrder(samples: readonly (readonly PlannedOperation[])[]): boolean {
  const kinds = new Set<string>()
  const pairs = new Set<string>()
  for (const operations of samples) {
    const last = new Map<string, string>()
    for (const { client, input } of operations) {
      const kind = getRequestSignature(input)
      pairs.add(`${last.get(client)}\n${kind}`)
      kinds.add(kind)
      last.set(client, kind)
    }
  }
  return pairs.size === kinds.size * (kinds.size + 1)
}
