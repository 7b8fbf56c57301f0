import { at, type Fault, uniform, type Workload, type WorkloadSite } from 'seedbed'
import type { OperatorCommand } from '../../index.js'
import { compacting, hasty, reading, streaming } from '../../options.js'
import { leaseSometimes, raftSometimes, snapshotSometimes } from '../../sometimes.js'
import { planReelection, blockOtherCandidates, createScriptedScenario } from './raft-story.js'
import { leaderReelected } from './elections.js'

const SERVER_COUNT = 5
/** Each server leads in turn for `TURN_DURATION` ms, and is cut off after `PARTITION_DELAY` ms. */
const TURN_DURATION = 900
const PARTITION_DELAY = 600
/** The delay from the start of a server's turn to the first leadership transfer to it, ms. */
const FIRST_TRANSFER_DELAY = 60

/**
 * A TimeoutNow for a server is delayed. A second one makes it the leader, and later it is replaced. The new leader
 * holds a lease, and has just been cut off with a client that only reads. Now the first TimeoutNow arrives. It is of an
 * earlier term, and must not start an election before the lease has ended.
 * @public
 */
export const raftLateOrders = createScriptedScenario({
  name: 'raft-late-orders',
  summary: 'a delayed transfer request arrives a term late, while the new leader reads under its lease',
  options: streaming,
  seconds: 6,
  clients: 8,
  operations: 400,
  gets: 0,
  retry: [15, 30],
  messages: ['requestVote', 'timeoutNow'],
  workload: (plain) => ({
    ...plain,
    draw: (site) =>
      site.client === 'c1'
        ? generateReads(site)
        : site.client === 'c2'
          ? generateTransfers(site)
          : plain.draw(site),
  }),
  faults: ({ random, servers, clients }) => [
    ...blockOtherCandidates('n1', servers, 0, 500),
    ...servers.flatMap((leader, turn) => {
      const others = servers.filter((id) => id !== leader)
      // The server that receives the late TimeoutNow. It also wins the next election, so that the next command does not
      // go to a leader that is cut off.
      const ordered = servers[(turn + SERVER_COUNT - 1) % SERVER_COUNT]
      return [
        ...blockOtherCandidates(
          ordered,
          others,
          getTurnStart(turn) + PARTITION_DELAY - 50,
          getTurnStart(turn + 1),
        ),
        at(getTurnStart(turn))
          .rule({
            to: leader,
            type: 'timeoutNow',
            action: 'delay',
            ms: TURN_DURATION + PARTITION_DELAY - FIRST_TRANSFER_DELAY + random.int(-10, 20),
          })
          .until(getTurnStart(turn) + 150),
        at(getTurnStart(turn) + PARTITION_DELAY)
          .partition([leader, 'c1'], [...others, ...clients.slice(1)])
          .until(getTurnStart(turn + 1)),
      ]
    }),
  ],
  sometimes: leaseSometimes,
})

const getTurnStart = (turn: number): number => 300 + turn * TURN_DURATION

/** Draws the operations of a client that reads all the time. */
function generateReads({ random, duration }: WorkloadSite): ReturnType<Workload['draw']> {
  const drawn: { at: number; input: unknown }[] = []
  for (let ms = 300; ms < duration; ms += random.int(5, 15))
    drawn.push({ at: ms, input: { f: 'get', key: `k${random.int(0, 1)}` } })
  return drawn
}

/**
 * Draws the commands of an operator that makes each server the leader in turn. The first TimeoutNow is late, so the
 * operator repeats the command after the leader has given up the first one.
 */
function generateTransfers({ random }: WorkloadSite): ReturnType<Workload['draw']> {
  return Array.from({ length: 2 * SERVER_COUNT }, (_, n) => ({
    at: getTurnStart(Math.floor(n / 2)) + (n % 2 === 0 ? FIRST_TRANSFER_DELAY : 300 + random.int(0, 20)),
    input: { f: 'transferLeadership', to: `n${Math.floor(n / 2) + 1}` } satisfies OperatorCommand,
  }))
}

/**
 * n1 leads, and the replies of one follower are delayed. The next leader removes the acknowledged entries from both.
 * When the replies arrive, n1 leads again: it has other entries at these indexes, which the follower lacks.
 * @public
 */
export const raftLateReplies = createScriptedScenario({
  name: 'raft-late-replies',
  summary: 'a delayed reply reaches a leader in a later term, when the logs have changed',
  options: hasty,
  seconds: 3,
  clients: 8,
  operations: 60,
  faults: (site) => {
    const { random } = site
    const { heal, again, beside, successor, others, faults } = planReelection(site)
    const withoutAppends = (to: string) =>
      at(again).rule({ from: 'n1', to, type: 'appendEntries', action: 'drop' }).lasting(300)
    return [
      ...faults,
      at(heal - random.int(20, 150))
        .rule({ from: beside, to: 'n1', type: 'appendEntriesReply', action: 'hold' })
        .until(again - random.int(0, 100)),
      ...[beside, successor, others[1]].map(withoutAppends),
    ]
  },
  messages: ['requestVote', 'appendEntries', 'appendEntriesReply'],
  sometimes: [leaderReelected],
})

/**
 * Returns faults that drop all messages of a leader to the other servers, and all messages to it except replies. The
 * others replace it, and neither the leader nor its client learns of this.
 */
function muteLeader(leader: string, servers: readonly string[], from: number, until: number): Fault[] {
  return servers
    .filter((id) => id !== leader)
    .flatMap((id) => [
      ...[leader, 'c1'].map((one) => at(from).rule({ from: one, to: id, action: 'drop' }).until(until)),
      ...(['appendEntries', 'preVote', 'requestVote'] as const).map((type) =>
        at(from).rule({ from: id, to: leader, type, action: 'drop' }).until(until),
      ),
    ])
}

/**
 * No server hears the leader, while replies to earlier heartbeats still arrive. It is elected again, and the heartbeats
 * of its first term are answered then. After that, no server hears it again.
 * @public
 */
export const raftLateRounds = createScriptedScenario({
  name: 'raft-late-rounds',
  summary: 'heartbeat replies arrive late, after a leader was replaced or re-elected',
  options: { ...reading, checkQuorum: true },
  seconds: 5,
  operations: 240,
  faults: ({ random, servers }) => {
    const others = servers.filter((id) => id !== 'n1')
    const unheard = 1_500 + random.int(0, 100)
    const falls = unheard + 550
    const again = falls + 850 + random.int(0, 100)
    const before = unheard - 60
    const answersLate = (until: number): Fault =>
      at(until - 60)
        .rule({ to: 'n1', type: 'appendEntriesReply', action: 'delay', ms: random.int(150, 400) })
        .until(until)
    return [
      ...blockOtherCandidates('n1', servers, 0, 600),
      answersLate(unheard),
      ...others.slice(0, 2).map((to) =>
        at(before)
          .rule({
            from: 'n1',
            to,
            type: 'appendEntries',
            action: 'delay',
            ms: again - before - random.int(10, 80),
          })
          .until(unheard),
      ),
      ...muteLeader('n1', servers, unheard, unheard + 450),
      ...others.map((from) => at(falls).rule({ from, type: 'appendEntries', action: 'drop' }).until(again)),
      ...blockOtherCandidates('n1', servers, falls, again),
      answersLate(again),
      ...muteLeader('n1', servers, again, again + 450),
    ]
  },
  messages: ['requestVote', 'appendEntries', 'appendEntriesReply'],
  sometimes: raftSometimes.filter(({ name }) => name.startsWith('a leader elected while')),
})

/** How long one follower is cut off and the replies of the others are late, ms. Then other followers are chosen. */
const FAULT_INTERVAL = 150

/**
 * Followers have received the leader's entries, but their replies are late. The leader continues with the fast ones,
 * compacts its log, and sends a snapshot to servers that already have all of it.
 * @public
 */
export const raftSlowAnswers = createScriptedScenario({
  name: 'raft-slow-answers',
  summary: 'followers answer late, and their leader sends snapshots that they no longer need',
  options: { ...compacting, snapshotThreshold: 3, snapshotChunk: 1_000 },
  clients: 8,
  operations: 80,
  faults: ({ random, servers, duration }) => [
    ...blockOtherCandidates('n1', servers, 0, 400),
    ...Array.from({ length: Math.floor((duration - 500) / FAULT_INTERVAL) }, (_, n) => {
      const now = at(400 + n * FAULT_INTERVAL)
      const [lost, ...others] = random.shuffle(servers.slice(1)) as [string, ...string[]]
      const slow = others.slice(0, random.int(1, 2))
      return [
        now.oneWay(['n1'], [lost]).lasting(random.int(20, FAULT_INTERVAL)),
        now.latency(uniform(0, random.int(20, 100)), { from: slow, to: ['n1'] }).lasting(FAULT_INTERVAL),
      ]
    }).flat(),
  ],
  sometimes: snapshotSometimes.filter(({ name }) => name === 'a snapshot installed'),
})
