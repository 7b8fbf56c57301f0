/** Sends a request as often at once as its pool has connections, and sees whether all of them then wait for a second one. */
import { withoutValues } from '../../../hosting/node/waits/places.js'
import type { Owner } from '../../../hosting/node/waits/owners.js'
import type { HttpAnswer, HttpRequest } from '../../requests/index.js'
import { isRefused } from '../judge/failures.js'
import { FOR_EVER, isSuccess } from '../trials/http.js'
import type { StatementInFlight } from '../trials/line.js'
import type { Service } from '../trials/service.js'
import type { Outcome, Pace } from '../trials/trial.js'
import { changesConnection, holdingIn } from './second-connection.js'

/** The largest pool that the search exhausts. */
export const LARGEST_POOL = 100

/** Requests that hold all connections of a pool, and wait for more. */
export interface Starvation {
  /** The number of requests that had a connection. */
  readonly size: number
  /** The statement that gets no connection, as the request sends it when it is alone. */
  readonly step: StatementInFlight
  /** The time for which nothing has happened, ms. */
  readonly waited: number
}

/** A time in which no request has got on. */
interface Standstill {
  readonly ms: number
  /** The number of statements that had been sent. */
  readonly sent: number
  /** The requests that had no answer, and waited for no server. */
  readonly idle: readonly number[]
}

/**
 * Returns the outcome of two requests of the crowd, if it starves. Otherwise the outcome is empty.
 *
 * @param most - the largest number of requests that are held
 * @param begin - restores the data
 */
export async function crowded(
  service: Service,
  { requests: [request], pace }: { readonly requests: readonly HttpRequest[]; readonly pace: Pace },
  most: number,
  begin: () => Promise<unknown>,
): Promise<{ outcome: Outcome; starvation?: Starvation }> {
  const nothing = { outcome: { answers: [], changes: [], steps: [], death: undefined } }
  const start = Date.now()
  const single = new Crowd(service, await service.prepared(request), pace)
  await single.release(1)
  // A request that is merely slow pauses for less than this time.
  const long = 2 * (Date.now() - start) + pace.patience
  await single.end()
  const alone = single.stepsOf(0)
  const holding = isSuccess(single.answers[0]) ? holdingIn(alone) : undefined
  if (holding === undefined) return nothing
  await begin()
  const crowd = new Crowd(service, await service.prepared(request), pace)
  let size = 0
  while (size < most && (await crowd.hold(holding.statement, long))) size++
  // A request may take a connection long before its first statement there. Then only those in the pool's queue starve each other.
  const standstills = await crowd.release(holding.isTransaction ? 0 : 2 * size, long, size)
  await crowd.end()
  for (const standstill of size > 1 ? standstills : [])
    for (const by of standstill.idle) {
      const awaited = crowd.awaitedBy(by, standstill, alone)
      if (awaited === undefined) continue
      const step = { ...awaited, answer: '' }
      const starvation = { size: crowd.connectionsTo(step.server, size), step, waited: standstill.ms }
      return { outcome: crowd.outcomeOf(by, standstill, step), starvation }
    }
  return nothing
}

class Crowd {
  readonly answers: (HttpAnswer | undefined)[] = []
  private readonly owners: Owner[] = []
  private steps: readonly StatementInFlight[]

  constructor(
    private readonly service: Service,
    private readonly request: HttpRequest,
    private readonly pace: Pace,
  ) {
    service.board.clear()
    this.steps = service.board.steps
  }

  stepsOf(by: number, sent = this.steps.length): StatementInFlight[] {
    return this.steps.slice(0, sent).filter(({ cause }) => cause.owner === this.owners[by])
  }

  /** Sends one more request, and holds this statement of it. Returns false if it does not get there. */
  async hold(statement: number, ms: number): Promise<boolean> {
    const { service } = this
    service.board.holds = true
    const by = this.send()
    const due = (): StatementInFlight | undefined =>
      this.stepsOf(by).find(({ state }) => state === 'waiting' || state === 'answered')
    const isThere = (): boolean => this.stepsOf(by).length > statement
    while (await service.until(() => isThere() || due() !== undefined, ms)) {
      if (isThere()) return true
      const step = due()!
      const isAnswered = step.state === 'answered'
      await service.atLine(step, 'release', () =>
        isAnswered ? step.line.deliver(step) : step.line.send(step),
      )
      if (isAnswered || !step.line.isOpen) step.state = 'delivered'
    }
    return false
  }

  /** Sends more requests, and lets all run to their ends. Returns the times of more than `long` ms in which at least `size` of them stood still. */
  async release(more: number, long = Infinity, size = 0): Promise<Standstill[]> {
    const { service, answers } = this
    for (let n = 0; n < more; n++) this.send()
    if (service.board.holds) await service.until(() => false, this.pace.patience)
    await service.releaseAll()
    const open = (): number[] => [...answers.keys()].filter((by) => answers[by] === undefined)
    const running = (): StatementInFlight[] => this.steps.filter(({ state }) => state === 'running')
    const progress = (): string => [this.steps.length, running().length, open().length].join()
    const standstills: Standstill[] = []
    while (open().length > 0) {
      const since = Date.now()
      const seen = progress()
      const sent = this.steps.length
      const waiting = open()
      const busy = new Set(running().map(({ cause }) => cause.owner.by))
      await service.until(() => progress() !== seen, FOR_EVER)
      const ms = Date.now() - since
      if (ms > long && waiting.length >= size)
        standstills.push({ ms, sent, idle: waiting.filter((by) => !busy.has(by)) })
    }
    return standstills
  }

  /** Waits until the service has finished. Requests that hang keep their connections, so the programs then start again. */
  async end(): Promise<void> {
    const { service } = this
    await service.quiet(this.pace.linger, FOR_EVER / 10)
    for (const owner of this.owners) owner.isOver = true
    this.steps = [...this.steps]
    const hasDied = service.board.deaths.splice(0).length > 0
    if (hasDied || this.answers.some((answer) => answer?.status === 0)) await service.restart()
  }

  /** Returns the statement on a second connection before which a request has stood still, if it has then failed without sending it. */
  awaitedBy(
    by: number,
    { ms, sent }: Standstill,
    alone: readonly StatementInFlight[],
  ): StatementInFlight | undefined {
    const { status } = this.answers[by]!
    const before = this.stepsOf(by, sent)
    const all = this.stepsOf(by)
    const isLike = (a: StatementInFlight, b: StatementInFlight | undefined): boolean =>
      b !== undefined && withoutValues(a.text) === withoutValues(b.text)
    const next = alone.at(before.length)
    if (next === undefined || (status > 0 && status < 500) || all.some(isRefused)) return undefined
    if (!before.every((step, i) => isLike(step, alone[i]))) return undefined
    if (all.slice(before.length).some((step) => isLike(step, next))) return undefined
    // A request without a statement may only wait in the queue of the pool, behind slow ones.
    const isCertain =
      ms > FOR_EVER / 2 && this.owners.every((_, one) => !this.hasGotFurther(one, before.length))
    return changesConnection(alone, before.length) || isCertain ? next : undefined
  }

  /** Returns the number of connections that the requests have used, if that is more than `size`: each has then taken two from the start. */
  connectionsTo(server: string, size: number): number {
    const lines = new Set(this.steps.filter((step) => step.server === server).map(({ line }) => line))
    return this.answers.some(isSuccess) && this.answers.length > size + 1 ? Math.max(size, lines.size) : size
  }

  /** Returns a request that starves as A, and another one as B. */
  outcomeOf(by: number, { sent }: Standstill, awaited: StatementInFlight): Outcome {
    const failed = this.answers.findIndex((answer, one) => one !== by && !isSuccess(answer))
    const shown = [by, failed === -1 ? Number(by === 0) : failed]
    const steps = shown.flatMap((one, i) =>
      this.stepsOf(one, sent).map((step) => ({
        ...step,
        cause: { ...step.cause, owner: { by: i, isOver: true } },
      })),
    )
    delete awaited.sent
    return {
      answers: shown.map((one) => this.answers[one]),
      changes: [],
      steps: [...steps, awaited],
      death: undefined,
    }
  }

  /** Returns whether a request that has failed had sent more than this number of statements. */
  private hasGotFurther(by: number, statements: number): boolean {
    return !isSuccess(this.answers[by]) && this.stepsOf(by).length > statements
  }

  private send(): number {
    const owner = { by: this.owners.length, isOver: false }
    this.owners.push(owner)
    this.answers.push(undefined)
    this.service.send(owner, this.request, this.answers)
    return owner.by
  }
}
