import { randomInt } from 'node:crypto'
import type { Disk } from '../../engine/kernel/disk.js'
import { type ClientProcess, prepareInput } from '../../engine/kernel/process.js'
import { copyIfHasBytes, seal } from '../../engine/kernel/seal.js'
import { MAX_CLIENTS } from './options.js'
import type { Outcome } from './real-env.js'

const MAX_WAITING = 100_000
/** The file that stores the highest reserved operation number. */
const NUMBERS = 'seedbed/operations'
/** The count of operation numbers that each flush reserves. */
const RESERVED = 1000
/** A guest begins at a random number below this one. A process can still multiply it by 10,000. */
const GUEST_NUMBERS = 2 ** 39

interface Result {
  readonly outcome: Outcome
  readonly output: unknown
}

interface RealOperation {
  readonly input: unknown
  readonly resolve: (result: Result) => void
}

/** The operations of a client, which it carries out one after the other. */
export class Operations {
  private readonly waiting: RealOperation[] = []
  private current: RealOperation | undefined
  private number: number | undefined

  /** @param position - of the client in the option `clients`; -1 for a guest */
  constructor(
    private readonly name: string,
    private readonly disk: Disk,
    private readonly position: number,
  ) {}

  async add(input: unknown): Promise<Result> {
    if (this.waiting.length >= MAX_WAITING)
      return { outcome: 'fail', output: `${MAX_WAITING} operations wait already` }
    return new Promise((resolve) => this.waiting.push({ input: copyIfHasBytes(input), resolve }))
  }

  beginNext(process: ClientProcess): unknown {
    if (this.current !== undefined || this.waiting.length === 0) return undefined
    const id = this.nextId()
    this.current = this.waiting.shift()!
    return process.invoke(prepareInput(process, this.current.input), id)
  }

  /** Returns whether another operation waits. */
  complete(outcome: Outcome, output: unknown): boolean {
    if (this.current === undefined)
      throw new Error(`${this.name} ended an operation while it had none in progress`)
    seal(output)
    this.current.resolve({ outcome, output: copyIfHasBytes(output) })
    this.current = undefined
    return this.waiting.length > 0
  }

  end(): void {
    const output = `${this.name} has stopped`
    this.current?.resolve({ outcome: 'info', output })
    for (const { resolve } of this.waiting.splice(0)) resolve({ outcome: 'fail', output })
  }

  /** Servers recognise a repeated request by the client's name and this number. So it grows as long as the name stays the same. */
  private nextId(): number {
    if (this.position === -1) return (this.number = (this.number ?? randomInt(GUEST_NUMBERS)) + 1)
    this.number ??= this.disk.read<number>(NUMBERS).at(0) ?? 0
    if (this.number % RESERVED === 0) {
      this.disk.replace(NUMBERS, [this.number + RESERVED])
      this.disk.flush()
    }
    return ++this.number * MAX_CLIENTS + this.position
  }
}
