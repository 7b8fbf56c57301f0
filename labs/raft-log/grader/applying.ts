/** Tests for what a server does with committed entries. */
import { scenario, seconds, type Check } from 'seedbed'
import type { Part } from 'seedbed/lab'
import { bursts } from '../../common/clients'
import { BEAT, election, entriesOf, follow, heartbeat, propose } from '../../common/raft'
import { allAnswered, once, until } from '../../common/talk'
import { shown } from '../../common/values'

export const answersAfterItHasLed: Part = {
  rule: 'A server that no longer leads still answers its clients, at the latest when it applies their index. If another leader has replaced the command, the answer is { notLeader: true } (§5.3).',
  ...once(async (talk) => {
    const term = await election(talk)
    const kept = await propose(talk)
    const replaced = await propose(talk)
    await follow(talk, 'n2', {
      ...heartbeat(term + 1),
      prevLogIndex: kept.index,
      prevLogTerm: term,
      entries: entriesOf(talk, term + 1),
      leaderCommit: replaced.index,
    })
    await until(talk, () => allAnswered([kept, replaced]), BEAT)
    if (kept.answer === undefined)
      talk.broken('a new leader commits a command of n1, and n1 gives its client no answer', 'appendEntries')
    if (replaced.answer?.notLeader !== true)
      talk.broken(
        `a new leader replaces a command and commits its own, and n1 ${replaced.answer === undefined ? 'gives the client no answer' : `answers ${shown(replaced.answer)}`}`,
        'appendEntries',
      )
  }),
}

const appliesAll: Check = {
  name: 'applies-committed-entries',
  fairPhase: seconds(2),
  monitor({ nodes }) {
    const differs = () =>
      nodes.find(({ role, process }) => role === 'server' && process?.lastApplied !== process?.commitIndex)
    return {
      waits: () => differs() !== undefined,
      end() {
        const { id, process } = differs() ?? {}
        if (id === undefined) return { verdict: 'pass' }
        const message = `no command has arrived for 2 s, and ${id} has commitIndex: ${process.commitIndex}, lastApplied: ${process.lastApplied}`
        return { verdict: 'fail', message }
      },
    }
  },
}

export const allApply: Part = {
  rule: 'Each server, also a follower, raises lastApplied up to commitIndex (Figure 2, rules for all servers).',
  seeds: 1,
  publicSeeds: true,
  test: (process) =>
    scenario({
      name: 'applying',
      servers: { count: 3, quorum: 2, process },
      clients: bursts,
      duration: seconds(2),
      schedules: false,
      checks: [appliesAll],
      defaultChecks: false,
    }),
}
