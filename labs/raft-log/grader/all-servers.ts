import { recovers, scenario, seconds, type ProcessFactory, type Sometimes } from 'seedbed'
import type { Property } from 'seedbed/lab'
import {
  asRaft,
  committedOnQuorum,
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from 'seedbed/protocols/raft'
import { bursts, raftStorms, storeClients } from '../../common/clients'
import { mostComeBack, randomFaults, storm } from '../../common/faults'
import {
  append,
  askForVote,
  BEAT,
  candidacy,
  command,
  election,
  entriesOf,
  follow,
  followAll,
  laterTerm,
  requestVote,
} from '../../common/raft'
import { electionsGoOn, Followers, replicationGoesOn } from '../../common/raft-progress'
import { electionRules, logRules } from '../../common/raft-rules'
import { answeringAll, CROWD, ENDLESS, large, LARGE } from '../../common/large'
import { allAnswered, asking, MANY } from '../../common/talk'
import { allApply } from './applying'

const longLog = large(
  'The rules hold for a log of any length: a server keeps all entries in a crash, sends a follower all that it lacks, and applies all that are committed (§5.3).',
  async (talk) => {
    const term = laterTerm(talk)
    const log = entriesOf(talk, ...Array.from({ length: LARGE }, () => term))
    await followAll(talk, term, log)
    await talk.restarted()
    const { lastLogIndex, term: own } = await candidacy(talk)
    if (lastLogIndex !== LARGE)
      talk.broken(
        `n1 confirms ${LARGE} entries, restarts, and asks for votes with lastLogIndex: ${lastLogIndex}`,
        'start',
      )
    if ((await askForVote(talk, 'n3', requestVote(own + 5, 999, term))).granted)
      talk.broken(`n1 has ${LARGE} entries, and votes for a candidate with 999 of them`, 'requestVote')
    await election(talk)
    const followers = new Followers()
    const { stored } = followers
    Object.assign(stored, { n2: LARGE, n3: LARGE - MANY })
    if (
      !(await answeringAll(
        talk,
        (sent) => followers.answer(sent),
        () => stored.n3 >= LARGE,
      ))
    )
      talk.broken(`n3 lacks the last ${MANY} of ${LARGE} entries, and n1 does not send them`, 'appended')
    // The first command commits the whole log at once, and no later one may be needed to apply it.
    for (const length of [1, CROWD]) {
      const asked = Array.from({ length }, () => asking(talk, command(talk), ENDLESS))
      await answeringAll(
        talk,
        (sent) => followers.answer(sent),
        () => allAnswered(asked),
        CROWD * BEAT,
      )
      if (asked.some(({ answer }) => !('result' in Object(answer))))
        talk.broken(
          `all followers confirm ${length === 1 ? 'a command' : `${length} commands`} after ${LARGE} older entries, and n1 leaves a client without a result`,
          'appended',
        )
    }
  },
  { crash: seconds(3) },
)

const longConflict = large(
  'A follower appends all entries of a message, and a conflict deletes all later entries, however many they are (§5.3).',
  async (talk) => {
    const term = laterTerm(talk)
    const old = entriesOf(talk, ...Array.from({ length: LARGE }, () => term))
    await followAll(talk, term, old, { committed: 1, size: MANY })
    await follow(talk, 'n3', append(term + 1, [old[0], ...entriesOf(talk, term + 1)], 1))
    const { lastLogIndex } = await candidacy(talk)
    if (lastLogIndex !== 2)
      talk.broken(
        `n1 has ${LARGE} entries, a new leader replaces entry 2, and n1 asks for votes with lastLogIndex: ${lastLogIndex}`,
        'appendEntries',
      )
  },
)

/** Tells the checks of Raft where to find the role. The other fields have the names of Figure 2. */
const seen = (server: ProcessFactory) => asRaft(server as never, { role: ({ state }: any) => state })

const committedEverywhere: Sometimes = {
  name: 'a command that all servers have committed',
  monitor: ({ nodes }) => ({
    changed: () => nodes.every(({ role, process }) => role !== 'server' || process?.commitIndex > 0),
  }),
}

const guarantees = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  committedOnQuorum,
]

export const together: Property[] = [
  {
    name: 'all logs agree',
    points: 12,
    rule: 'Logs match, committed entries stay, and all servers apply the same commands in the same order.',
    shows: ({ state, currentTerm, log, commitIndex }) =>
      `${state} of term ${currentTerm} with ${log.length - 1} entries, ${commitIndex} committed`,
    test: [
      ...electionsGoOn,
      replicationGoesOn,
      allApply,
      longLog,
      longConflict,
      ...raftStorms(
        'Committed entries stay. Therefore a server confirms only what the leader has sent, keeps it in a crash, and votes for no log without it. A leader commits only with a majority.',
        guarantees,
        seen,
      ),
      ...[3, 5].map((count) => ({
        seeds: 20,
        publicSeeds: true,
        test: (server: ProcessFactory) =>
          storm({
            servers: { count, quorum: Math.floor(count / 2) + 1, process: seen(server) },
            clients: bursts,
            duration: seconds(4),
            checks: [electionRules, logRules, ...guarantees],
          }),
      })),
      {
        seeds: 25,
        requires: committedEverywhere.name,
        test: (server) =>
          scenario({
            name: 'logs',
            servers: { count: 5, quorum: 3, process: seen(server) },
            clients: storeClients(),
            faults: randomFaults,
            faultModel: mostComeBack,
            duration: seconds(4),
            sometimes: [committedEverywhere],
            checks: [...guarantees, recovers({ within: seconds(30) })],
          }),
      },
    ],
  },
]
