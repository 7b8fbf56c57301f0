import {
  type Difference,
  isDead,
  judgeCrowd,
  judgeInterruption,
  judgeRace,
  type Reference,
} from './judge/judge.js'
import type { Log } from './judge/logs.js'
import { type Context, learnNoise, normalise } from './judge/normalise.js'
import { timeNamesOf } from './judge/times.js'
import { crowded, type Starvation } from './pool/crowd.js'
import type { HttpRequest } from '../requests/index.js'
import { isSuccess } from './trials/http.js'
import { type Service, sleep, type Snapshot } from './trials/service.js'
import { type Interruption, type Outcome, type Pace, Trial, type Turn } from './trials/trial.js'

/** A way to disturb requests. `crowd` is the largest number of equal requests that are held at once. */
export type Disturbance =
  | { readonly schedule: readonly Turn[] }
  | { readonly interruption: Interruption }
  | { readonly crowd: number }

/** The outcomes of a trial with two parts: after the first request or attempt, and at the end. */
export interface Course {
  readonly first: Outcome
  readonly last: Outcome
  readonly starvation?: Starvation | undefined
}

export interface Setting {
  /** The data with which each trial begins. */
  readonly base: Snapshot
  /** The requests A and B. They are the same object if a request is sent twice. */
  readonly requests: readonly HttpRequest[]
  readonly pace: Pace
  readonly isKnown: Context['isKnown']
  readonly noise: Set<string>
  readonly logs: readonly Log[]
  /** Whether the programs start anew for each trial, because they keep state in memory. */
  readonly restarts: boolean
}

/** A trial must not begin later in a second, ms. Tokens and keys that contain the second would make some trials differ. */
const LATEST = 600

/** Trials with two requests that all begin with the same data. */
export class Experiment {
  /** Requests that are sent after each trial. */
  reads: readonly HttpRequest[] = []
  /** The serial orders that have run: A first, and B first. */
  readonly serial: Course[] = []
  /** The requests as the last trial has sent them. */
  sent: readonly HttpRequest[]
  hasMetRateLimit = false
  protected readonly context: Context

  /** @param isFresh - whether the servers have the data of `base` now */
  constructor(
    protected readonly service: Service,
    readonly setting: Setting,
    private isFresh = false,
  ) {
    this.context = { ...setting, now: Date.now() }
    this.sent = setting.requests
  }

  get isSame(): boolean {
    return this.setting.requests[0] === this.setting.requests[1]
  }

  /** Whether the requests end a program or hang even one after the other. */
  get diesSerially(): boolean {
    return this.serial.some(({ last }) => isDead({ outcome: last }))
  }

  /** The position of a request that fails when it is sent first, or -1. */
  get refused(): number {
    return this.serial.findIndex(({ first }, by) => !isSuccess(first.answers[by]))
  }

  /** Sends one request, and then the other. */
  async inOrder(first: number): Promise<Course> {
    const trial = await this.begin()
    const course = { first: await trial.alone(first), last: await trial.alone(1 - first) }
    return (this.serial[first] = { ...course, last: await this.read(trial, course.last) })
  }

  /** Runs the serial orders again, and learns which values are noise. Returns false if they end differently now. */
  async repeat(): Promise<boolean> {
    for (const [first, earlier] of [...this.serial].entries())
      if (!this.agree(earlier.last, (await this.inOrder(first)).last)) return false
    return true
  }

  /** See `learnNoise`. */
  agree(a: Outcome, b: Outcome): boolean {
    return learnNoise(a, b, this.context, this.setting.noise)
  }

  /** Returns undefined if the request does not reach the place of an interruption. */
  async disturb(how: Disturbance): Promise<Course | undefined> {
    const trial = await this.begin()
    if ('crowd' in how) {
      const { outcome, starvation } = await crowded(this.service, this.setting, how.crowd, () => this.begin())
      return { first: outcome, last: outcome, starvation }
    }
    const first = await ('schedule' in how
      ? trial.together(how.schedule)
      : trial.interrupted(how.interruption))
    if (first === undefined) return undefined
    return { first, last: await this.read(trial, 'schedule' in how ? first : await trial.retried(first)) }
  }

  /** Compares a trial with the serial orders. */
  judge(how: Disturbance, { first, last, starvation }: Course): Difference | undefined {
    const reference = this.referencesAmong([...this.serial, { first, last }])
    const [a, b = mirrored(a)] = this.serial
    if ('crowd' in how)
      return starvation && judgeCrowd(reference('', last), reference('A, then B', a.last), starvation)
    if ('schedule' in how) {
      const serial = [reference('A, then B', a.last), reference('B, then A', b.last)]
      const alone = [reference('', a.first), reference('', b.first)]
      return judgeRace({ ...this.setting, trial: reference('', last), serial, alone }, this.setting.logs)
    }
    const nothing = { answers: [undefined, undefined], changes: [], steps: [], death: undefined }
    return judgeInterruption(
      reference('', first),
      reference('', last),
      {
        none: reference('not sent', nothing),
        once: reference('sent once', a.first),
        twice: reference('sent twice', a.last),
      },
      this.setting.requests[0],
      this.setting.logs,
    )
  }

  /** Returns the function that makes the outcomes of these courses comparable. */
  protected referencesAmong(courses: readonly Course[]): (label: string, outcome: Outcome) => Reference {
    const timeOf = timeNamesOf(
      courses.flatMap(({ first, last }) => [first, last]),
      this.context.now,
    )
    return (label, outcome) => ({ label, ...normalise(outcome, this.context, timeOf) })
  }

  private read(trial: Trial, outcome: Outcome): Promise<Outcome> {
    this.hasMetRateLimit ||= outcome.answers.some((answer) => answer?.status === 429)
    return this.reads.length === 0 ? Promise.resolve(outcome) : trial.reading(outcome, this.reads)
  }

  private async begin(): Promise<Trial> {
    const { service } = this
    const { base, requests, pace, restarts } = this.setting
    if (restarts) await service.restart(base)
    else if (!this.isFresh) await service.restore(base)
    this.isFresh = false
    const late = Date.now() % 1000
    if (late > LATEST) await sleep(1000 - late)
    return Trial.of(service, base.tables, requests, pace)
  }
}

/** Returns the other serial order of two equal requests. */
function mirrored({ first, last }: Course): Course {
  const swapped = (outcome: Outcome): Outcome => ({ ...outcome, answers: [...outcome.answers].reverse() })
  return { first: swapped(first), last: swapped(last) }
}
