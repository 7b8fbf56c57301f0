import {
  at,
  kvWorkload,
  onlyFaults,
  recovers,
  seconds,
  services,
  sometimes,
  uniform,
  type Nemesis,
  everyFaultBut,
  linearizable,
  nemesis,
  type Workload,
} from 'seedbed'
import { kv } from 'seedbed/check'
import {
  confirmedMessagesKept,
  jobPublisher,
  jobsDoneOnce,
  queueBroker,
  queueWorker,
  resultStore,
  workQueueInvariants,
} from './index.js'
import { jobDoneTwice, jobLost, workQueueSometimes } from './sometimes.js'
import { publishedJobsGetDone, deadLettersForCause } from './invariants.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { permanentFaults } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('work-queue')

const getDone = publishedJobsGetDone(seconds(5))

/**
 * The settings of each guarantee. They differ only in the time of the acknowledgement and in the recognition of repeated jobs.
 */
const guarantees = {
  'at-least-once': {
    acknowledge: 'after-work',
    idempotent: false,
    attempts: 3,
    checks: [confirmedMessagesKept, getDone],
    sometimes: [...workQueueSometimes, jobDoneTwice],
    faultModel: everyFaultBut(...permanentFaults),
  },
  'effectively-once': {
    acknowledge: 'after-work',
    idempotent: true,
    attempts: 3,
    checks: [confirmedMessagesKept, getDone, jobsDoneOnce, linearizable(kv())],
    sometimes: [...workQueueSometimes, jobDoneTwice],
    faultModel: everyFaultBut(...permanentFaults),
  },
  // Without recognition of copies, duplicated requests must be left out. A real connection does not duplicate them.
  'at-most-once': {
    acknowledge: 'automatic',
    idempotent: false,
    attempts: 1,
    checks: [jobsDoneOnce, linearizable(kv())],
    sometimes: [jobLost],
    faultModel: everyFaultBut(...permanentFaults, 'duplicate'),
  },
} as const

/** The checks for `tolerated: false`: no job is lost, and none is done twice. */
const bothPromises = [getDone, jobsDoneOnce] as const

/** Jobs on this key always fail. */
const POISON = 'poison'

/** Returns a workload of jobs that change a store, and reads. One of the jobs always fails. */
function jobs(keys: number, operations: number): Workload {
  const usual = kvWorkload({ keys, operations, mix: { get: 3, put: 1, append: 4, cas: 0, delete: 0 } })
  return {
    ...usual,
    draw(site) {
      const drawn = usual.draw(site)
      if (site.client !== 'c1') return drawn
      const bad = site.random.int(0, operations - 1)
      return drawn.map(({ at, input }, n) => ({
        at,
        input: n === bad ? { f: 'append', key: POISON, value: `${site.client}.${n} ` } : input,
      }))
    },
  }
}

/** Restarts a worker while its last heartbeats are delayed, so that they arrive after newer ones. Half of the runs have no such fault. */
const lateHeartbeats: Nemesis = ({ random, duration }) => {
  if (random.chance(0.5)) return []
  const worker = random.pick(['worker-1', 'worker-2'])
  const from = random.int(0, Math.round(duration / 4))
  return [
    at(from)
      .rule({ from: worker, type: 'subscribe', action: 'delay', ms: random.int(150, 600) })
      .lasting(100),
    at(from + 100)
      .crash(worker)
      .lasting(random.int(1, 50)),
  ]
}

/**
 * Jobs that change a store. A broker distributes them to workers. `seedbed compare work-queue` shows the disadvantage of each
 * guarantee: jobs that are done twice, or not at all.
 * @public
 */
export const workQueue = ownScenario({
  name: 'work-queue',
  summary:
    'workers do jobs at least once, effectively once or at most once (--set tolerated=false checks that none is lost and none is done twice)',
  parameters: {
    delivery: 'effectively-once',
    clients: 5,
    keys: 3,
    operations: 20,
    seconds: 6,
    prefetch: 2,
    tolerated: true,
  },
  choices: { delivery: Object.keys(guarantees) },
  shrinks: { clients: 1 },
  build: ({ delivery, clients, keys, operations, seconds: length, prefetch, tolerated }) => {
    const { acknowledge, idempotent, attempts, checks, sometimes, faultModel } = guarantees[delivery]
    const asked = tolerated ? checks : [...new Set([...checks, ...bothPromises])]
    const worker = queueWorker({ acknowledge, prefetch, failsAt: ({ key }) => key === POISON })
    return {
      servers: services({
        broker: queueBroker(),
        store: resultStore({ idempotent }),
        'worker-1': worker,
        'worker-2': worker,
      }),
      clients: { count: clients, process: jobPublisher({ attempts }), workload: jobs(keys, operations) },
      network: { latency: uniform(1, 10) },
      // There are few faults, so that most jobs are done in between. The broker is restarted at once.
      faults: [
        nemesis({ most: 10 }),
        nemesis({ only: ['crash'], nodes: ['broker'], restartAfter: 0, most: 5 }),
        lateHeartbeats,
      ],
      faultModel,
      duration: seconds(length),
      checks: [...workQueueInvariants, deadLettersForCause(), ...asked, recovers({ within: seconds(5) })],
      sometimes,
    }
  },
})

/** Pauses workers for longer than the broker waits for heartbeats. */
const longPauses: Nemesis = ({ random, duration }) =>
  Array.from({ length: 6 }, (_, i) =>
    at(Math.round((duration * (i + random.next())) / 7))
      .pause(random.pick(['worker-1', 'worker-2']))
      .lasting(random.int(600, 1_200)),
  )

const twoWorkers = sometimes('a job that two workers completed', () => {
  const first = new Map<string, string>()
  return {
    kinds: ['effect'],
    noted: (_node, _kind, { job, worker }: { job: string; worker: string }) => {
      const before = first.get(job) ?? worker
      first.set(job, before)
      return before !== worker
    },
  }
})

/**
 * An accident that was reported for Bull, a queue for Node (https://github.com/OptimalBits/bull/issues/308). A worker does not
 * renew its lock on a job in time, because its event loop is blocked. The queue treats the job as stalled and gives it to another
 * worker. The first worker continues, and both complete the job. With `--set idempotent=true` the store recognizes the job.
 * @public
 */
export const workQueueStalled = ownScenario({
  name: 'work-queue-stalled',
  summary:
    'a worker is paused, and another one does the same job (expected; --set idempotent=true prevents it, --set tolerated=false reports it)',
  parameters: { idempotent: false, clients: 3, operations: 60, seconds: 20, tolerated: true },
  choices: { idempotent: [false, true] },
  shrinks: { clients: 1 },
  build: ({ idempotent, clients, operations, seconds: length, tolerated }) => {
    const worker = queueWorker({ work: [100, 100] })
    return {
      servers: services({
        broker: queueBroker({ silence: 500, ackTimeout: seconds(5) }),
        store: resultStore({ idempotent }),
        'worker-1': worker,
        'worker-2': worker,
      }),
      clients: {
        count: clients,
        process: jobPublisher({ patience: seconds(3) }),
        workload: kvWorkload({ keys: 1, operations, mix: { get: 2, append: 3, put: 0, cas: 0, delete: 0 } }),
      },
      network: { latency: uniform(1, 10) },
      faults: longPauses,
      faultModel: onlyFaults('pause'),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...workQueueInvariants,
        confirmedMessagesKept,
        publishedJobsGetDone(seconds(5)),
        ...(idempotent || !tolerated ? [jobsDoneOnce] : []),
        recovers({ within: seconds(5) }),
      ],
      sometimes: [idempotent ? jobDoneTwice : twoWorkers],
    }
  },
})

/** All scenarios of the work queue. */
export const workQueueScenarios = [workQueue, workQueueStalled] as const
