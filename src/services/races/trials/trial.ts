import type { DataTables } from '../../../hosting/server/index.js'
import type { HttpAnswer, HttpRequest } from '../../requests/index.js'
import { type Change, changesBetween, sentBetween } from './changes.js'
import { ask, FOR_EVER, isRequest, isSuccess, NEVER_ANSWERED } from './http.js'
import type { StatementInFlight } from './line.js'
import type { Owner } from '../../../hosting/node/waits/owners.js'
import { type Service, sleep } from './service.js'
import type { Death } from './switchboard.js'

/** A part of a schedule: a request executes this number of statements. The answer to the last one is held until its next turn. */
export interface Turn {
  readonly by: number
  readonly statements: number
  /** The time for which all requests wait after this turn, so that pollers act meanwhile, ms. */
  readonly pause?: number | undefined
}

/** The statement of a request, from 0, at which its connection is reset. */
export interface Interruption {
  readonly statement: number
  readonly when: 'before' | 'after'
}

/** The times of a trial, ms. */
export interface Pace {
  /** A request that does nothing for this time waits for the other one. */
  readonly patience: number
  /** The service has finished when it does nothing for this time. */
  readonly linger: number
}

/** Everything that a trial has done so far. */
export interface Outcome {
  /** The answer to each request; undefined if it was not sent. */
  readonly answers: readonly (HttpAnswer | undefined)[]
  readonly changes: readonly Change[]
  readonly steps: readonly StatementInFlight[]
  readonly death: Death | undefined
  /** The answers to requests that were sent afterwards. */
  readonly reads?: readonly HttpAnswer[]
  /** The time with which its times are compared, if the trials are far apart, ms since 1970. */
  readonly now?: number
  /** The times of its start and its end, and the data at these times. */
  readonly times?: readonly number[]
  readonly tables?: readonly DataTables[]
}

/** The time in which all parts of an answer arrive, ms. */
const ARRIVAL = 0.5
/** The longest time to wait for a service that keeps working after its answer, ms. */
const BUSY = 3000

/** Sends requests in one way, and reports their changes. */
export class Trial {
  private readonly answers: (HttpAnswer | undefined)[]
  private readonly owners: Owner[] = []
  private readonly began = Date.now()
  private death: Death | undefined

  private constructor(
    private readonly service: Service,
    private readonly requests: HttpRequest[],
    private readonly pace: Pace,
    readonly before: { readonly tables: DataTables; readonly sent: DataTables },
  ) {
    this.answers = requests.map(() => undefined)
    service.board.clear()
  }

  /** @param tables - the data that the servers have now */
  static async of(
    service: Service,
    tables: DataTables,
    requests: readonly HttpRequest[],
    pace: Pace,
  ): Promise<Trial> {
    const { sender } = service
    const prepared: HttpRequest[] = []
    for (const request of requests)
      prepared.push(isRequest(request) ? await service.prepared(request) : request)
    // The rows and mails of a login in a hook are no effect of the requests.
    const before = {
      tables: sender.hooks.length > 0 ? await service.tables() : tables,
      sent: await service.sent(),
    }
    return new Trial(service, prepared, pace, before)
  }

  /** Replaces a request that was not sent yet. */
  async replace(by: number, request: HttpRequest): Promise<void> {
    this.requests[by] = await this.service.prepared(request)
  }

  /** Sends a request while no other is in progress. */
  alone(by: number): Promise<Outcome> {
    this.send(by)
    return this.finish()
  }

  /** Lets the requests execute their statements in this order, and then one request after the other. */
  async together(schedule: readonly Turn[]): Promise<Outcome> {
    this.service.board.holds = true
    for (const { by, statements, pause } of schedule) {
      await this.run(by, statements)
      if (pause !== undefined) await sleep(pause)
    }
    // The request whose last turn is longer ago continues first.
    const lastTurn = (party: number): number => schedule.findLastIndex(({ by }) => by === party)
    const order = [...this.requests.keys()].sort((a, b) => lastTurn(a) - lastTurn(b))
    const end = Date.now() + FOR_EVER
    for (let ran = 1; ran > 0 && Date.now() < end;) {
      ran = 0
      for (const by of order) ran += await this.run(by, 100)
    }
    return this.finish()
  }

  /** Sends the first request, and resets a connection of it. Returns undefined if the request has no such statement. */
  async interrupted({ statement, when }: Interruption): Promise<Outcome | undefined> {
    const { service } = this
    service.board.holds = true
    const count = statement + (when === 'after' ? 1 : 0)
    const ran = await this.run(0, count)
    const step = when === 'after' ? service.board.executed.at(-1) : await this.next(0)
    const isReached = ran === count && step !== undefined
    if (isReached) {
      step.reset = when
      if (when === 'before') service.board.executed.push(step)
      await service.atLine(step, 'reset a connection', () => step.line.cut())
    }
    const outcome = await this.finish()
    return isReached ? outcome : undefined
  }

  /** Sends the request again unless it has succeeded, as a client would. */
  retried(first: Outcome): Promise<Outcome> {
    return isSuccess(first.answers[0]) ? Promise.resolve(first) : this.alone(1)
  }

  /** Returns the outcome with the answers to these requests. */
  async reading(outcome: Outcome, requests: readonly HttpRequest[]): Promise<Outcome> {
    const reads: HttpAnswer[] = []
    for (const request of requests) {
      reads.push(await ask(await this.service.prepared(request)))
      if (this.service.board.deaths.splice(0).length > 0) await this.service.ready()
    }
    return { ...outcome, reads }
  }

  private send(by: number): void {
    if (!isRequest(this.requests[by]) || this.owners.some((owner) => owner.by === by)) return
    const owner = { by, isOver: false }
    this.owners.push(owner)
    this.service.send(owner, this.requests[by], this.answers)
  }

  private stepOf(by: number, state: StatementInFlight['state']): StatementInFlight | undefined {
    return this.service.board.steps.find(
      (step) => step.cause.owner.by === by && step.state === state && step.line.isOpen,
    )
  }

  /** Lets a request execute statements. Returns their number, which is lower if it ends or waits. */
  async run(by: number, statements: number): Promise<number> {
    const { service } = this
    this.send(by)
    for (let ran = 0; ran < statements; ran++) {
      const step = await this.next(by)
      if (step === undefined) return ran
      await service.atLine(step, 'release a statement', () => step.line.send(step))
      // A statement without an answer waits for a lock.
      if (await service.until(() => step.state !== 'running', this.pace.patience)) await sleep(ARRIVAL)
    }
    return statements
  }

  /** Delivers the answers of a request, until it sends its next statement. */
  private async next(by: number): Promise<StatementInFlight | undefined> {
    const { service } = this
    const due = (): StatementInFlight | undefined => this.stepOf(by, 'answered') ?? this.stepOf(by, 'waiting')
    while (await service.until(() => due() !== undefined, this.pace.patience)) {
      const step = due()
      if (step?.state !== 'answered') return step
      await service.atLine(step, 'release an answer', () => step.line.deliver(step))
      step.state = 'delivered'
    }
    return undefined
  }

  /** Stops holding statements, and waits until the service has finished. */
  async finish(): Promise<Outcome> {
    const { service, owners, answers } = this
    const { board } = service
    await service.releaseAll()
    await service.until(() => owners.every(({ by }) => answers[by] !== undefined), 2 * FOR_EVER)
    await service.quiet(this.pace.linger, BUSY)
    const isStuck = owners.some(({ by, isOver }) => !isOver && answers[by]?.text === NEVER_ANSWERED)
    for (const owner of owners) owner.isOver = true
    const [death] = board.deaths
    this.death ??= death
    // A request that hangs may keep its locks for ever.
    if (isStuck) await service.restart()
    else if (death !== undefined) await service.ready()
    board.deaths = []
    return this.outcome()
  }

  /** Returns what has happened so far. */
  async outcome(): Promise<Outcome> {
    const { service, answers, before } = this
    const tables = [before.tables, await service.tables()] as const
    const changes = [...changesBetween(...tables), ...sentBetween(before.sent, await service.sent())]
    return {
      answers: [...answers],
      changes,
      steps: [...service.board.executed],
      death: this.death,
      tables,
      times: [this.began, Date.now()],
    }
  }
}
