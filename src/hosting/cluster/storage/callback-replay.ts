import type { CallbackProgress } from './write.js'

/** A replayed write may call back this much later than it did originally, ms. A listener never calls back. */
const MAX_EXTRA_WAIT = 100

/** Lets a restart wait for replayed callback-style writes. Writes that overlapped originally overlap again, because one may complete the other. */
export class CallbackReplay {
  private readonly pending = new Set<CallbackProgress>()
  private onProgress: (() => void) | undefined
  private longest = 0

  add(progress: CallbackProgress): void {
    this.pending.add(progress)
    this.longest = Math.max(this.longest, progress.duration ?? 0)
  }

  complete(progress: CallbackProgress): void {
    if (this.pending.delete(progress)) this.onProgress?.()
  }

  /** Waits for the writes that had called back when the write with this sequence number began. Returns undefined if there are none. */
  waitBefore(sequence: number): Promise<void> | undefined {
    const due = [...this.pending].filter(({ endedBefore = Infinity }) => endedBefore <= sequence)
    if (due.length === 0) return undefined
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer)
        this.onProgress = undefined
        for (const progress of due) this.pending.delete(progress)
        resolve()
      }
      const timer = setTimeout(finish, this.longest + MAX_EXTRA_WAIT)
      const finishIfComplete = (): void => (due.some((one) => this.pending.has(one)) ? undefined : finish())
      this.onProgress = finishIfComplete
    })
  }
}
