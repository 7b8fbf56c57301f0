// Measures the CPU time to find flaws in a hosted Raft, with and without a view of its members.
//   npm run bench -- clusters [SECONDS] [TRIALS] [FLAW…]
import { callers, kvWorkload, linearizable, nemesis, recovers, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { cluster, memberClient } from 'seedbed/node'
import { electionSafety, leaderCompleteness, logMatching, stateMachineSafety } from 'seedbed/protocols/raft'
import { seedRunner } from 'seedbed/search'

const [limit = '30', trials = '3', ...named] = process.argv.slice(2)
const flaws = named.length > 0 ? named : ['local-reads', 'longest-log-wins', 'forgets-vote']

const seconds = () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6

/** @param {string} flaw @param {boolean} hasView */
const scenarioOf = (flaw, hasView) =>
  scenario({
    name: 'hosted-raft',
    servers: cluster('./clusters/raft.cjs', {
      env: { FLAW: flaw },
      ...(hasView && { view: (/** @type {{ raft: object }} */ { raft }) => raft }),
    }),
    clients: callers(
      memberClient({
        at: 'leader',
        call: 'execute',
        isRejected: ({ message }) => message === 'not the leader',
      }),
      {
        workload: kvWorkload({ keys: 2, operations: 15, mix: { cas: 0, delete: 0 } }),
      },
    ),
    faults: nemesis({ only: ['crash', 'partition', 'pause', 'latency', 'loss', 'clog'] }),
    duration: 10_000,
    checks: [
      linearizable(kv()),
      recovers({ within: 60_000 }),
      ...(hasView ? [electionSafety, logMatching, leaderCompleteness, stateMachineSafety] : []),
    ],
  })

for (const flaw of flaws)
  for (const hasView of [false, true]) {
    const results = []
    for (let trial = 0; trial < Number(trials); trial++) {
      const [runSeed, begun] = [seedRunner(scenarioOf(flaw, hasView)), seconds()]
      let [seeds, check] = [0, '']
      while (check === '' && seconds() - begun < Number(limit))
        check = (await runSeed(1000 * trial + seeds++)).violations.at(0)?.check ?? ''
      results.push(`${(seconds() - begun).toFixed(1)} s, ${seeds} seeds, ${check || 'not found'}`)
    }
    console.log(`| ${flaw} | ${hasView ? 'yes' : 'no'} | ${results.join(' | ')} |`)
  }
