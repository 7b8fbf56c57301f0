import { type Answered, effectsOf, filled, linksOf } from '../links.js'
import { POLL } from '../judge/schedules.js'
import type { HttpRequest } from '../../requests/index.js'
import { changesBetween, sentBetween } from '../trials/changes.js'
import { applyEdit, isEdit } from '../trials/edits.js'
import { isSuccess } from '../trials/http.js'
import { type Service, sleep, type Snapshot } from '../trials/service.js'
import { SHORT } from '../walk.js'
import { Threads } from './threads.js'

export const MINUTE = 60_000
const HOUR = 60 * MINUTE
/** The machines resume so long before a round time, because cron libraries leave out a run for which they are late, ms. */
const LEAD = 300
/** The longest time to wait for work that is due, ms. */
export const DUE = 6000

/** Lets time pass until shortly before the next multiple of `unit`, and at least for `least`. */
export function skipTo(service: Service, unit: number, least = 0): Promise<void> {
  const now = Date.now()
  return service.skip(Math.ceil((now + least + 2 * LEAD) / unit) * unit - LEAD - now)
}

/**
 * Waits until the work that is due after `skipTo` has finished.
 *
 * @param patience - the longest pause within this work, ms
 */
export async function finishDueWork(service: Service, patience = SHORT): Promise<void> {
  await sleep(LEAD + POLL)
  await service.quiet(patience, DUE)
}

/**
 * The requests that lead to work in the background. A snapshot has neither the timers of programs nor fresh tokens, so each trial sends these requests
 * again.
 */
export class Stage {
  private readonly answers: Answered[] = []

  private constructor(
    private readonly service: Service,
    private readonly setUp: readonly HttpRequest[],
    readonly threads: Threads,
    /** The texts of all requests that may have links. */
    private readonly texts: string,
  ) {}

  /**
   * Restores the data of the start, at a round time. Timers of earlier trials fire before that.
   *
   * @param wait - the time after which the work is due, ms
   */
  static async begin(
    service: Service,
    base: Snapshot,
    { setUp, wait }: { readonly setUp: readonly HttpRequest[]; readonly wait: number },
    later: readonly HttpRequest[],
  ): Promise<Stage> {
    await skipTo(service, Math.max(wait, HOUR), wait)
    await finishDueWork(service)
    if (service.board.deaths.length > 0) await service.ready()
    service.board.clear()
    await service.restore(base)
    return new Stage(service, setUp, new Threads(service), JSON.stringify([setUp, later]))
  }

  /** Sends the requests from a position on, and up to another one. */
  async send(from: number, to = this.setUp.length): Promise<void> {
    const { service, threads } = this
    for (let n = from; n < to; n++) {
      const request = this.filled(this.setUp[n])
      const hasEffects = this.texts.includes(`{{seedbed:${n}:effect:`)
      const before = hasEffects && { tables: await service.tables(), sent: await service.sent() }
      const answer = await (isEdit(request) ? applyEdit(service, request) : threads.ask(request))
      await (threads.held.length > 0 || n === this.setUp.length - 1
        ? service.quiet(SHORT, POLL)
        : sleep(POLL))
      const changes = before && [
        ...changesBetween(before.tables, await service.tables()),
        ...sentBetween(before.sent, await service.sent()),
      ]
      this.answers[n] = { ...answer, effects: changes && effectsOf({ changes }) }
    }
  }

  /** Repeats the requests that have supplied the credentials of a request, because these may have expired. */
  async logInAgain(request: HttpRequest): Promise<void> {
    for (const n of new Set(linksOf({ ...request, url: '', body: '' }))) {
      const answer = await this.threads.ask(this.filled(this.setUp[n]))
      if (isSuccess(answer)) this.answers[n] = answer
    }
  }

  filled(request: HttpRequest): HttpRequest {
    return filled(request, this.answers)
  }
}
