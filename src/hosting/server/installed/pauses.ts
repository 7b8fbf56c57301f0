import type { HostEnv } from '../../../engine/kernel/index.js'

/** The name of the belonging that switches off the pauses of a node. */
export const WITHOUT_PAUSES = 'seedbed/without-pauses'

/** The longest pause, ms. */
const LONGEST_MS = 60

/**
 * Delays requests, so that other clients can act between what a client reads and what it writes. The seed decides how often and how long. A pause depends only on
 * the text of its request and on how often that text has occurred, so it stays the same when shrinking removes other operations.
 * @public
 */
export class Pauses {
  private readonly share: number
  private readonly longest: number
  private readonly counts = new Map<string, number>()

  /** @param name - the name of the random streams, such as `postgres` */
  constructor(
    private readonly env: HostEnv,
    private readonly name: string,
  ) {
    const random = env.random(`${name} pauses`)
    const share = [0, 0.2, 0.5, 0.9][Math.floor(random.next() * 4)]
    // `seedbed races` chooses the order of requests itself.
    this.share = env.belongingsOf(env.id).has(WITHOUT_PAUSES) ? 0 : share
    this.longest = LONGEST_MS * random.next()
  }

  /**
   * Returns for how long to delay a request, ms of virtual time.
   *
   * @param weight - multiplies the chance of a pause. A pause before a read finds less than one before a write
   */
  before(request: string, weight = 1): number {
    if (this.share === 0) return 0
    const count = (this.counts.get(request) ?? 0) + 1
    this.counts.set(request, count)
    const random = this.env.random(`${this.name} pause ${count} ${request}`)
    return random.next() < this.share * weight ? this.longest * random.next() : 0
  }
}
