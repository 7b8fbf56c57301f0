import type { Check, Finding, NodeId, NodeView, RunView } from 'seedbed'
import type { HotStuffOptions } from './hotstuff.js'
import { HotStuffLog } from './hotstuff-log.js'
import type { HotStuffMessage } from './hotstuff-messages.js'
import { Deadline, checkOfServers } from './server-log.js'
import { conformance } from '../common/kinds.js'

/** The largest number of times that a timeout grows. */
const MOST_STEPS = 6

class HotStuffTimeouts extends HotStuffLog {
  private readonly deadline = new Deadline()
  /** The number of events that may have ended the view or restarted its timer. */
  private causes = 0
  /** The latest possible view, and the earliest time at which its timer can have been set, ms. */
  private entered = { view: 0, at: 0 }
  /** The views in which the server may be, each with the view of its last commit when it can first have entered it. */
  private possible: { readonly view: number; readonly committed: number }[] = []
  /** The length of the chain when a server last timed out. Until the next commit, that server may need blocks. */
  private alertedAt = -1
  /** The last time at which the server had a reason to act, ms. */
  private busyAt = 0
  private wasBusy = false

  constructor(
    node: NodeView,
    run: RunView,
    private readonly options: HotStuffOptions,
  ) {
    super(node, run, options.leaders ?? [])
  }

  private timeoutAfter(steps: number): number {
    let { timeout = 1_500 } = this.options
    for (let step = 0; step < Math.min(steps, MOST_STEPS); step++) timeout *= 1.2
    return timeout
  }

  protected override take(message: HotStuffMessage, from: NodeId): undefined {
    super.take(message, from)
    if (message.type === 'vote') this.causes++
    if (message.type === 'timeout') this.alertedAt = this.chain.length
  }

  protected override give(message: HotStuffMessage, to: NodeId): Finding {
    super.give(message, to)
    if (message.type !== 'proposal' && message.type !== 'timeout') return undefined
    const now = this.run.now()
    if (!this.wasBusy && now > this.busyAt)
      return `sent a ${message.type}, although nothing waits for a block`
    // The first copy of a timeout stands for all.
    if (message.type === 'proposal' || to !== this.servers.find((id) => id !== this.node.id)) return undefined
    const { view, at } = this.entered
    this.causes++
    this.alertedAt = this.chain.length
    this.entered.at = now
    const least = this.timeoutAfter(view - (this.chain.at(-1)?.view ?? 0) - 3)
    return message.view === view && now - at < least - 1
      ? `gave up view ${view} after ${Math.round(now - at)} of ${Math.round(least)} ms`
      : undefined
  }

  protected override handled(): Finding {
    super.handled()
    const now = this.run.now()
    const { known, held } = this
    if (known.view > this.entered.view) {
      this.entered = { view: known.view, at: now }
      this.possible.push({ view: known.view, committed: this.chain.at(-1)?.view ?? 0 })
    }
    this.possible = this.possible.filter(({ view }) => view >= held.view)
    const longest = this.timeoutAfter(known.view - (this.possible.at(0)?.committed ?? 0) - 3)
    const isBusy =
      this.options.emptyBlocks !== false || this.waiting.size > 0 || this.alertedAt === this.chain.length
    if (isBusy || this.wasBusy) this.busyAt = now
    this.wasBusy = isBusy
    const missed = this.deadline.missed(now)
    const situation = `${known.view} ${held.view} ${this.stored?.voted} ${this.causes} ${isBusy}`
    this.deadline.set(situation, isBusy ? now + longest : Infinity)
    return missed !== undefined
      ? `had not given up its view when its timeout ended at ${missed} ms`
      : undefined
  }

  protected override crashed(): Finding {
    this.deadline.set('down', Infinity)
    this.alertedAt = -1
    return super.crashed()
  }
}

/** Checks that a correct server gives up a view after its growing timeout, and rests while nothing waits. Runs with pauses, slow nodes or drifting clocks are not judged. */
export const viewsKeepTheirTimeouts = (options: HotStuffOptions, byzantine: readonly NodeId[]): Check =>
  conformance(
    checkOfServers(
      'views-keep-their-timeouts',
      byzantine,
      (node, run) => new HotStuffTimeouts(node, run, options),
      {
        ofTimers: true,
      },
    ),
  )
