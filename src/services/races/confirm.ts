import * as v from 'valibot'
import { WorkExperiment, workFields, type WorkPlan } from './background/work-experiment.js'
import { type Course, type Disturbance, Experiment } from './experiment.js'
import type { Difference } from './judge/judge.js'
import { POLL } from './judge/schedules.js'
import { type Answered, effectsOf, filled } from './links.js'
import type { HttpRequest } from '../requests/index.js'
import { KINDS, SERIOUS } from './result.js'
import { statusText } from './trials/http.js'
import type { Service } from './trials/service.js'
import { SHORT, Walk } from './walk.js'

const count = v.pipe(v.number(), v.integer(), v.minValue(0))
const ms = v.pipe(v.number(), v.minValue(0), v.maxValue(60_000))
const request = v.strictObject({
  route: v.string(),
  method: v.string(),
  url: v.string(),
  headers: v.record(v.string(), v.string()),
  body: v.exactOptional(v.string()),
  isBinary: v.exactOptional(v.boolean()),
  user: v.exactOptional(v.string()),
  redirect: v.exactOptional(v.string()),
  recording: v.exactOptional(v.string()),
})
/** The HAR files that have the values for the references in an operation. */
const recordings = v.exactOptional(v.array(v.string()))
const turn = v.strictObject({ by: v.picklist([0, 1]), statements: count, pause: v.optional(ms) })
const interruption = v.strictObject({ statement: count, when: v.picklist(['before', 'after']) })

/** An operation that prepares data. Links name it by `n`. */
export const setUpSchema = v.strictObject({ n: count, send: request, recordings })

/** The last operation of a failure file. One request is sent twice; two are sent once each. */
export const testSchema = v.strictObject({
  test: v.pipe(v.array(request), v.minLength(1), v.maxLength(2)),
  how: v.union([
    v.strictObject({ schedule: v.array(turn) }),
    v.strictObject({ interruption }),
    v.strictObject({ crowd: v.pipe(count, v.maxValue(1000)) }),
  ]),
  /** A difference of this kind fails even if it is not serious. */
  kind: v.picklist(KINDS),
  reads: v.array(request),
  noise: v.array(v.string()),
  /** Failures of earlier releases have none. */
  logs: v.exactOptional(v.array(v.strictObject({ table: v.string(), mayRepeat: v.boolean() }))),
  patience: ms,
  restarts: v.boolean(),
  recordings,
  /** Present if B is work in the background. Each trial then sends the set-up requests itself. */
  work: v.exactOptional(v.strictObject({ setUp: v.array(request), ...workFields })),
})

export type SetUpInput = v.InferOutput<typeof setUpSchema>
export type TestInput = Omit<v.InferOutput<typeof testSchema>, 'how' | 'work'> & {
  readonly how: Disturbance
  readonly work?: WorkPlan
}

/** The result of a test: a difference, the reason why it cannot be judged, or neither. */
export interface Judged {
  readonly requests: readonly HttpRequest[]
  readonly reads: readonly HttpRequest[]
  readonly difference?: Difference | undefined
  readonly undecided?: string
}

/** Carries out the operations of a failure file. */
export class Confirmation {
  private readonly walk: Walk
  private readonly answers: Answered[] = []

  constructor(private readonly service: Service) {
    this.walk = new Walk(service)
  }

  /** Returns the status of the answer. */
  async prepare({ n, send }: SetUpInput): Promise<number> {
    const answer = await this.walk.send(filled(send, this.answers))
    this.answers[n] = { ...answer, effects: effectsOf(this.walk.visits.at(-1)!.outcome) }
    return answer.status
  }

  /**
   * The first trial runs before any data was restored, so it is an ordinary execution of the service. It runs again after the serial orders: a difference that
   * state in memory or the time has caused does not occur both times.
   */
  async test(input: TestInput): Promise<Judged> {
    const experiment = await this.experimentOf(input)
    const judged = await this.judge(experiment, input)
    if (judged.undecided === undefined || input.restarts || !experiment.hasMetRateLimit) return judged
    // The trials have used up a counter in memory, which the search has not reached.
    await this.service.restore(experiment.setting.base)
    return this.test({ ...input, restarts: true })
  }

  private async judge(experiment: Experiment, { how, kind }: TestInput): Promise<Judged> {
    const { service } = this
    service.board.owners.findsPlaces = true
    const course = await experiment.disturb(how)
    service.board.owners.findsPlaces = false
    const requests = experiment.sent
    const result = { requests, reads: experiment.reads }
    if (course === undefined) return { ...result, undecided: 'the request has fewer statements now' }
    for (const first of experiment.isSame ? [0] : [0, 1]) await experiment.inOrder(first)
    const { refused } = experiment
    if (refused !== -1) {
      const status = statusText(experiment.serial[refused].last.answers[refused]!)
      return { ...result, undecided: `${requests[refused].route} gets status ${status} even without a race` }
    }
    if (experiment.diesSerially) return { ...result, undecided: 'the service fails even without a race' }
    const failing = (one: Course | undefined): Difference | undefined => {
      const difference = one && experiment.judge(how, one)
      return difference && [kind, ...SERIOUS].includes(difference.kind) ? difference : undefined
    }
    const difference = failing(course)
    if (difference === undefined || ['died', 'pool'].includes(difference.kind))
      return { ...result, difference }
    const again = (await experiment.repeat()) ? await experiment.disturb(how) : undefined
    if (again === undefined || !experiment.agree(course.last, again.last))
      return { ...result, undecided: 'the same trial ends differently the second time' }
    return { ...result, difference: failing(again) && failing(course) }
  }

  private async experimentOf(input: TestInput): Promise<Experiment> {
    const { test, reads, noise, logs = [], patience, restarts, work } = input
    const { service, walk, answers } = this
    const [a, b = a] = work ? test : test.map((one) => filled(one, answers))
    const requests = [a, b]
    const base = await walk.snapshot()
    const isKnown = walk.knownBefore(walk.visits.length, work ? [] : requests)
    const pace = { patience, linger: work ? SHORT : POLL }
    const setting = { base, requests, pace, isKnown, noise: new Set(noise), logs, restarts }
    const experiment = work
      ? new WorkExperiment(service, setting, work)
      : new Experiment(service, setting, true)
    experiment.reads = reads.map((one) => filled(one, answers))
    return experiment
  }
}
