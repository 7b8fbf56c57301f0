import { scenario, seconds, type Check, type ProcessFactory, type Sometimes } from 'seedbed'
import type { Property } from 'seedbed/lab'
import { betweenNodes } from '../../common/checks'
import { mostComeBack, randomFaults, storm } from '../../common/faults'
import { askForVote, election, follow, heartbeat, laterTerm, requestVote } from '../../common/raft'
import { electionsGoOn } from '../../common/raft-progress'
import { electionRules } from '../../common/raft-rules'
import { large, LARGE, OUTAGE } from '../../common/large'
import { STEPS } from '../../common/values'

const comparesNumbers = large('Terms are compared as numbers, however large they are.', async (talk) => {
  for (const [older, term] of STEPS) {
    await askForVote(talk, 'n3', requestVote(older))
    if ((await askForVote(talk, 'n2', requestVote(term))).granted !== true)
      talk.broken(`n1 is in term ${older}, and refuses its vote in term ${term}`, 'requestVote')
    const answer = await askForVote(talk, 'n2', requestVote(older))
    if (answer.granted === true || answer.term !== term)
      talk.broken(
        `n1 is in term ${term}, and does not refuse a candidate of term ${older} with its own term`,
        'requestVote',
      )
    if ((await follow(talk, 'n3', heartbeat(older))).success === true)
      talk.broken(`n1 is in term ${term}, and follows a leader of term ${older}`, 'appendEntries')
  }
})

const neverGivesUp = large(
  'A server starts elections for as long as it hears no leader, and can still win one (§5.2).',
  async (talk) => {
    await talk.sleep(OUTAGE)
    await election(talk)
  },
)

const followsForLong = large(
  'A server answers its leader, and starts no election, for as long as it hears that leader (§5.2).',
  async (talk) => {
    const message = heartbeat(laterTerm(talk))
    for (let beats = 0; beats < LARGE; beats++) await Promise.all([talk.send('n2', message), talk.sleep(50)])
    if ((await follow(talk, 'n2', message)).success !== true)
      talk.broken(`n1 gets ${LARGE} heartbeats, one every 50 ms, and refuses the next`, 'appendEntries')
  },
)

const manyTerms = large(
  'A server has its latest term after a restart, however many terms came before (Figure 2).',
  async (talk) => {
    const last = laterTerm(talk) * LARGE
    for (let term = last - LARGE; term <= last; term++) await talk.send('n2', heartbeat(term))
    await talk.restarted()
    if (!((await askForVote(talk, 'n3', requestVote(1))).term >= last))
      talk.broken(`n1 follows ${LARGE} leaders up to term ${last}, restarts, and has an older term`, 'start')
  },
  { crash: seconds(5) },
)

const settles: Check = betweenNodes({
  name: 'a-lasting-leader',
  monitor(run) {
    let [asked, led] = [0, 0]
    return {
      sent({ body }): undefined {
        if (body?.type === 'requestVote') asked = run.now()
        if (body?.type === 'appendEntries') led = run.now()
      },
      end() {
        if (asked > seconds(2))
          return { verdict: 'fail', message: 'after 2 s without faults, there are still elections' }
        return led > seconds(2)
          ? { verdict: 'pass' }
          : { verdict: 'fail', message: 'after 2 s without faults, there is no leader' }
      },
    }
  },
})

const laterLeader: Sometimes = {
  name: 'a leader after the first term',
  monitor: () => ({ sent: ({ body }) => body?.type === 'appendEntries' && body.term > 1 }),
}

const five = (process: ProcessFactory) => ({ count: 5, process })

const shows = ({ state, currentTerm }: any) => `${state} of term ${currentTerm}`

export const together: Property[] = [
  {
    name: 'elects a leader',
    points: 4,
    rule: 'Without faults, one candidate wins soon, and its heartbeats prevent further elections (§5.2).',
    seeds: 5,
    shows,
    test: (server) =>
      scenario({
        name: 'calm-election',
        servers: five(server),
        duration: seconds(3),
        checks: [electionRules, settles],
      }),
  },
  {
    name: 'one leader in a term',
    points: 6,
    rule: 'Each term has at most one leader. Therefore a server votes once in a term, leads only with a majority, and keeps its term in a crash.',
    shows,
    test: [
      ...electionsGoOn,
      comparesNumbers,
      neverGivesUp,
      followsForLong,
      manyTerms,
      ...[3, 4, 5].map((count) => ({
        seeds: 15,
        publicSeeds: true,
        test: (process: ProcessFactory) =>
          storm({ servers: { count, process }, duration: seconds(5), checks: [electionRules] }),
      })),
      {
        seeds: 20,
        requires: laterLeader.name,
        test: (server) =>
          scenario({
            name: 'elections',
            servers: five(server),
            faults: randomFaults,
            faultModel: mostComeBack,
            duration: seconds(4),
            sometimes: [laterLeader],
            checks: [electionRules],
          }),
      },
    ],
  },
]
