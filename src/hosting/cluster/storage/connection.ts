import { MAX_LATENCY, StepQueue, type StorageTiming } from '../../machine/storage-timing.js'
import type { Threads } from '../../machine/threads.js'

/** Simulates the latency between a member and one store. Writes become durable in order. A read waits for earlier writes, because it may have seen them. */
export class StoreConnection {
  private readonly commits: StepQueue
  private readonly results: StepQueue | undefined
  /** Callbacks that deliver the results of store calls once the latest write is durable; undefined if no write is in flight. */
  private waiting: (() => void)[] | undefined
  private readonly pendingCommits = new Set<() => void>()

  /** @param isOrdered - whether store calls complete in the order in which they were made, as on a single database connection */
  constructor(
    private readonly timing: StorageTiming,
    private readonly threads: Threads,
    isOrdered: boolean,
  ) {
    this.commits = new StepQueue(timing)
    this.results = isOrdered ? new StepQueue(timing) : undefined
  }

  /**
   * Simulates the latency of one store call, and then calls `complete` to deliver its result.
   *
   * @param commit - makes a write durable
   */
  send(call: string, commit: (() => void) | undefined, complete: () => void, ending = 'completes'): void {
    const { timing } = this
    const respond = (): void =>
      (this.results ?? new StepQueue(timing)).add(timing.draw('result'), `${call} ${ending}`, complete)
    if (commit === undefined) return this.waiting === undefined ? respond() : void this.waiting.push(respond)
    this.write(call, commit, [respond])
  }

  /** Makes the writes in flight durable now. Their results arrive at the usual time. */
  commitEarly(): void {
    for (const commit of this.pendingCommits) commit()
    this.pendingCommits.clear()
  }

  /** Simulates the time until a write is durable. A stalled write occupies a thread. */
  write(call: string, commit: () => void, waiting: (() => void)[] = []): void {
    this.waiting = waiting
    this.pendingCommits.add(commit)
    const takes = this.timing.draw('write')
    const release = takes > MAX_LATENCY && this.threads.waitsForDisk ? this.threads.hold() : undefined
    this.commits.add(takes, `${call} reaches the disk`, () => {
      release?.()
      if (this.waiting === waiting) this.waiting = undefined
      this.pendingCommits.delete(commit)
      commit()
      for (const next of waiting) next()
    })
  }
}
