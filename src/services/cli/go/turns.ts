import Heap from 'mnemonist/heap.js'

interface Waiting {
  readonly rank: readonly [number, number]
  readonly begin: () => void
}

/** Lets a limited number of jobs run at a time, those with the lowest rank first. */
export class Turns {
  private readonly waiting = new Heap<Waiting>(({ rank: a }, { rank: b }) => a[0] - b[0] || a[1] - b[1])

  constructor(private free: number) {}

  async take<T>(rank: Waiting['rank'], job: () => Promise<T>): Promise<T> {
    await new Promise<void>((begin) => {
      this.waiting.push({ rank, begin })
      this.giveSoon()
    })
    try {
      return await job()
    } finally {
      this.free++
      this.giveSoon()
    }
  }

  /** Waits a moment, so that the successor of a job can take part. */
  private giveSoon(): void {
    setImmediate(() => {
      for (; this.free > 0 && this.waiting.size > 0; this.free--) this.waiting.pop()!.begin()
    })
  }
}
