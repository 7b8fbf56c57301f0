// Measures the cost of a driven run, and how soon a search finds the membership flaw after a story.
import { at, type Plan, run, type Scenario, type Sim, story, variant } from 'seedbed'
import { raftKv } from 'seedbed/scenarios'
import { seedRunner } from 'seedbed/search'
import { cpuSeconds } from './cpu-seconds.js'
import raft from './search/flaws/raft.js'

/** Compares a story with a plan that has the same requests and the same partition at the same times. */
async function cost(requests: number, pause: number): Promise<string> {
  let faults: Plan['faults'] = []
  const driven = story(raftKv, async (sim) => {
    const old = await sim.until(() => sim.servers.find((node) => node.process?.role === 'leader'))
    const others = sim.servers.flatMap(({ id }) => (id === old.id ? [] : id))
    const partition = at(sim.now + 0.001).partition([old.id], others)
    await sim.advance(0.001)
    sim.isolate(old)
    await sim.ask('c1', { f: 'put', key: 'x', value: 0 })
    sim.heal()
    faults = [partition.until(sim.now)]
    for (let n = 1; n < requests; n++) {
      await sim.ask('c2', { f: 'get', key: 'x' })
      if (pause > 0) await sim.advance(pause)
    }
  })
  const declared = variant(raftKv, { sometimes: [] })
  const sums = { driven: 0, declared: 0, drivenEvents: 0, declaredEvents: 0 }
  for (let seed = 0; seed < 1200; seed++) {
    const start = cpuSeconds()
    const { history, plan, events } = await run(driven, { seed, plan: { faults: [], operations: [] } })
    const middle = cpuSeconds()
    const operations = history.slice(0, requests).map(({ id, process, invoked, input }) => ({
      id: id + 1,
      client: String(process),
      at: invoked,
      input: input as unknown,
    }))
    const same = await run(declared, { seed, plan: { faults, operations, duration: plan.duration } })
    // The first runs let the engine compile the code.
    if (seed < 200) continue
    sums.declared += cpuSeconds() - middle
    sums.driven += middle - start
    sums.drivenEvents += events
    sums.declaredEvents += same.events
  }
  return `| ${requests} | ${pause} ms | ${Math.round(sums.drivenEvents / 1000)} | ${Math.round(sums.declaredEvents / 1000)} | ${(sums.driven / sums.declared).toFixed(2)} |`
}

/** Asks for other members, and waits until a leader has begun the change. It injects no fault. */
async function beginChange(sim: Sim<typeof raft>): Promise<void> {
  const leader = await sim.until(() => sim.servers.find(({ process }) => process?.role === 'leader'))
  while (leader.process!.settled) {
    const given = sim.random.shuffle(sim.servers.map(({ id }) => id)).slice(0, sim.random.int(3, 5))
    for (const node of sim.servers) sim.inject('operate', { node, command: 'members', given })
    await sim.advance(1)
  }
}

const [part = 'all', limit = '60', starts = '5'] = process.argv.slice(2)

/** Returns the CPU seconds until the first failure. The correct protocol must pass the same seed. */
async function search(scenario: Scenario, from: number): Promise<string> {
  const runSeed = seedRunner(scenario)
  const start = cpuSeconds()
  for (let seed = from; cpuSeconds() - start < Number(limit); seed++) {
    if ((await runSeed(seed)).verdict !== 'fail') continue
    const seconds = cpuSeconds() - start
    const { verdict } = await run(scenario, { seed, parameters: { fixed: true } })
    return verdict === 'pass' ? seconds.toFixed(1) : `false alarm at seed ${seed}`
  }
  return `> ${limit}`
}

if (part !== 'search') {
  console.log('| requests | pause | events, driven | events, declared | CPU time, driven ÷ declared |')
  for (const [requests, pause] of [
    [2, 0],
    [20, 100],
    [20, 0],
  ])
    console.log(await cost(requests, pause))
}
if (part !== 'cost') {
  const flawed = variant(raft, { parameters: { bug: 'membership' } })
  const all = {
    'handOver: 1500': story(flawed, beginChange, { handOver: 1500 }),
    'handOver: true': story(flawed, beginChange, { handOver: true }),
    'no story': flawed,
  }
  for (const [name, scenario] of Object.entries(all)) {
    const times: string[] = []
    for (let n = 0; n < Number(starts); n++) times.push(await search(scenario, n * 1_000_000))
    console.log(`| ${name} | ${times.join(' | ')} |`)
  }
}
