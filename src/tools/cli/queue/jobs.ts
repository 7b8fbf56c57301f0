import { gunzipSync, gzipSync } from 'node:zlib'
import type { ShrinkTask } from '../../campaign/executor.js'
import { replaceJsonValue } from '../output/print.js'
import type { QueuedCampaign } from './order.js'
import { concealRecord, revealRecord } from '../../../runs/secrets/references.js'
import { decodeRequests, encodeRequests } from '../../../runs/search/stored-requests.js'
import { isObject } from '../../../engine/input/index.js'
import type { Plan } from 'seedbed'

/** A job: consecutive seeds to run, or a failure to shrink. */
export type QueueJob = SeedBatch | ShrinkTask

export interface SeedBatch {
  readonly from: number
  readonly seeds: number
}

/** Returns the number of seeds in a job. It is a multiple of ten, because seeds use feedback from others in their block of ten. */
export function getBatchSize({ seeds }: QueuedCampaign): number {
  return Math.min(200, 10 * Math.ceil(seeds / 10_000))
}

/** Returns the batch that contains a seed. */
export function findBatch(order: QueuedCampaign, seed: number): SeedBatch {
  const size = getBatchSize(order)
  const start = seed - (seed % size)
  const from = Math.max(order.from, start)
  return { from, seeds: Math.min(order.from + order.seeds, start + size) - from }
}

/** Returns the batch that contains a seed, and all later ones. */
export function listBatchesFrom(order: QueuedCampaign, seed: number): SeedBatch[] {
  const batches: SeedBatch[] = []
  for (let next = seed; next < order.from + order.seeds;) {
    const batch = findBatch(order, next)
    batches.push(batch)
    next = batch.from + batch.seeds
  }
  return batches
}

/** Returns the id of a job. A queue ignores a job whose id it already has, so each seed has one result. */
export function getJobId(work: QueueJob): string {
  return 'failure' in work
    ? `shrink-${work.failure.seed}-${work.failure.digest}-${encodeURIComponent(work.failure.violation.check)}-${work.limits?.time ?? 'work'}`
    : `seeds-${work.from}`
}

/** Returns a job, or the result of one, with its plan converted for JSON or back. */
export function mapPlan<T>(data: T, convert: (plan: Plan) => Plan): T {
  if (!isObject(data) || !isObject(data.failure)) return data
  return { ...data, failure: { ...data.failure, plan: convert(data.failure.plan as Plan) } }
}

/** Compresses the result of a job, because Redis holds all of them in memory. */
export function compressResult(result: object | null): string {
  const data = JSON.parse(
    JSON.stringify({ result: mapPlan(result, encodeRequests) }, replaceJsonValue),
  ) as object
  return gzipSync(JSON.stringify(concealRecord(data))).toString('base64')
}

export function decompressResult<T>(text: string): T {
  const stored = JSON.parse(gunzipSync(Buffer.from(text, 'base64')).toString()) as { result: T }
  return mapPlan(revealRecord(stored).result, decodeRequests)
}
