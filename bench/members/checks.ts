// Measures each ready check on views with 300 and with 3,000 items. Three members add one item every 10 ms.
//   npm run bench -- member-checks [CHECK…]
import { callers, type Check, run, scenario } from 'seedbed'
import { agreeOnMembers, oneLeader, reachesAll } from 'seedbed/check'
import { cluster, type ClusterMember, memberClient } from 'seedbed/node'
import { commitInvariants } from 'seedbed/protocols/atomic-commit'
import { paxosInvariants } from 'seedbed/protocols/paxos'
import { electionSafety, leaderCompleteness, logMatching, stateMachineSafety } from 'seedbed/protocols/raft'
import { cpuSeconds } from '../cpu-seconds.js'

function start({ id, members, send, onMessage }: ClusterMember, items: number): object {
  const state = {
    ...{
      role: id === 'n1' ? 'leader' : 'follower',
      term: 1,
      log: [] as object[],
      commitIndex: 0,
      lastApplied: 0,
    },
    ...{ votes: new Map<number, boolean>(), decisions: new Map<number, string>(), participants: members },
    ...{ promised: 0, accepted: null, chosen: null, seen: new Set<number>() },
    add: ({ n }: { n: number }) => members.forEach((to) => send(to, n)),
  }
  onMessage((n: number) => state.seen.add(n))
  const timer = setInterval(() => {
    if (state.log.length > 0) state.decisions.set(state.log.length, 'commit')
    if (state.log.length === items) return clearInterval(timer)
    const n = state.log.push({ term: 1, command: { put: state.log.length } })
    state.commitIndex = state.lastApplied = state.promised = n - 1
    state.votes.set(n, true)
  }, 10)
  return state
}

const within = 100
const CHECKS: Record<string, Check | readonly Check[]> = {
  none: [],
  ...{
    electionSafety,
    logMatching,
    leaderCompleteness,
    stateMachineSafety,
    paxosInvariants,
    commitInvariants,
  },
  oneLeader: oneLeader(({ role }) => role === 'leader', { within }),
  agreeOnMembers: agreeOnMembers(({ participants }: { participants: string[] }) => participants, { within }),
  reachesAll: reachesAll(({ seen }: { seen: Set<number> }, { n }: { n: number }) => seen.has(n), { within }),
}

async function measure(name: string, items: number): Promise<number> {
  const servers = cluster((member) => start(member, items))
  const clients = callers(memberClient({ at: 'leader' }), { count: 1, request: ({ n }) => ({ f: 'add', n }) })
  const checks = [CHECKS[name]].flat()
  const begun = cpuSeconds()
  const { verdict, violations } = await run(
    scenario({ name: 'checks', servers, clients, duration: 10 * items, checks, defaultChecks: false }),
    { seed: 0, strategy: 'random' },
  )
  if (verdict !== 'pass') throw new Error(`${name} has not passed: ${violations[0]?.message}`)
  return Math.round(1000 * (cpuSeconds() - begun))
}

await measure('none', 3000)
console.log('| check | CPU ms, 300 items | 3,000 items |\n|---|---|---|')
for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CHECKS)) {
  await measure(name, 300)
  console.log(`| ${name} | ${await measure(name, 300)} | ${await measure(name, 3000)} |`)
}
