import { invalidValue, rejectUnknownFields } from '../../engine/input/index.js'
import type { RandomStream } from '../../engine/kernel/index.js'
import { shrinkKvOperations } from './simpler-kv-operations.js'
import {
  createSimplifier,
  onDemand,
  attachExtraRequests,
  attachLegacyProbe,
  type Workload,
  type WorkloadSite,
} from './workload.js'

/** Options of `kvWorkload`. @public */
export interface KvWorkloadOptions {
  /** The number of keys. Default: 3. */
  readonly keys?: number
  /** The number of operations of each client. Default: 50. */
  readonly operations?: number
  /**
   * The relative frequency of each operation. Those that you leave out keep their default: get 5, put 4, append 0, cas 2, delete 1. An operation with 0 is
   * never sent, also not to test recovery or to shrink a failure.
   */
  readonly mix?: Partial<Record<'get' | 'put' | 'append' | 'cas' | 'delete', number>>
}

const defaultMix = { get: 5, put: 4, append: 0, cas: 2, delete: 1 }
type KvOperation = keyof typeof defaultMix
const KV_OPERATION_KEYS: Record<KvOperation, true> = {
  get: true,
  put: true,
  append: true,
  cas: true,
  delete: true,
}
const KV_OPTION_KEYS: Record<keyof KvWorkloadOptions, true> = { keys: true, operations: true, mix: true }

/** The operations that can test recovery, the best first. A write shows more than a read, but a `cas` may rightly fail. */
const PROBE_OPERATIONS: readonly KvOperation[] = ['put', 'append', 'delete', 'get', 'cas']

/**
 * Creates a workload of operations on a key-value store. Written values are unique, so that each read identifies its write. Times are
 * uniformly distributed. A client with many operations in a short time sends them without a pause.
 *
 * @throws InputError for an unknown option or operation, or an invalid frequency
 *
 * @example
 * ```ts
 * import { kvWorkload } from 'seedbed'
 * kvWorkload({ keys: 2, operations: 20, mix: { get: 1, put: 1, cas: 0, delete: 0 } })
 * ```
 * @public
 */
export function kvWorkload(options: KvWorkloadOptions = {}): Workload {
  rejectUnknownFields('kvWorkload', options, KV_OPTION_KEYS)
  const { keys = 3, operations = 50 } = options
  const mix = readMix(options.mix ?? {})
  const used = (Object.keys(mix) as KvOperation[]).filter((f) => mix[f] > 0)
  const total = Object.values(mix).reduce((sum, weight) => sum + weight, 0)
  const draw = (value: string, random: RandomStream, recent: Map<string, string>): unknown => {
    const key = `k${random.int(0, keys - 1)}`
    let left = total * random.next()
    const f = used.find((name) => (left -= mix[name]) < 0) ?? used[0]
    if (f === 'get' || f === 'delete') return { f, key }
    const from = recent.get(key) ?? null
    recent.set(key, value)
    if (f === 'append') return { f, key, value: `${value} ` }
    return f === 'put' ? { f, key, value } : { f, key, from, to: value }
  }
  const workload: Workload = {
    draw: onDemand((site) => {
      const recent = new Map<string, string>()
      return {
        times: drawUniformTimes(operations, site),
        input: (n) => draw(`${site.client}.${n}`, site.random, recent),
      }
    }),
    probe: createProbe(
      PROBE_OPERATIONS.find((f) => used.includes(f))!,
      keys,
    ),
    simpler: createSimplifier((inputs) => shrinkKvOperations(inputs, used)),
  }
  return attachExtraRequests(workload, {
    count: operations,
    request: ({ client, random, asked = 0 }) => draw(`${client}.${operations + asked}`, random, new Map()),
  })
}

/** Returns the frequency of each operation. @throws InputError if one is invalid, or all are 0 */
function readMix(given: NonNullable<KvWorkloadOptions['mix']>): typeof defaultMix {
  rejectUnknownFields('kvWorkload.mix', given, KV_OPERATION_KEYS)
  const mix = { ...defaultMix }
  for (const f of Object.keys(mix) as KvOperation[]) {
    mix[f] = given[f] ?? mix[f]
    if (!(Number.isFinite(mix[f]) && mix[f] >= 0))
      throw invalidValue(`kvWorkload.mix.${f}`, 'a non-negative number', mix[f])
  }
  if (Object.values(mix).every((frequency) => frequency === 0))
    throw invalidValue('kvWorkload.mix', 'an object with at least one frequency above 0', given)
  return mix
}

/** Returns the function that generates the requests which test recovery. */
function createProbe(f: KvOperation, keys: number): Workload['probe'] {
  const probe: Workload['probe'] = ({ client, random, asked = 0 }) => {
    const key = `k${random.int(0, keys - 1)}`
    if (f === 'put') return { f, key, value: `${client}.probe` }
    if (f === 'append') return { f, key, value: `${client}.probe.${asked} ` }
    return f === 'cas' ? { f, key, from: null, to: `${client}.probe.${asked}` } : { f, key }
  }
  return f === 'put' ? probe : attachLegacyProbe(probe, createProbe('put', keys))
}

/** Draws uniformly distributed times in whole ms, and sorts them. */
function drawUniformTimes(count: number, { random, duration }: WorkloadSite): Float64Array {
  const times = new Float64Array(Math.max(0, count))
  const draw = (): number => Math.round(duration * random.next())
  if (times.length <= duration) return times.map(draw).sort()
  // With more operations than milliseconds, a counting sort is several times faster than a comparison sort.
  const counts = new Uint32Array(Math.round(duration) + 1)
  for (let n = 0; n < times.length; n++) counts[draw()]++
  let filled = 0
  for (const [at, many] of counts.entries()) times.fill(at, filled, (filled += many))
  return times
}
