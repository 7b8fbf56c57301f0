// Compares the order of events of generated programs in a simulation with that in the Node that runs this file.
//   npm run bench -- like-node --programs 20000 --seed 1 [--family sockets] [--shrink 3]
import { Command, InvalidArgumentError, Option } from 'commander'
import Table from 'cli-table3'
import {
  compare,
  type Compared,
  describeDifference,
  generate,
  shrink,
} from '../test/hosting/node/generated/compare.js'
import { families } from '../test/hosting/node/generated/families/index.js'
import { knownReason } from '../test/hosting/node/generated/known.js'
import { PlainNode } from '../test/hosting/node/generated/worlds.js'

/** The number of programs in one simulation. */
const BATCH = 250
const VERDICTS = ['equal', 'not defined by Node', 'different'] as const

function whole(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Expected a whole number.')
  return Number(text)
}

const options = new Command('like-node')
  .option('--programs <count>', 'the number of programs', whole, 2000)
  .option('--seed <number>', 'decides the programs and their simulated runs', whole, 1)
  .option(
    '--shrink <count>',
    'the number of differences to shrink; the others are printed as they are',
    whole,
    3,
  )
  .addOption(new Option('--family <names...>', 'only these families').choices(Object.keys(families)))
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse()
  .opts<{ programs: number; seed: number; shrink: number; family?: string[] }>()
const { programs, seed, family: names = Object.keys(families) } = options

const node = new PlainNode()
const verdicts: { readonly family: string; readonly verdict: string }[] = []
const different = new Map<number, Compared>()
const known = new Map<string, number>()
for (let first = 0; first < programs; first += BATCH) {
  const batch = Array.from({ length: Math.min(BATCH, programs - first) }, (_, i) =>
    generate(seed, first + i, names),
  )
  for (const [i, compared] of (await compare(batch, seed + first, node)).entries()) {
    verdicts.push({ family: compared.program.family, verdict: compared.verdict })
    if (compared.verdict !== 'different') continue
    const reason = knownReason(compared)
    if (reason === undefined) different.set(first + i, compared)
    else known.set(reason, (known.get(reason) ?? 0) + 1)
  }
  console.log(`${verdicts.length} of ${programs} programs, ${different.size} new differences`)
}

const shortestFirst = [...different].sort(([, a], [, b]) => a.program.source.length - b.program.source.length)
for (const [i, [number, found]] of shortestFirst.slice(0, 20).entries()) {
  const smaller = i < options.shrink ? await shrink(seed, number, node, names) : undefined
  console.log(`\n// program ${number}\n${describeDifference(smaller ?? found)}`)
}
node.stop()

const table = new Table({
  head: ['family', 'programs', ...VERDICTS],
  style: { head: [], border: [], compact: true },
})
for (const name of [...names, 'all']) {
  const own = verdicts.filter(({ family }) => name === 'all' || family === name)
  table.push([
    name,
    own.length,
    ...VERDICTS.map((one) => own.filter(({ verdict }) => verdict === one).length),
  ])
}
console.log(`\nNode ${process.version}, seed ${seed}\n${table.toString()}`)
for (const [reason, count] of known) console.log(`${count} of the differences are known: ${reason}`)
process.exitCode = different.size > 0 ? 1 : 0
