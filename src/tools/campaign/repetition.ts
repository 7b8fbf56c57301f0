import { Repetition } from 'seedbed/search'
import type { Examination } from './job.js'

/** Returns the test that a pass repeats. @param from - the first seed of all shards */
export function repetitionOf({ code, source, signal, isListed }: Examination, from: number): Repetition {
  const { scenario, ...options } = code
  const runFirst = async (seed: number) => (await source.runFirst([{ seed }]))[0]
  return new Repetition(scenario, from, { ...options, signal, isListed, runFirst, outer: source.outer })
}
