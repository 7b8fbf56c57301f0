import type { Conduct } from '../../hosting/node/code-observer.js'
import type { DataStatement, DataTables } from '../../hosting/server/index.js'
import { InsideOfWalk } from './inside.js'
import { identifiersIn } from './judge/normalise.js'
import { POLL } from './judge/schedules.js'
import { RateLimits } from './rate-limits.js'
import type { HttpAnswer, HttpRequest, Sending, Session } from '../requests/index.js'
import { changesBetween, sentBetween } from './trials/changes.js'
import { isEdit } from './trials/edits.js'
import { ask, isFetching, isSuccess, noAnswer } from './trials/http.js'
import { type Service, sleep, type Snapshot } from './trials/service.js'
import { type Outcome, type Pace, Trial } from './trials/trial.js'

/** A request of a source, with its answer and its effects. */
export interface Visit extends Sending, Conduct {
  /** Its position in the walk. */
  readonly n: number
  readonly request: HttpRequest
  readonly answer: HttpAnswer
  /** The data before it. */
  readonly base: Snapshot
  readonly outcome: Outcome
  /** Its statements. The last write also names the tables that triggers, cascades and workers have changed. */
  readonly statements: readonly DataStatement[]
  /** The first error that programs have logged, if the status is from 500 on. */
  readonly logged?: string | undefined
  /** The variables without a value that may have caused its error. */
  readonly unset: readonly string[]
  readonly pace: Pace
  /** Whether programs have sent statements or messages long after the answer. */
  readonly hasPollers: boolean
  /** The servers at which it or a worker has committed a transaction. */
  readonly committers: readonly string[]
}

export const writesOf = ({ statements }: Pick<Visit, 'statements'>): string[] => [
  ...new Set(statements.flatMap(({ writes }) => writes)),
]

export const isWriter = ({ request, answer, outcome }: Visit): boolean =>
  isSuccess(answer) && outcome.changes.length > 0 && !isEdit(request)

/** A trial has shown that the service has state which was not restored. */
export class Stale extends Error {
  constructor(readonly status: number | undefined) {
    super('stale')
  }
}

export const UNAUTHORIZED = 401

/** The time without work after which a service without pollers has finished a request, ms. */
export const SHORT = 30

/** Sends requests one after the other, and remembers the data before each. */
export class Walk implements Session {
  readonly visits: Visit[] = []
  readonly notes: string[] = []
  readonly inside: InsideOfWalk
  /** The number of requests so far, with those that were forgotten. */
  count = 0
  /** The position of the visit in which each id and token has appeared; -1 for those from before the walk. */
  private readonly born = new Map<string, number>()
  private base: Snapshot | undefined
  /** Only the first walk has them: a branch follows trials, which deal with rate limits themselves. */
  private limits: RateLimits | undefined
  /** The request in whose place this walk sends its next one, if it branches off another walk. */
  private origin: HttpRequest | undefined

  /**
   * @param refusalOf - is called before each request, and returns the reason if it must not be sent
   * @param folder - the folder with the code of the service
   */
  constructor(
    private readonly service: Service,
    private readonly refusalOf: (request: HttpRequest) => string | undefined = () => undefined,
    folder?: string,
  ) {
    this.inside = new InsideOfWalk(this, service, folder)
    this.limits = new RateLimits(service, (text) => this.note(text))
  }

  get origins(): readonly string[] {
    return this.service.origins
  }

  get issuer(): string | undefined {
    return this.service.issuer
  }

  note(text: string): void {
    this.notes.push(text)
  }

  sent(): Promise<DataTables> {
    return this.service.sent()
  }

  tables(): Promise<DataTables> {
    return this.service.tables()
  }

  /** Returns a test for the ids and tokens that exist before a visit, or that these requests contain. */
  knownBefore(n: number, requests: readonly HttpRequest[]): (identifier: string) => boolean {
    const given = new Set(identifiersIn(requests))
    return (identifier) => (this.born.get(identifier) ?? n) < n || given.has(identifier)
  }

  /** Restores the data before a visit, and returns a walk that goes on from there. */
  async before({ n, base, request }: Visit): Promise<Walk> {
    const walk = new Walk(this.service)
    walk.visits.push(...this.visits.slice(0, n))
    for (const [identifier, born] of this.born) if (born < n) walk.born.set(identifier, born)
    walk.base = base
    walk.limits = undefined
    walk.origin = request
    await this.service.restore(base)
    return walk
  }

  /** Sends a request whose effects are taken to be like those of a visit. This is far cheaper than `send`. */
  async repeat(like: Visit, request: HttpRequest): Promise<HttpAnswer> {
    const { service, visits } = this
    const answer = await ask(await service.prepared(request))
    await service.quiet(SHORT, POLL)
    if (service.board.deaths.splice(0).length > 0) await service.ready()
    this.refuseExpired(request, answer)
    visits.push({ ...like, n: visits.length, request, answer, isUndone: false })
    return answer
  }

  /** Sends a request, and returns its visit. */
  async visit(request: HttpRequest): Promise<Visit> {
    this.refuseExpired(request, await this.send(request))
    return this.visits.at(-1)!
  }

  /** @throws Stale if the credentials that were valid with this data have expired. Later requests may have revoked them */
  private refuseExpired({ headers }: HttpRequest, { status }: HttpAnswer): void {
    const { origin } = this
    this.origin = undefined
    if (status === UNAUTHORIZED && headers === origin?.headers) throw new Stale(status)
  }

  /** Returns the data that the servers have now. */
  async snapshot(): Promise<Snapshot> {
    const { service, base } = this
    const changes = changesBetween(base?.tables ?? {}, await service.tables())
    if (base !== undefined && changes.length === 0) return base
    this.remember(changes, this.visits.length - 1)
    return (this.base = await service.save())
  }

  async send(request: HttpRequest, sending: Sending = {}): Promise<HttpAnswer> {
    const refusal = isEdit(request) ? undefined : this.refusalOf(request)
    if (refusal !== undefined) return noAnswer(refusal)
    const answer = await this.sendOnce(request, sending)
    const again = (): Promise<HttpAnswer> => {
      this.visits.pop()
      return this.sendOnce(request, sending)
    }
    return this.limits?.pass(request, answer, again, () => this.snapshot()) ?? answer
  }

  private async sendOnce(request: HttpRequest, sending: Sending): Promise<HttpAnswer> {
    this.count++
    const { service, visits } = this
    const { board } = service
    const base = await this.snapshot()
    const earlier = await service.sent()
    const trial = await Trial.of(service, base.tables, [request], { patience: SHORT, linger: SHORT })
    const { tables, sent } = service.sender.hooks.length > 0 ? trial.before : { ...base, sent: earlier }
    service.observer.release()
    const findError = service.watchErrors()
    const early = await trial.alone(0)
    const conduct = service.observer.conduct()
    const answer = early.answers[0]!
    const patience = Math.ceil(2 * board.longestGap) + SHORT
    const { traffic } = board
    // Code takes no time, and two tokens from the same second would be equal.
    if (isSuccess(answer) && (!isFetching(request) || early.changes.length > 0)) await sleep(POLL)
    const [late] = board.deaths
    if (late !== undefined) await service.ready()
    const hasPollers = board.traffic > traffic
    const changes = [
      ...changesBetween(tables, await service.tables()),
      ...sentBetween(sent, await service.sent()),
    ]
    const outcome = { ...early, changes, death: early.death ?? late }
    const pace = { patience, linger: hasPollers || changes.length > early.changes.length ? POLL : SHORT }
    const n = visits.length
    const isUndone = undoes(sending, outcome)
    visits.push({
      ...sending,
      isUndone,
      n,
      request,
      answer,
      base,
      outcome,
      statements: widened(outcome),
      ...conduct,
      logged: answer.status >= 500 ? findError() : undefined,
      unset: isSuccess(answer) ? [] : this.inside.unsetFor(conduct),
      pace,
      hasPollers,
      committers: [...board.committers],
    })
    this.remember([changes, request], n)
    if (isUndone) await service.restore(base)
    return answer
  }

  async attempt<T>(act: () => Promise<T | undefined>, replacesLast = false): Promise<T | undefined> {
    const base = await this.snapshot()
    const replaced = replacesLast ? this.visits.splice(-1) : []
    const n = this.visits.length
    for (const last of replaced) await this.service.restore((this.base = last.base))
    const result = await act()
    if (result !== undefined) return result
    this.visits.splice(n, Infinity, ...replaced)
    for (const [identifier, born] of this.born) if (born >= n) this.born.delete(identifier)
    for (const { outcome, request } of replaced) this.remember([outcome.changes, request], n)
    await this.service.restore((this.base = base))
    return undefined
  }

  private remember(values: unknown, n: number): void {
    for (const identifier of identifiersIn(values))
      if (!this.born.has(identifier)) this.born.set(identifier, n)
  }
}

const undoes = ({ isUndone = false, undoesRemoval = false }: Sending, { changes }: Outcome): boolean =>
  isUndone || (undoesRemoval && changes.length > 0 && changes.every(({ change }) => change === 'removed'))

/** Returns the statements of an outcome, after adding the changed tables that none of them names to its last write. */
export function widened({ steps, changes }: Outcome): DataStatement[] {
  const named = new Set(steps.flatMap(({ writes }) => writes))
  const others = [...new Set(changes.map(({ table }) => table))].filter((table) => !named.has(table))
  const last = steps.findLastIndex(({ writes }) => writes.length > 0)
  return steps.map(({ text, reads, writes, commits = false }, i) => ({
    text,
    reads,
    writes: i === last ? [...writes, ...others] : writes,
    commits,
  }))
}
