// Runs stories that reach only the normal situation of a flawed protocol, with one and with two further faults.
//
//   npm run bench -- further [NAME…]
import { type Scenario, type Sim, story, variant } from 'seedbed'
import { seedRunner } from 'seedbed/search'
import { cpuSeconds } from '../cpu-seconds.js'
import { flaws } from '../search/flaws/index.js'
import promise from './promise.js'

type Script = (sim: Sim) => Promise<unknown>

/** The number of seeds of a test. */
const SEEDS = 3

const leaseIsHeld: Script = (sim) =>
  sim.until(() => sim.servers.find(({ process }) => (process as { stable?: object } | null)?.stable))

/** Servers need a second for their first election. */
const valueIsStored: Script = async (sim) => {
  await sim.advance(1_000)
  await sim.ask('c1', { f: 'put', key: 'k0', value: 'first', id: 'first' })
}

const membersChange: Script = async (sim) => {
  await valueIsStored(sim)
  for (let changes = 0; changes < 2; changes++) {
    const given = sim.random.shuffle(sim.servers.map(({ id }) => id)).slice(0, sim.random.int(3, 5))
    for (const node of sim.servers) sim.inject('operate', { node, command: 'members', given })
    await sim.advance(200)
  }
}

const flawNamed = (name: string): Scenario => {
  const { scenario, parameters } = flaws.find((flaw) => flaw.name === name)!
  return variant(scenario, { parameters })
}

const OF_VALUES = ['recovery2', 'amnesia', 'lease', 'readindex', 'transfer', 'epoch', 'diverge', 'monotonic']

const stories: readonly (readonly [name: string, Scenario, Script])[] = [
  ['promise', promise, leaseIsHeld],
  ['membership', flawNamed('membership'), membersChange],
  ...OF_VALUES.map((name) => [name, flawNamed(name), valueIsStored] as const),
]

async function cell(
  scenario: Scenario,
  script: Script,
  furtherFaults: 1 | 2,
  fixed: boolean,
): Promise<string> {
  const start = cpuSeconds()
  const runSeed = seedRunner(story(scenario, script, { furtherFaults }), { parameters: { fixed } })
  const timed = (text: string): string => `${text} · ${(cpuSeconds() - start).toFixed(0)} s`
  let runs = 0
  for (let seed = 0; seed < (fixed ? 1 : SEEDS); seed++) {
    const { tried, violations } = await runSeed(seed)
    if (tried === undefined) return timed(`**${violations.at(0)?.check ?? 'undecided'}**, seed ${seed}`)
    runs += tried.singles + tried.pairs
  }
  return timed(`passes ${runs.toLocaleString('en')} runs`)
}

const names = process.argv.slice(2)
console.log(`| flaw | one further fault | two | the repair, one seed with two |\n${'|---'.repeat(4)}|`)
for (const [name, scenario, script] of stories) {
  if (names.length > 0 && !names.includes(name)) continue
  const one = await cell(scenario, script, 1, false)
  const two = one.startsWith('passes') ? await cell(scenario, script, 2, false) : ''
  console.log(`| ${name} | ${one} | ${two} | ${await cell(scenario, script, 2, true)} |`)
}
