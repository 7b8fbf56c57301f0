import type { Check } from 'seedbed'
import { nameOf, checkOfChanges } from '../invariants.js'
import { jobLimits } from '../maintenance/cron-jobs.js'
import { inTime, checkOfTimes } from './troubles.js'
import { conformance } from '../../common/kinds.js'

/** How long the cache of a controller may lag behind while an API server is down, ms. */
const LAG = 30_000

/** Checks that a cron job starts one job for the latest of its times, and none while it is suspended or deleted. @internal */
export const jobsFollowTheirSchedule: Check = conformance(
  checkOfChanges('jobs-follow-their-schedule', (run) => {
    /** By uid: the period of a cron job, and the time until which it was active. */
    const owners = new Map<string, { readonly period: number; readonly until: number }>()
    return ({ object, removed }, before) => {
      const now = run.now()
      if (object.kind === 'CronJob') {
        const until =
          removed || object.suspended ? Math.min(now, owners.get(object.uid)?.until ?? now) : Infinity
        owners.set(object.uid, { period: object.period, until })
      }
      if (object.kind !== 'Job' || before.find(object)) return undefined
      const { time, owner } = object
      const { period, until } = owners.get(owner.uid) ?? { period: Infinity, until: -Infinity }
      if (now > until + LAG)
        return `${nameOf(object)} was created, although ${owner.name} is suspended or deleted`
      if (time % period !== 0 || time > now || now - time > period + 1_000)
        return `${nameOf(object)} was created for the time ${time} ms, which is not the latest one`
      return before.all('Job').some((job) => job.owner.uid === owner.uid && job.time === time)
        ? `${nameOf(object)} is the second job for the time ${time} ms`
        : undefined
    }
  }),
)

/** Returns the pause after a number of failures, ms. */
const pauseAfter = (failures: number): number =>
  failures === 0 ? 0 : Math.min(jobLimits.backOff * 2 ** (failures - 1), jobLimits.longestBackOff)

/** Checks that a job counts each failure, pauses after it unless its controller was disturbed, and ends for good after its last attempt. @internal */
export const jobsBackOff: Check = conformance(
  checkOfTimes('jobs-back-off', (objects, troubles, run) => {
    const written = new Map<string, number>()
    return {
      before({ object, removed }) {
        if (object.kind !== 'Job' || removed) return undefined
        const old = objects.get('Job', object.name)
        const last = written.get(object.uid) ?? 0
        written.set(object.uid, run.now())
        if (old === undefined) return undefined
        const { state, failures } = object
        if (old.state !== 'running') return `${nameOf(object)} ran again, although it was ${old.state}`
        const isCounted = failures === old.failures + (state === 'complete' ? 0 : 1)
        if (!isCounted || (state === 'failed') !== failures > jobLimits.retries)
          return `${nameOf(object)} was ${state} with ${failures} failures, after ${old.failures} before`
        const pause = Math.round(run.now() - last)
        return pause < pauseAfter(old.failures) && troubles.lastOf() < last - 5_000
          ? `${nameOf(object)} paused for only ${pause} ms after failure ${old.failures}`
          : undefined
      },
    }
  }),
)

/** How long a controller may need for its work, ms. */
const WORK = 15_000

/** Checks that cron jobs start their jobs, and that jobs make their attempts, in time while nothing disturbs them. @internal */
export const jobsRunInTime: Check = conformance(
  inTime('jobs-run-in-time', function* (objects) {
    for (const object of objects.snapshot().objects) {
      if (object.kind === 'CronJob' && !object.suspended)
        yield {
          text: `${nameOf(object)} had no job after ${object.last ?? 0} ms`,
          within: object.period + WORK,
        }
      if (object.kind === 'Job' && object.state === 'running')
        yield {
          text: `${nameOf(object)} waited for attempt ${object.failures + 1}`,
          within: pauseAfter(object.failures) + WORK,
        }
    }
  }),
)
