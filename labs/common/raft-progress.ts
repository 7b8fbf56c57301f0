import { at, scenario, seconds, type Check } from 'seedbed'
import { type Part, type Said, type Talk } from 'seedbed/lab'
import { large, OUTAGE as LONGEST_OUTAGE } from './large'
import {
  appended,
  askForVote,
  BEAT,
  candidacy,
  command,
  confirmationOf,
  election,
  laterTerm,
  lastOf,
  requestVote,
  vote,
} from './raft'
import { answering, asking, conversation, LONG, PATIENT, type Sent } from './talk'

const ELECTIONS =
  'A server that hears no leader starts an election after each timeout, whatever happened before (§5.2).'

const goesOn = (rule: string, script: (talk: Talk) => Promise<unknown>): Part => ({
  rule,
  seeds: 1,
  test: conversation(async (talk) => void (await script(talk)), PATIENT),
})

/** The time for which each minority is down, ms. It allows several split votes with the longest timeouts. */
const OUTAGE = seconds(6)

/** Checks that some server leads in each outage. */
const someLeader = (outages: readonly (readonly string[])[]): Check => ({
  name: 'a-new-leader',
  monitor(run) {
    const led = new Set<number>()
    return {
      sent({ from, to, body }): undefined {
        if (from !== to && body?.type === 'appendEntries') led.add(Math.floor(run.now() / OUTAGE) - 1)
      },
      end() {
        const down = outages.find((_, i) => !led.has(i))
        if (down === undefined) return { verdict: 'pass' }
        const message = `${down.join(' and ')} ${down.length > 1 ? 'are' : 'is'} down for ${OUTAGE / 1000} s, and the other servers elect no leader`
        return { verdict: 'fail', message }
      },
    }
  },
})

/** Takes each server down in turn, together with as many others as a majority can do without. */
function replacesAnyLeader(count: number): Part {
  const outages = Array.from({ length: count }, (_, first) =>
    Array.from({ length: (count - 1) / 2 }, (__, i) => `n${((first + i) % count) + 1}`),
  )
  return {
    rule: 'Any majority of the servers elects a leader, whichever servers are down (§5.2).',
    seeds: 1,
    publicSeeds: true,
    test: (process) =>
      scenario({
        name: 'outages',
        servers: { count, process },
        faults: outages.flatMap((down, i) =>
          down.map((node) =>
            at((i + 1) * OUTAGE)
              .crash(node)
              .lasting(OUTAGE - 1),
          ),
        ),
        duration: (count + 1) * OUTAGE,
        schedules: false,
        checks: [someLeader(outages)],
        defaultChecks: false,
      }),
  }
}

/** Tests that a server never stops its elections and heartbeats, and that each leader can be replaced. */
export const electionsGoOn: Part[] = [
  ...[3, 5].map(replacesAnyLeader),
  goesOn(ELECTIONS, async (talk) => {
    await talk.sleep(LONG)
    await candidacy(talk)
  }),
  goesOn(ELECTIONS, async (talk) => {
    const refuse = ({ type, term }: Sent) => type === 'requestVote' && vote(term, false)
    await answering(talk, refuse, () => false, 5000)
    await candidacy(talk)
  }),
  goesOn(ELECTIONS, async (talk) => {
    await talk.crashDuring(() => askForVote(talk, 'n2', requestVote(laterTerm(talk))))
    await candidacy(talk)
  }),
  large('A leader sends heartbeats for as long as it leads (§5.2).', async (talk) => {
    await election(talk)
    // A leader may step down if it hears no majority.
    while (talk.now() < LONGEST_OUTAGE) {
      const sent = await talk.next('n2', 'appendEntries', BEAT)
      if (sent === undefined)
        return talk.broken(
          `n1 leads, and sends no more heartbeats after ${Math.round(talk.now() / 1000)} s`,
          'heartbeat',
        )
      await talk.send('n2', confirmationOf(sent))
    }
  }),
]

/** Plays followers whose logs are empty at first. */
export class Followers {
  readonly stored: Record<string, number> = { n2: 0, n3: 0 }

  answer(sent: Sent): Said | undefined {
    const { type, to, term, snapshot, prevLogIndex } = sent
    if (type !== 'appendEntries' && type !== 'installSnapshot') return undefined
    if (prevLogIndex > this.stored[to]) return appended(term, 0, false)
    this.stored[to] = Math.max(this.stored[to], snapshot?.lastIncludedIndex ?? lastOf(sent))
    return confirmationOf(sent)
  }
}

/** More commands than a snapshot replaces. */
const COMMANDS = 25

/** Tests that each command gets its answer, and reaches a follower that was away for long. */
export const replicationGoesOn: Part = goesOn(
  'A leader answers each committed command, and sends each follower what it lacks, however long that follower was away (§5.3).',
  async (talk) => {
    await election(talk)
    const followers = new Followers()
    const asked = Array.from({ length: COMMANDS }, () => asking(talk, command(talk), LONG))
    await answering(
      talk,
      (sent) => sent.to === 'n2' && followers.answer(sent),
      () => false,
      LONG,
    )
    const left = asked.filter(({ answer }) => !('result' in Object(answer))).length
    if (left > 0)
      talk.broken(
        `n2 confirms ${COMMANDS} commands, and n1 gives ${left} of their clients no result`,
        'appended',
      )
    const { stored } = followers
    if (
      !(await answering(
        talk,
        (sent) => followers.answer(sent),
        () => stored.n3 >= stored.n2,
        LONG,
      ))
    )
      talk.broken(
        `n3 answers again after ${LONG / 1000} s, and gets only ${stored.n3} of ${stored.n2} entries`,
        'heartbeat',
      )
  },
)
