import * as v from 'valibot'
import { type Course, type Disturbance, Experiment, type Setting } from '../experiment.js'
import { type Difference, judgeRace } from '../judge/judge.js'
import { canonical, compared } from '../judge/normalise.js'
import type { HttpRequest } from '../../requests/index.js'
import { tablesOf } from '../set-up.js'
import { isRequest, isSuccess } from '../trials/http.js'
import type { StatementInFlight } from '../trials/line.js'
import type { Service } from '../trials/service.js'
import { type Outcome, Trial, type Turn } from '../trials/trial.js'
import { SHORT } from '../walk.js'
import { DUE, finishDueWork, MINUTE, skipTo, Stage } from './stage.js'
import type { Threads } from './threads.js'

const count = v.pipe(v.number(), v.integer(), v.minValue(0))

/** The fields of a failure file that say how work in the background is reached, without its requests. */
export const workFields = {
  /** The position of the set-up request that starts the work. If it is that of no request, the racing request starts it. */
  starter: count,
  /** The time after which the work is due, ms. */
  wait: v.pipe(count, v.maxValue(30 * 86_400_000)),
  /** The shape of the statement from which on the work is held. */
  entry: v.string(),
  /** The tables of its queue, which are not compared. A name that ends with a colon stands for all keys that begin with it. */
  queue: v.array(v.string()),
  isStartedByRequest: v.boolean(),
  logsInAgain: v.boolean(),
}

export type WorkPlan = v.InferOutput<v.ObjectSchema<typeof workFields, undefined>> & {
  readonly setUp: readonly HttpRequest[]
}

export const isIn = (queue: readonly string[], table: string): boolean =>
  queue.some((name) => (name.endsWith(':') ? table.startsWith(name) : table === name))

/** The largest number of statements in a turn. A worker may poll for ever. */
const WHOLE = 100
/** A worker is idle when it has sent a statement so often in one turn. */
const IDLE = 3
/** The time for which a request waits for the work that it has started, ms. pg-boss polls every two seconds. */
const PICK_UP = 2500
/** The least time after which work is repeated or retried, ms. */
const RETRY = 2 * MINUTE
const DONE = { status: 200, headers: {}, text: '' }

export const whole = (by: number): Turn => ({ by, statements: WHOLE })

/** Trials in which B is work in the background. A is a request, or the same work in another program. The requests of the setting have links. */
export class WorkExperiment extends Experiment {
  /** Whether the work was held in each trial so far. */
  isReached = true
  /** Whether the request shares a connection with the work, so that it cannot overtake a statement that is held. */
  private sharesConnection = false

  constructor(
    service: Service,
    setting: Setting,
    readonly plan: WorkPlan,
  ) {
    super(service, setting)
  }

  override get refused(): number {
    return isSuccess(this.serial[0].last.answers[0]) ? -1 : 0
  }

  /** Whether the serial orders show that the parties meet: they end differently, or both change one row. */
  get meets(): boolean {
    const [a, b = a] = this.serial
    const normal = this.referencesAmong([a, b])
    const [own, other] = [a, b].map(({ last }) => normal('', last))
    const [ofA, ofB] = [a, b].map(({ first }) => normal('', first).rows)
    return (
      a === b ||
      own.state !== other.state ||
      own.statuses.join() !== other.statuses.join() ||
      ofA.some((one) =>
        ofB.some(
          ({ table, before, text }) =>
            before !== undefined &&
            table === one.table &&
            text !== one.text &&
            canonical(before) === canonical(one.before),
        ),
      )
    )
  }

  override async inOrder(first: number): Promise<Course> {
    const { plan, isSame } = this
    if (first === 1 && plan.isStartedByRequest) return (this.serial[1] = this.serial[0])
    const isEarly = first === 0 && this.sharesConnection
    const course = await this.trial([whole(first)], isEarly)
    if (first === 0 && !isSame && course.first.steps.some(({ cause }) => cause.owner.by === 1)) {
      this.sharesConnection = true
      if (!isEarly) return this.inOrder(0)
      this.isReached = false
    }
    return (this.serial[first] = course)
  }

  override disturb(how: Disturbance): Promise<Course | undefined> {
    return 'schedule' in how ? this.trial(how.schedule, false) : Promise.resolve(undefined)
  }

  override judge(how: Disturbance, { first, last }: Course): Difference | undefined {
    if (!('schedule' in how) || !this.isReached) return undefined
    const { isSame, plan } = this
    const normal = this.referencesAmong([...this.serial, { first, last }])
    const [a, b = a] = this.serial
    const serial = [normal('A, then B', a.last), normal('B, then A', b.last)]
    const alone = [normal('', a.first), normal('', b.first)]
    const trial = normal('', last)
    const references = plan.isStartedByRequest ? serial.slice(0, 1) : serial
    const difference = judgeRace({ ...this.setting, trial, serial: references, alone }, this.setting.logs)
    if (difference === undefined || difference.kind === 'died' || isSame) return difference
    // A job may consist of several transactions, such as one that claims a row. It is correct if it changes nothing more after the request.
    if (how.schedule[0].by === 1 && normal('', first).state === trial.state && difference.kind === 'data')
      return undefined
    if (difference.kind !== 'accepted' || !isSuccess(last.answers[0])) return difference
    // The request has succeeded, but the data is that of its refusal: the work has overwritten its write.
    const { extra, missing } = compared(trial, serial[0])
    const tables = [...new Set([...extra, ...missing].map(({ table }) => table))].sort()
    return tables.length === 0 ? difference : { ...difference, kind: 'data', references: serial, tables }
  }

  /**
   * Runs the turns, and then the rest of each party. `first` is the outcome after the turns.
   *
   * @param isEarly - whether the request is sent before the work is due
   */
  private async trial(turns: readonly Turn[], isEarly: boolean): Promise<Course> {
    const { service, plan, setting, isSame } = this
    const { board } = service
    const stage = await Stage.begin(service, setting.base, plan, setting.requests)
    const { threads } = stage
    const now = Date.now()
    await stage.send(0, plan.starter)
    if (plan.wait === 0) this.hold(threads)
    await stage.send(plan.starter)
    const requests = [...setting.requests]
    this.sent = requests
    const { steps } = board
    const trial = await Trial.of(service, await service.tables(), requests, setting.pace)
    board.steps = steps
    if (!plan.isStartedByRequest && !isEarly) await this.reach(threads)
    if (plan.logsInAgain) await stage.logInAgain(requests[0])
    if (!isSame) await trial.replace(0, (requests[0] = stage.filled(requests[0])))
    board.holds = true
    for (const turn of turns) await this.take(turn, trial, threads)
    const first = await trial.outcome()
    if (isEarly) await this.reach(threads)
    const parties = turns.map(({ by }) => by)
    const order = parties.length === 1 ? [1 - parties[0], parties[0]] : [...parties, parties[0]]
    for (const by of [...order, ...threads.held.slice(1).map((thread) => thread.by)])
      await this.runToEnd(trial, by)
    threads.end()
    await trial.finish()
    // Work that has left out a locked row, or has failed, gets its next turn.
    const retry = Math.max(plan.wait, RETRY)
    await skipTo(service, retry, retry / 2)
    await finishDueWork(service, setting.pace.patience)
    return { first: this.shown(first, parties, now), last: this.shown(await trial.finish(), [0, 1], now) }
  }

  private hold(threads: Threads): void {
    threads.hold(this.plan.entry, this.isSame ? 0 : 1)
  }

  /** Lets the time pass until the work is held. */
  private async reach(threads: Threads): Promise<void> {
    const { service, plan, isSame } = this
    const { held } = threads
    if (plan.wait > 0) {
      this.hold(threads)
      await skipTo(service, plan.wait)
    }
    const isHeld = await service.until(() => held.length > Number(isSame), DUE)
    if (!isHeld || (isSame && held[0].node === held[1].node)) this.isReached = false
    // Other work is due at the same time, and comes first.
    await (plan.wait > 0 ? finishDueWork(service) : service.quiet(SHORT, DUE))
  }

  private async take({ by, statements }: Turn, trial: Trial, threads: Threads): Promise<void> {
    const { service } = this
    if (this.plan.isStartedByRequest && by === 1) {
      threads.inherit(by)
      await service.until(() => service.board.steps.some(({ cause }) => cause.owner.by === by), PICK_UP)
    }
    await (statements < WHOLE ? trial.run(by, statements) : this.runToEnd(trial, by))
    threads.inherit(undefined)
  }

  /** Returns an outcome without the queue. Work that is among these parties counts as a success. */
  private shown(outcome: Outcome, parties: readonly number[], now: number): Outcome {
    const { steps, answers, changes } = outcome
    return {
      ...outcome,
      now,
      steps: steps.slice(0, steps.findLastIndex((step) => !this.isPoll(step)) + 1),
      answers: answers.map((answer, by) =>
        isRequest(this.sent[by]) || !parties.includes(by) ? answer : DONE,
      ),
      changes: changes.filter(({ table }) => !isIn(this.plan.queue, table)),
    }
  }

  private async runToEnd(trial: Trial, by: number): Promise<void> {
    const { executed } = this.service.board
    const from = executed.length
    for (let ran = 0; ran < WHOLE && (await trial.run(by, 1)) > 0; ran++) {
      const last = executed.at(-1)!
      const same = executed.slice(from).filter(({ text }) => text === last.text)
      if (!isRequest(this.setting.requests[by]) && tablesOf([last]).length > 0 && same.length >= IDLE) return
    }
  }

  /** Returns whether a statement of the work concerns only its queue. */
  private isPoll(step: StatementInFlight): boolean {
    const tables = tablesOf([step])
    const isOfWork = !isRequest(this.setting.requests[step.cause.owner.by])
    return (
      isOfWork && !this.isSame && tables.length > 0 && tables.every((table) => isIn(this.plan.queue, table))
    )
  }
}
