// Runs the same classes in a cluster and on @sinonjs/fake-timers, both with a loss of 5 % and a check after each message.
//   npm run bench -- fake-timers
import { execFileSync } from 'node:child_process'
import { install } from '@sinonjs/fake-timers'
import type { ClusterMember } from 'seedbed/node'
import seedrandom from 'seedrandom'
import { cpuSeconds } from '../cpu-seconds.js'
import { type Message, Raft } from './raft.js'

const DURATION = 3000
const IDS = ['n1', 'n2', 'n3']

interface Instance {
  role: string
  term: number
}

/** The number of messages and calls that members have handled. */
let handled = 0

/** The election of the tutorial. It awaits its storage and its calls. */
async function startElector({ peers, call, onCall, persist }: ClusterMember): Promise<Instance> {
  const state = { role: 'follower', term: 0 }
  const memory = { term: 0, save: (term: number) => Promise.resolve(void (memory.term = term)) }
  const storage = await persist(memory, ['save'])
  const enter = (term: number): Promise<void> =>
    storage.save(Object.assign(state, { role: 'follower', term }).term)
  onCall(async (term: number) => {
    handled++
    if (term <= state.term) return false
    await enter(term)
    return true
  })
  async function stand(): Promise<void> {
    const term = state.term + 1
    await enter(term)
    const votes = await Promise.all(peers.map((peer) => call<boolean>(peer, term).catch(() => false)))
    if (state.term === term && votes.includes(true)) state.role = 'leader'
  }
  setInterval(() => void stand(), 200 + Math.random() * 200)
  return state
}

function startRaft(member: ClusterMember): Instance {
  const raft = new Raft(member)
  member.onMessage((message: Message, from) => {
    handled++
    raft.receive(message, from)
  })
  return raft
}

type Start = (member: ClusterMember) => Instance | Promise<Instance>
type Handler = (value: unknown, from: string) => unknown

async function inSeedbed(start: Start): Promise<(seed: number) => Promise<unknown>> {
  const { cluster } = await import('seedbed/node')
  const { scenario } = await import('seedbed')
  const { electionSafety } = await import('seedbed/protocols/raft')
  const { seedRunner } = await import('seedbed/search')
  const servers = cluster(start, { view: ({ role, term }) => ({ role, term }) })
  const faults = [{ fault: 'loss', at: 0, rate: 0.05 } as const]
  return seedRunner(
    scenario({ name: 'peer', servers, faults, duration: DURATION, checks: [electionSafety] }),
    { strategy: 'random' },
  )
}

/** Its storage takes no time, and it has no crashes, no digest and no determinism guard. */
async function onFakeTimers(start: Start, seed: number): Promise<void> {
  Math.random = seedrandom.alea(String(seed))
  const clock = install({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'] })
  const handlers: Record<string, Handler> = {}
  const nodes: Instance[] = []
  const leaders: Instance[] = []
  function carry(value: unknown, arrive: (copy: unknown) => unknown): void {
    const text = JSON.stringify(value)
    const deliver = (): void => {
      arrive(JSON.parse(text))
      for (const node of nodes)
        if (node.role === 'leader' && (leaders[node.term] ??= node) !== node) throw new Error('two leaders')
    }
    if (Math.random() >= 0.05) setTimeout(deliver, 1 + Math.floor(10 * Math.random()))
  }
  for (const id of IDS) {
    const listen = (handler: Handler): Handler => (handlers[id] = handler)
    const member = {
      ...{ id, peers: IDS.filter((one) => one !== id), onMessage: listen, onCall: listen },
      ...{ store: new Map(), persist: (store: object) => store },
      send: (to: string, message: unknown) => carry(message, (copy) => handlers[to](copy, id)),
      call: (to: string, request: unknown) =>
        new Promise((resolve, reject) => {
          const timer = setTimeout(() => reject(new Error('no reply')), 1000)
          const answered = (answer: unknown): void => {
            clearTimeout(timer)
            resolve(answer)
          }
          carry(request, async (copy) => carry(await handlers[to](copy, id), answered))
        }),
    }
    nodes.push(await start(member as unknown as ClusterMember))
  }
  await clock.tickAsync(DURATION)
  clock.uninstall()
}

const STARTS: Record<string, Start> = { Raft: startRaft, elector: startElector }

/** Returns the messages per CPU second after 400 seeds. */
async function measure(start: Start, side: string): Promise<number> {
  const runSeed = side === 'seedbed' ? await inSeedbed(start) : (seed: number) => onFakeTimers(start, seed)
  for (let seed = 0; seed < 400; seed++) await runSeed(seed)
  handled = 0
  const begun = cpuSeconds()
  for (let seed = 400; seed < 800; seed++) await runSeed(seed)
  return Math.round(handled / (cpuSeconds() - begun))
}

const [file, name, side] = process.argv.slice(1)
if (name !== undefined) console.log(await measure(STARTS[name], side))
else {
  console.log('| class | messages a CPU s in seedbed | on fake timers | ratio |\n|---|---|---|---|')
  // Each side replaces the timers of its process.
  for (const one of Object.keys(STARTS)) {
    const [ours, theirs] = ['seedbed', 'timers'].map((on) =>
      Number(execFileSync(process.execPath, [file, one, on])),
    )
    console.log(`| ${one} | ${ours} | ${theirs} | ${(ours / theirs).toFixed(2)} |`)
  }
}
