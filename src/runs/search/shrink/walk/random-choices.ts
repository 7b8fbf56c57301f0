import type { RandomStream } from '../../../../engine/kernel/index.js'

/** Draws a number between two others, with the same chance for each order of magnitude. It uses only exact arithmetic, so all engines agree. */
export function drawExactLogUniform(random: RandomStream, low: number, high: number): number {
  const doublings = Math.max(0, 31 - Math.clz32(high / low))
  return Math.min(high, low * (1 << random.int(0, doublings)) * random.between(1, 2))
}

/** Removes one or more random items from an array: usually adjacent items, and sometimes scattered ones. */
export function removeRandomItems<T>(items: readonly T[], random: RandomStream): readonly T[] {
  const count = Math.floor(drawExactLogUniform(random, 1, items.length))
  const first = Math.max(0, Math.min(items.length - count, random.int(1 - count, items.length - 1)))
  const gone = new Set((random.chance(0.7) ? items.slice(first) : random.shuffle(items)).slice(0, count))
  return items.filter((item) => !gone.has(item))
}
