import type { ShrinkCandidate } from './candidate-runner.js'
import { hashToKey } from './hash-to-key.js'
import { abbreviateRequests } from './request-text.js'

/** The lists of a plan that mean the same whether they are empty or absent. */
const OPTIONAL_PLAN_ARRAYS = new Set(['overrides', 'delays', 'losses'])

/** Returns a cache key that is equal for candidates that differ only in field order, or in fields without an effect. */
export function getCandidateKey({ seed, parameters, plan }: ShrinkCandidate): string {
  const counts = ([name, value]: [string, unknown]): boolean =>
    value !== undefined &&
    name !== 'chanceOf' &&
    !(OPTIONAL_PLAN_ARRAYS.has(name) && (value as unknown[]).length === 0)
  const fields = Object.entries(abbreviateRequests(plan))
    .filter(counts)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  return hashToKey(JSON.stringify([plan.chanceOf ?? seed, parameters, fields]))
}

/** Returns a string of a candidate's array lengths, duration and seed. Equal candidates get equal strings, which are cheaper than cache keys. */
export function getSizeKey({ seed, plan }: ShrinkCandidate): string {
  const { faults, operations, delays, losses, overrides, duration, chanceOf = seed } = plan
  const lengths = [faults, operations, delays, losses, overrides].map((list) => list?.length ?? 0)
  return [...lengths, duration, chanceOf].join(' ')
}
