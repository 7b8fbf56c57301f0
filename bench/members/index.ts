// Measures the cost of a seed for one Raft class: as a process with `Env`, as a function with and without `loadModule`, and as a file.
//   npm run bench -- members [ROUNDS] [FORM…]    compares the forms in turns of 40 seeds
//   npm run bench -- members memory              shows the heap during 5,000 seeds with loadModule
import { resolve } from 'node:path'
import { cluster, type ClusterMember } from 'seedbed/node'
import {
  callers,
  type Env,
  kvWorkload,
  linearizable,
  nemesis,
  Refusal,
  scenario,
  type Servers,
} from 'seedbed'
import { kv } from 'seedbed/check'
import { electionSafety } from 'seedbed/protocols/raft'
import { seedRunner } from 'seedbed/search'
import { cpuSeconds } from '../cpu-seconds.js'
import { type Clock, type Command, type Message, Raft } from './raft.js'

function execute(raft: Raft, command: Command): Promise<unknown> {
  if (raft.role !== 'leader') throw new Refusal('not the leader')
  return raft.execute(command)
}

class Server {
  private raft!: Raft
  private expired = (): void => {}

  constructor(private readonly env: Env) {}

  get role(): string {
    return this.raft.role
  }

  get currentTerm(): number {
    return this.raft.term
  }

  start(): void {
    const { env } = this
    const values = new Map(env.disk.recover<[string, unknown]>('store'))
    const set = (key: string, value: unknown): void => {
      env.disk.append('store', [key, value])
      env.disk.flush()
    }
    const clock: Clock = {
      restart: (ms, act) => {
        this.expired = act
        env.setTimer('timer', ms)
      },
      random: () => env.random('timer').next(),
    }
    const store = { get: (key: string) => values.get(key), set }
    this.raft = new Raft({ id: env.id, peers: env.peers, send: env.send.bind(env), store }, clock)
  }

  timeout(): void {
    this.expired()
  }

  receive(message: Message, from: string): void {
    this.raft.receive(message, from)
  }

  serve(command: Command): Promise<unknown> {
    return execute(this.raft, command)
  }
}

function start(member: ClusterMember, loaded = { Raft }): Raft {
  const raft = new loaded.Raft(member)
  member.onMessage((message: Message, from) => raft.receive(message, from))
  member.onCall((command: Command) => execute(raft, command))
  return raft
}

const RAFT = resolve('bench/members/raft.ts')
const options = { quorum: 2, view: ({ role, term }: Raft) => ({ role, term }) }
const forms: Record<string, Servers> = {
  Env: { count: 3, process: Server },
  function: cluster((member) => start(member), options),
  loadModule: cluster(async (member) => start(member, await member.loadModule(RAFT)), options),
  file: cluster(RAFT, { ...options, start }),
}

const workload = kvWorkload({ operations: 20, mix: { cas: 0, delete: 0 } })

/** Returns a function that runs the next seeds of a form, and returns their CPU seconds and their events. */
function seedsOf(servers: Servers): (count: number) => Promise<{ seconds: number; events: number }> {
  const runSeed = seedRunner(
    scenario({
      name: 'raft',
      servers,
      clients: callers(['n1', 'n2', 'n3'], { workload, timeout: 300 }),
      faults: nemesis(),
      duration: 3000,
      checks: [electionSafety, linearizable(kv())],
    }),
  )
  let seed = 0
  return async (count) => {
    const begun = cpuSeconds()
    let events = 0
    for (const end = seed + count; seed < end; seed++) {
      const run = await runSeed(seed)
      if (run.verdict !== 'pass') throw new Error(`seed ${seed} has not passed: ${JSON.stringify(run)}`)
      events += run.events
    }
    return { seconds: cpuSeconds() - begun, events }
  }
}

const SEEDS = 40

async function compare(rounds: number, names: readonly string[]): Promise<void> {
  const all = names.map((name) => ({ name, next: seedsOf(forms[name]), seconds: 0, events: 0 }))
  for (const { next } of all) await next(100)
  for (let round = 0; round < rounds; round++)
    for (const form of all) {
      const { seconds, events } = await form.next(SEEDS)
      form.seconds += seconds
      form.events += events
    }
  console.log('| form | CPU ms a seed | events a seed | times the first |\n|---|---|---|---|')
  for (const { name, seconds, events } of all) {
    const cells = [(1000 * seconds) / (rounds * SEEDS), events / (rounds * SEEDS), seconds / all[0].seconds]
    console.log(`| ${name} | ${cells.map((cell, i) => cell.toFixed([1, 0, 2][i])).join(' | ')} |`)
  }
}

async function watchMemory(): Promise<void> {
  const next = seedsOf(forms.loadModule)
  for (let seeds = 1000; seeds <= 5000; seeds += 1000) {
    await next(1000)
    gc!()
    console.log(`${seeds} seeds: ${(process.memoryUsage().heapUsed / 1e6).toFixed(1)} MB of heap`)
  }
}

const [first = '10', ...named] = process.argv.slice(2)
await (first === 'memory'
  ? watchMemory()
  : compare(Number(first), named.length > 0 ? named : Object.keys(forms)))
