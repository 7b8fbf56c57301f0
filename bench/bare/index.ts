/**
 * Prints the speed of seedbed as a share of a bare simulator that drives the same handlers. The protocols count the calls of their handlers
 * themselves. Time is the CPU time of all threads. Both simulators take turns, and the figures are medians. It takes about 25 CPU seconds.
 */
import { callers, type Env, invariant, nemesis, scenario, type ScenarioOptions } from 'seedbed'
import { seedRunner } from 'seedbed/search'
import { type Parts, runBare } from './simulator.js'

let calls = 0

/** Five nodes spread counters. Each tick sends the table of a node to one peer, which answers with its own. */
class Spreader {
  readonly table: number[]
  private readonly own: number

  constructor(private readonly env: Env) {
    this.table = env.nodes('server').map(() => 0)
    this.own = env.nodes('server').indexOf(env.id)
  }

  start(): void {
    this.table[this.own] = this.env.disk.recover<number>('own')[0] ?? 0
    this.env.setTimer('tick', 30)
  }

  timeout(): void {
    calls++
    const { env } = this
    const random = env.random('tick')
    if (random.chance(0.1)) {
      env.disk.replace('own', [++this.table[this.own]])
      env.disk.flush()
    }
    env.send(random.pick(env.peers), { type: 'push', table: [...this.table] })
    env.setTimer('tick', random.int(20, 40))
  }

  receive({ type, table }: { type: string; table: readonly number[] }, from: string): void {
    calls++
    for (let i = 0; i < table.length; i++)
      if (i !== this.own && table[i] > this.table[i]) this.table[i] = table[i]
    if (type === 'push') this.env.send(from, { type: 'back', table: [...this.table] })
  }
}

interface Held {
  readonly stamp: number
  readonly value: string | null
}

type Request = { type: 'peek' } | { type: 'keep'; held: Held } | { type: 'write'; value: string }

/** Each server is a copy of a register, and writes for clients in two rounds of calls to all copies. */
class Copy {
  held: Held = { stamp: 0, value: null }

  constructor(private readonly env: Env) {}

  start(): void {
    this.held = this.env.disk.recover<Held>('held')[0] ?? this.held
  }

  async serve(request: Request): Promise<unknown> {
    calls++
    if (request.type === 'peek') return this.held
    if (request.type === 'keep') {
      if (request.held.stamp > this.held.stamp) {
        this.env.disk.replace('held', [(this.held = request.held)])
        this.env.disk.flush()
      }
      return true
    }
    const stamp = 1 + Math.max(...(await this.askAll({ type: 'peek' })).map((held) => held.stamp))
    await this.askAll({ type: 'keep', held: { stamp, value: request.value } })
    return stamp
  }

  private async askAll(request: Request): Promise<Held[]> {
    const { env } = this
    const asked = env
      .nodes('server')
      .map((to) => env.call<Held>(to, request, { timeout: 100 }).catch(() => null))
    const answers = (await Promise.all(asked)).filter((answer) => answer !== null)
    if (answers.length < 2) throw new Error('no majority')
    return answers
  }
}

const sane = invariant<{ held?: Held; table?: number[] }>(
  'sane',
  () =>
    ({ process }) =>
      (process?.held?.stamp ?? process?.table?.[0] ?? 0) < 0 ? 'negative' : undefined,
)

const protocols: Record<string, Parts> = {
  handlers: { servers: { count: 5, process: Spreader }, duration: 5000 },
  async: {
    servers: { count: 3, process: Copy },
    clients: callers(['n1', 'n2', 'n3'], {
      request: ({ client, n }) => ({ type: 'write', value: `${client}.${n}` }),
    }),
    duration: 5000,
  },
}

function cpu(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

const median = (list: readonly number[]): number => list.toSorted((a, b) => a - b)[list.length >> 1]

/** Returns a function that runs further seeds for some CPU seconds, and returns the calls of handlers per CPU second. */
function meter(runSeed: (seed: number) => Promise<void>): (seconds: number) => Promise<number> {
  let seed = 0
  return async (seconds) => {
    const [begun, before] = [cpu(), calls]
    // The default search repeats its strategies after twenty seeds.
    do for (let i = 0; i < 20; i++) await runSeed(seed++)
    while (cpu() - begun < seconds)
    return (calls - before) / (cpu() - begun)
  }
}

function ofSeedbed(name: string, parts: ScenarioOptions): (seed: number) => Promise<void> {
  const runSeed = seedRunner(scenario({ name, ...parts }))
  return async (seed) => {
    const { verdict, violations, undecided } = await runSeed(seed)
    if (verdict !== 'pass')
      throw new Error(`${name}, seed ${seed}: ${violations[0]?.message ?? undecided[0]}`)
  }
}

console.log('| calls per CPU second | bare | without faults and checks | campaign |\n|---|--:|--:|--:|')
for (const [name, parts] of Object.entries(protocols)) {
  const meters = [
    meter((seed) => runBare(parts, seed)),
    meter(ofSeedbed(name, { ...parts, checks: [], defaultChecks: false })),
    meter(ofSeedbed(name, { ...parts, checks: [sane], faults: nemesis() })),
  ]
  for (const one of meters) await one(1.5)
  const rounds: number[][] = Array.from({ length: 7 }, () => [])
  for (const round of rounds) for (const one of meters) round.push(await one(0.3))
  const speed = (k: number): string => `${Math.round(median(rounds.map((round) => round[k])) / 1000)}k`
  const share = (k: number): string => median(rounds.map((round) => round[k] / round[0])).toFixed(3)
  console.log(`| ${name} | ${speed(0)} | ${speed(1)} = ${share(1)} | ${speed(2)} = ${share(2)} |`)
}
