/** Gets a request past a rate limit, which a search meets far sooner than a person. */
import type { HttpAnswer, HttpRequest } from '../requests/index.js'
import { type Service, sleep, type Snapshot } from './trials/service.js'

export const TOO_MANY_REQUESTS = 429

/** The usual windows of rate limits, ms. */
const WINDOWS = [1000, 10_000, 60_000]
/** The longest wait in all, ms: tokens often last 15 minutes, and the trials still need them. Then the largest number of restarts. */
const MOST = { waited: 300_000, restarts: 24 }

export class RateLimits {
  private waited = 0
  private restarts = 0
  /** The routes for which nothing has helped. */
  private readonly hopeless = new Set<string>()

  constructor(
    private readonly service: Service,
    private readonly note: (text: string) => void,
  ) {}

  /**
   * Sends a request again while it is refused with status 429: after a wait, and then after a restart, which clears a counter in memory.
   *
   * @param again - sends the request in place of the refused one
   * @param data - returns the data that the servers have now
   */
  async pass(
    { route }: HttpRequest,
    first: HttpAnswer,
    again: () => Promise<HttpAnswer>,
    data: () => Promise<Snapshot>,
  ): Promise<HttpAnswer> {
    if (first.status !== TOO_MANY_REQUESTS || this.hopeless.has(route)) return first
    if (this.waited + this.restarts === 0)
      this.note(`a rate limit at ${route} slows the search: raise it in \`env\``)
    const stated = 1000 * Number(first.headers['retry-after'])
    let answer = first
    for (const ms of stated > 0 ? [stated] : WINDOWS) {
      if (this.waited + ms > MOST.waited) break
      this.waited += ms
      await sleep(ms)
      answer = await again()
      if (answer.status !== TOO_MANY_REQUESTS) return answer
    }
    if (this.restarts++ < MOST.restarts) {
      await this.service.restart(await data())
      answer = await again()
    }
    if (answer.status === TOO_MANY_REQUESTS) this.hopeless.add(route)
    return answer
  }
}
