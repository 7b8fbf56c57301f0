import { gunzipSync, gzipSync } from 'node:zlib'
import type { ShrinkTask } from '../../campaign/executor.js'
import { jsonText } from '../output/print.js'
import type { Order } from './order.js'

/** A job: consecutive seeds to run, or a failure to shrink. */
export type Work = Batch | ShrinkTask

export interface Batch {
  readonly from: number
  readonly seeds: number
}

/** Returns the number of seeds in a job. It is a multiple of ten, because seeds use feedback from others in their block of ten. */
export function batchSize({ seeds }: Order): number {
  return Math.min(200, 10 * Math.ceil(seeds / 10_000))
}

/** Returns the batch that contains a seed. */
export function batchOf(order: Order, seed: number): Batch {
  const size = batchSize(order)
  const start = seed - (seed % size)
  const from = Math.max(order.from, start)
  return { from, seeds: Math.min(order.from + order.seeds, start + size) - from }
}

/** Returns the batch that contains a seed, and all later ones. */
export function batchesFrom(order: Order, seed: number): Batch[] {
  const batches: Batch[] = []
  for (let next = seed; next < order.from + order.seeds;) {
    const batch = batchOf(order, next)
    batches.push(batch)
    next = batch.from + batch.seeds
  }
  return batches
}

/** Returns the id of a job. A queue ignores a job whose id it already has, so each seed has one result. */
export function idOf(work: Work): string {
  return 'failure' in work
    ? `shrink-${work.failure.seed}-${work.failure.digest}-${encodeURIComponent(work.failure.violation.check)}-${work.limits?.time ?? 'work'}`
    : `seeds-${work.from}`
}

/** Compresses the result of a job, because Redis holds all of them in memory. */
export function packed(result: object | null): string {
  return gzipSync(jsonText({ result })).toString('base64')
}

export function unpacked<T>(text: string): T {
  return (JSON.parse(gunzipSync(Buffer.from(text, 'base64')).toString()) as { result: T }).result
}
