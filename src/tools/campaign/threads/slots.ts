/** Gives each piece of work a free slot, such as a thread, in the order of the requests. */
export class SlotPool<T extends object> {
  private readonly waiting: ((slot: T) => void)[] = []

  constructor(private readonly free: T[]) {}

  add(slot: T): void {
    const next = this.waiting.shift()
    if (next === undefined) this.free.push(slot)
    else next(slot)
  }

  async use<R>(work: (slot: T) => Promise<R>): Promise<R> {
    const slot = this.free.shift() ?? (await new Promise<T>((resolve) => this.waiting.push(resolve)))
    try {
      return await work(slot)
    } finally {
      this.add(slot)
    }
  }
}
