import { at, type Nemesis, onlyFaults, seconds, services, uniform } from 'seedbed'
import { JobController, orchestratorApi, orchestratorStore } from '../index.js'
import { CronJobController, GarbageCollector } from '../maintenance/cron-jobs.js'
import {
  cronJobsRun,
  cronTimesHaveJobs,
  orphansDisappear,
  ownedJobsAreKept,
} from '../maintenance/invariants.js'
import { jobsBackOff, jobsFollowTheirSchedule, jobsRunInTime } from '../rules/jobs.js'
import { jobFailed } from '../sometimes.js'
import { apiChecks, command } from './cluster.js'
import { ownScenarioOf } from '../../common/own-scenario.js'
import { jobsStartOnce } from '../guarantees.js'

const ownScenario = ownScenarioOf('orchestrator')

/** The time between two jobs, ms. Kubernetes allows one minute or more. */
const PERIOD = 5_000

const backup = { kind: 'CronJob', name: 'shop/backup', period: PERIOD, suspended: false } as const
const report = { ...backup, name: 'shop/report' } as const

/** All its pods fail. */
const broken = {
  kind: 'Job',
  name: 'shop/broken',
  owner: { name: 'backup', uid: 'shop/backup#1' },
  time: 0,
  failures: 0,
  state: 'running',
} as const

/** Users suspend a cron job for long, and delete and create the other one. Controllers and an API server restart, and answers are lost. */
const changes: Nemesis = ({ random, duration }) => {
  const suspended = random.int(10_000, 50_000)
  const faults = [
    command(suspended, 'apply', { ...backup, suspended: true }),
    command(suspended + random.int(100_000, duration - 60_000), 'apply', backup),
  ]
  for (let ms = random.int(40_000, 100_000); ms < duration; ms += random.int(100_000, 300_000)) {
    faults.push(command(ms, 'delete', report), command(ms + random.int(1_000, 30_000), 'create', report))
    // The collector may miss the time without an owner.
    if (random.chance(0.3))
      faults.push(
        at(ms - 1_000)
          .crash('collector')
          .lasting(32_000),
      )
    faults.push(
      at(ms + random.int(30_000, 80_000))
        .crash(random.pick(['cron', 'jobs', 'collector']))
        .lasting(random.int(1_000, 10_000)),
    )
  }
  faults.push(at(random.int(0, duration)).crash('api-2').lasting(20_000))
  // The controllers do not learn whether their requests have succeeded.
  faults.push(
    at(random.int(0, duration - 20_000))
      .oneWay(['api-1', 'api-2'], [random.pick(['cron', 'jobs'])])
      .lasting(random.int(3_000, 8_000)),
  )
  return faults.filter((fault) => fault.at < duration).sort((one, other) => one.at - other.at)
}

/**
 * Cron jobs start a job in each period. One is suspended for more than 100 periods, and the jobs of a deleted one are removed.
 * @public
 */
export const orchestratorCronJobs = ownScenario({
  name: 'orchestrator-cron-jobs',
  summary: 'Kubernetes: a cron job is suspended for long, and jobs are removed after their owners',
  parameters: { seconds: 700 },
  build: ({ seconds: length }) => ({
    servers: services({
      store: orchestratorStore({ manifests: [backup, report, broken] }),
      'api-1': orchestratorApi(),
      'api-2': orchestratorApi(),
      cron: CronJobController,
      jobs: JobController,
      collector: GarbageCollector,
    }),
    network: { latency: uniform(1, 10) },
    faults: changes,
    faultModel: onlyFaults('crash', 'partitions'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...apiChecks,
      jobsFollowTheirSchedule,
      jobsStartOnce,
      jobsBackOff,
      jobsRunInTime,
      ownedJobsAreKept,
      cronTimesHaveJobs,
      orphansDisappear(seconds(30)),
      cronJobsRun(PERIOD),
    ],
    sometimes: [jobFailed],
  }),
})
