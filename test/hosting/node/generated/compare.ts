import fc from 'fast-check'
import { families } from './families/index.js'
import { contradiction, isAmong } from './judge.js'
import { type Generated, type PlainNode, simulate, type Simulated, type Strands } from './worlds.js'

export interface Compared {
  readonly program: Generated
  readonly verdict: 'equal' | 'not defined by Node' | 'different'
  /** The contradiction, if it is different. */
  readonly reason?: string | undefined
  readonly plain: readonly Strands[]
  readonly simulated: Strands
}

/**
 * The plain runs of a program, until one equals the simulated run. Code takes no time in a simulation. Plain Node comes closer to that with longer delays and
 * fewer programs at once, even on a busy machine.
 */
const ATTEMPTS = [1, 4, 4, 1, 16, 4, 16, 1, 64, 64].map((pace, i) => ({ pace, atOnce: i === 0 ? 16 : 8 }))

/** The most simulated runs of a program that differs while the network disturbs it. */
const MOST_RUNS = 20

interface Case {
  readonly program: Generated
  readonly plain: Strands[]
  simulated: Simulated
}

/** Runs programs in a simulation and in plain Node, and compares their events. */
export async function compare(all: readonly Generated[], seed: number, node: PlainNode): Promise<Compared[]> {
  const cases = (await simulate(all, seed)).map((simulated, i): Case => ({
    program: all[i],
    plain: [],
    simulated,
  }))
  const open = (): Case[] =>
    cases.filter(({ simulated, plain }) => plain.length === 0 || !isAmong(simulated.strands, plain))
  const programsOf = (some: readonly Case[]): Generated[] => some.map(({ program }) => program)
  for (const [attempt, { pace, atOnce }] of ATTEMPTS.entries()) {
    const some = open()
    for (const [i, strands] of (await node.run(programsOf(some), pace, atOnce)).entries())
      some[i].plain.push(strands)
    // Node defines neither the boundaries of chunks nor the races of a reset, so only a run without them can be different.
    for (let n = 1; attempt === 0 && n < MOST_RUNS; n++) {
      const disturbed = open().filter(({ simulated }) => simulated.isDisturbed)
      if (disturbed.length === 0) break
      for (const [i, again] of (await simulate(programsOf(disturbed), seed + n)).entries())
        disturbed[i].simulated = again
    }
  }
  return cases.map(({ program, plain, simulated: { strands, isDisturbed } }) => {
    const both = { program, plain, simulated: strands }
    if (isAmong(strands, plain)) return { ...both, verdict: 'equal' }
    const reason = isDisturbed ? undefined : contradiction(strands, plain)
    return { ...both, reason, verdict: reason === undefined ? 'not defined by Node' : 'different' }
  })
}

/** Returns the program with this number. The families take turns. */
export function generate(seed: number, number: number, names = Object.keys(families)): Generated {
  const [arbitrary, parameters] = recipeOf(seed, number, names)
  return fc.sample(arbitrary, parameters)[0]
}

function recipeOf(seed: number, number: number, names: readonly string[]) {
  const family = names[number % names.length]
  const arbitrary = fc.record({
    family: fc.constant(family),
    source: families[family],
    isApart: fc.nat(3).map((n) => n > 0),
  })
  return [arbitrary, { seed: (Math.imul(seed, 1_000_003) + number) | 0, numRuns: 1, unbiased: true }] as const
}

/** The number of simulated runs of each candidate, because a difference may need a certain order of segments. */
const COPIES = 6

/** Returns the smallest variant of a different program that is still different, or undefined if the difference does not show again. */
export async function shrink(
  seed: number,
  number: number,
  node: PlainNode,
  names = Object.keys(families),
): Promise<Compared | undefined> {
  const [arbitrary, parameters] = recipeOf(seed, number, names)
  let smallest: Compared | undefined
  const isAlike = async (program: Generated): Promise<boolean> => {
    const all = await compare(Array<Generated>(COPIES).fill(program), seed, node)
    const found = all.find(({ verdict }) => verdict === 'different')
    smallest = found ?? smallest
    return found === undefined
  }
  await fc.check(fc.asyncProperty(arbitrary, isAlike), { ...parameters, interruptAfterTimeLimit: 60_000 })
  return smallest
}

/** Describes a difference: the program, and the strand that differs in both worlds. */
export function describeDifference({ program, reason = '', plain, simulated }: Compared): string {
  const name = reason.slice(0, reason.indexOf(':'))
  const [left, right] = [plain.at(-1)![name] ?? [], simulated[name] ?? []]
  const first = Math.max(
    0,
    left.findIndex((line, i) => line !== right[i]),
  )
  const rows = Array.from({ length: Math.max(left.length, right.length) }, (_, i) => [
    left[i] ?? '',
    right[i] ?? '',
  ])
  const table = [['plain Node', 'simulation'], ...rows.slice(Math.max(0, first - 8), first + 16)]
  const place = program.isApart ? 'on two nodes' : 'on one node'
  return [
    `// ${program.family}, ${place}`,
    program.source,
    '',
    reason,
    ...table.map(([a, b]) => `  ${a.padEnd(56)} ${b}`),
  ].join('\n')
}
