import { at, type Fault, type Workload, type WorkloadSite } from 'seedbed'
import { sometimesFault } from 'seedbed/check'
import type { OperatorCommand } from '../../index.js'
import { compacting, leasing, reading } from '../../options.js'
import { leaseSometimes, raftSometimes, snapshotSometimes, streamingSometimes } from '../../sometimes.js'
import { blockOtherCandidates, createScriptedScenario } from './raft-story.js'

const SERVER_COUNT = 5
/** Each server leads in turn for `TURN_DURATION` ms, and is cut off after `PARTITION_DELAY` ms. */
const TURN_DURATION = 800
const PARTITION_DELAY = 400

/**
 * A leader with a lease and a slow clock is cut off with a client that only reads. The clocks of the others run fast,
 * as far as the bound on drift allows. They elect a new leader as early as possible, and a client writes there.
 * @public
 */
export const raftClockDrift = createScriptedScenario({
  name: 'raft-clock-drift',
  summary: "a lease under clock drift: the old leader's clock is slow, those of its successors are fast",
  options: leasing,
  seconds: 5,
  clients: 4,
  operations: 80,
  gets: 0,
  retry: [15, 30],
  workload: (plain) => ({
    ...plain,
    draw: (site) =>
      site.client === 'c1'
        ? generateReads(site)
        : site.client === 'c2'
          ? generateTransfers(site)
          : plain.draw(site),
  }),
  faults: ({ random, servers }) => [
    ...blockOtherCandidates('n1', servers, 0, 500),
    ...servers.flatMap((leader, turn) => {
      const others = servers.filter((id) => id !== leader)
      const cut = getTurnStart(turn) + PARTITION_DELAY + random.int(0, 50)
      const heal = getTurnStart(turn + 1)
      const drifting = (node: string, rate: number) =>
        at(getTurnStart(turn) + PARTITION_DELAY - 100)
          .fault('clock-drift', { node, rate })
          .until(heal)
      return [
        drifting(leader, roundRate(0.7 + 0.3 * random.next())),
        ...others.map((id) => drifting(id, roundRate(1 + 0.3 * random.next()))),
        at(cut)
          .partition([leader, 'c1'], [...others, 'c2', 'c3', 'c4'])
          .until(heal),
      ]
    }),
  ],
  sometimes: [...leaseSometimes, sometimesFault('a clock that ran too fast or too slowly', 'clock-drift')],
})

const getTurnStart = (turn: number): number => 300 + turn * TURN_DURATION
const roundRate = (rate: number): number => Math.round(rate * 100) / 100

/** Draws the operations of a client that reads all the time. */
function generateReads({ random, duration }: WorkloadSite): ReturnType<Workload['draw']> {
  const drawn: { at: number; input: unknown }[] = []
  for (let ms = 300; ms < duration; ms += random.int(5, 20))
    drawn.push({ at: ms, input: { f: 'get', key: `k${random.int(0, 1)}` } })
  return drawn
}

/** Draws the commands of an operator that makes each server the leader in turn, with two commands for each. */
function generateTransfers({ random }: WorkloadSite): ReturnType<Workload['draw']> {
  return Array.from({ length: 2 * SERVER_COUNT }, (_, n) => ({
    at: getTurnStart(Math.floor(n / 2)) + (n % 2 === 0 ? 60 : 200) + random.int(0, 60),
    input: { f: 'transferLeadership', to: `n${Math.floor(n / 2) + 1}` } satisfies OperatorCommand,
  }))
}

/**
 * A leader with a lease is partitioned with a client. Its clock is set back, or it is paused, or the servers that
 * acknowledged its last heartbeats restart and are asked for their votes. Its lease must still end in time.
 * @public
 */
export const raftClockJump = createScriptedScenario({
  name: 'raft-clock-jump',
  summary: 'a leader with a lease is cut off while its clock jumps back or stops, or voters restart',
  options: { ...leasing, clockDriftBound: 1.1 },
  operations: 250,
  gets: 60,
  retry: [15, 30],
  faults: ({ random, servers }) => [
    ...blockOtherCandidates('n1', servers, 0, 600),
    ...servers.flatMap((leader, i) => {
      const ms = 700 + 600 * i + random.int(0, 100)
      const [one, two, three, four] = random.shuffle(servers.filter((id) => id !== leader)) as [
        string,
        string,
        string,
        string,
      ]
      const cut = (from: number): Fault =>
        at(from).partition([leader, 'c1'], [one, two, three, four, 'c2', 'c3']).lasting(random.int(200, 400))
      switch (random.int(0, 2)) {
        case 0:
          return [
            at(ms).fault('clock-jump', { node: leader, by: -random.int(100, 5_000) }),
            cut(ms + 5),
          ] as Fault[]
        case 1:
          return [at(ms).pause(leader).lasting(random.int(150, 350)), cut(ms)]
        default: {
          const everyone = [...servers, 'c1', 'c2', 'c3']
          const without = (id: string): string[] => everyone.filter((other) => other !== id)
          const then = ms + random.int(80, 200)
          const restarts = random.chance(0.5) ? [two, three] : []
          return [
            at(ms).partition(without(one), without(leader)).until(then),
            ...restarts.map((id) => at(then).crash(id).lasting(1)),
            cut(then + random.int(0, 3)),
          ]
        }
      }
    }),
  ],
  sometimes: [
    ...leaseSometimes.filter(({ name }) => name !== 'leader change'),
    sometimesFault('a clock that was set back', 'clock-jump'),
  ],
})

/** A leader is cut off with some of its clients. It continues to lead while the others elect a new leader. @public */
export const raftStaleReads = createScriptedScenario({
  name: 'raft-stale-reads',
  summary: 'a leader is cut off with a client and must not answer reads from its old state',
  options: { ...reading, checkQuorum: true },
  operations: 120,
  faults: ({ random, servers }) => [
    ...blockOtherCandidates('n1', servers, 0, 600),
    ...servers.map((node, i) =>
      at(700 + 550 * i + random.int(0, 100))
        .partition([node, 'c1'], [...servers.filter((id) => id !== node), 'c2', 'c3'])
        .lasting(random.int(200, 450)),
    ),
  ],
  sometimes: raftSometimes.filter(({ name }) => name.startsWith('a leader elected while')),
})

/**
 * The leader's disk becomes slow, at times slower than the heartbeat. The leader stays or is replaced, and no data is
 * lost.
 * @public
 */
export const raftSlowDisk = createScriptedScenario({
  name: 'raft-slow-disk',
  summary: 'a leader whose disk takes tens of ms for a flush, while followers write at once',
  options: { diskWriteDelay: 10, batchDelay: 2, pipeline: 4 },
  faults: ({ random, servers }) => [
    ...blockOtherCandidates('n1', servers, 0, 900),
    at(1_000)
      .fault('disk-slow', { node: 'n1', by: random.int(5, 120) })
      .until(3_500),
    ...[1_500, 2_100, 2_700].map((ms) =>
      at(ms + random.int(0, 300))
        .crash('n1', { afterEffects: random.int(1, 6) })
        .lasting(random.int(50, 300)),
    ),
  ],
  sometimes: [
    ...raftSometimes.filter(({ name }) => name === 'leader change'),
    ...streamingSometimes.filter(
      ({ name }) => name === 'an entry committed before its leader had written it',
    ),
    sometimesFault('a disk that was slow', 'disk-slow'),
  ],
})

/**
 * The interval at which two servers are cut off with most of the clients, ms. After their return, the others have
 * committed other entries.
 */
const FAULT_INTERVAL = 850

/**
 * Two servers, one of them the leader, append commands that no other server receives. The others continue, compact
 * their logs, and send a snapshot that conflicts with these commands. The receiver crashes between two effects of the
 * installation.
 * @public
 */
export const raftSnapshotCrash = createScriptedScenario({
  name: 'raft-snapshot-crash',
  summary: 'a server whose log differs crashes while it installs a snapshot',
  options: { ...compacting, snapshotThreshold: 3, snapshotChunk: 1_000 },
  clients: 12,
  operations: 40,
  faults: ({ random, servers, clients, duration }) => [
    ...blockOtherCandidates('n1', servers, 0, 500),
    ...Array.from({ length: Math.floor((duration - 400) / FAULT_INTERVAL) }, (_, n) => {
      const cut = 400 + n * FAULT_INTERVAL + random.int(0, 100)
      const heal = cut + random.int(250, 450)
      const [one, ...others] = n === 0 ? servers : random.shuffle(servers)
      const two = others.splice(random.int(0, 3), 1)[0]
      return [
        at(cut)
          .partition([one, two, ...clients.slice(0, 9)], [...others, ...clients.slice(9)])
          .until(heal),
        ...[one, two].map((id) =>
          at(heal)
            .crash(id, { afterEffects: random.int(2, 12) })
            .lasting(random.int(1, 30)),
        ),
      ]
    }).flat(),
  ],
  sometimes: [
    ...snapshotSometimes.filter(({ name }) => name === 'a snapshot installed'),
    sometimesFault('a crash between two effects', 'crash:between-effects'),
  ],
})
