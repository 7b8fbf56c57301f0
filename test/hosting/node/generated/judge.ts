import type { Strands } from './worlds.js'

/** Whether each strand of a simulated run is that of some plain run. Strands are independent, so the runs may differ. */
export function isAmong(simulated: Strands, plain: readonly Strands[]): boolean {
  return namesOf([simulated, ...plain]).every((name) => isStrandAmong(name, simulated, plain))
}

/**
 * Returns something that all plain runs have in common and the simulated run has not: a line, the lack of a line, or the order of two lines of a strand.
 * Returns undefined if there is no such thing. Then plain Node itself varies wherever the simulation differs from it.
 */
export function contradiction(simulated: Strands, plain: readonly Strands[]): string | undefined {
  for (const name of namesOf([simulated, ...plain])) {
    if (isStrandAmong(name, simulated, plain)) continue
    const [own, ...others] = [simulated, ...plain].map((run) => placesOf(run[name] ?? []))
    const found = contradictionIn(own, others)
    if (found !== undefined) return `${name}: ${found}`
  }
  return undefined
}

type Places = ReadonlyMap<string, number>

function contradictionIn(simulated: Places, plain: readonly Places[]): string | undefined {
  const always = [...plain[0].keys()].filter((line) => plain.every((run) => run.has(line)))
  const missing = always.find((line) => !simulated.has(line))
  if (missing !== undefined) return `only plain Node logs ${missing}`
  const extra = [...simulated.keys()].find((line) => !plain.some((run) => run.has(line)))
  if (extra !== undefined) return `only the simulation logs ${extra}`
  for (const [i, first] of always.entries())
    for (const second of always.slice(i + 1)) {
      const isInOrder = (run: Places): boolean => run.get(first)! < run.get(second)!
      if (!isInOrder(simulated) && plain.every(isInOrder)) return `plain Node logs ${first} before ${second}`
    }
  return undefined
}

/** Returns the position of each line. Repeated lines are numbered. */
function placesOf(lines: readonly string[]): Places {
  const counts = new Map<string, number>()
  return new Map(
    lines.map((line, i) => {
      const count = (counts.get(line) ?? 0) + 1
      counts.set(line, count)
      return [`"${line.trim()}"${count === 1 ? '' : ` (${count})`}`, i]
    }),
  )
}

const namesOf = (runs: readonly Strands[]): string[] => [...new Set(runs.flatMap((run) => Object.keys(run)))]

const isStrandAmong = (name: string, simulated: Strands, plain: readonly Strands[]): boolean =>
  plain.some((run) => run[name]?.join('\n') === simulated[name]?.join('\n'))
