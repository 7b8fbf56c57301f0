import type { NodeId } from '../../engine/kernel/index.js'

/** Translates between the names in the script of a conversation, where the server under test is n1, and the names of its run. */
export class Names {
  /** The server under test. */
  readonly tested: NodeId

  /** @param shift - the number of positions by which each name moves, from 0 to `servers - 1` */
  constructor(
    private readonly servers: number,
    private readonly shift: number,
  ) {
    this.tested = `n${shift + 1}`
  }

  inRun<T>(value: T): T {
    return this.shift === 0 ? value : (this.shifted(value, this.shift) as T)
  }

  inScript<T>(value: T): T {
    return this.shift === 0 ? value : (this.shifted(value, this.servers - this.shift) as T)
  }

  /** Replaces the names in all texts and keys of plain data, also within ids such as `n1-7`. */
  private shifted(value: unknown, by: number): unknown {
    if (typeof value === 'string')
      return value.replace(/\bn([1-9]\d*)\b/g, (name, position: string) =>
        Number(position) > this.servers ? name : `n${((Number(position) - 1 + by) % this.servers) + 1}`,
      )
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.map((one) => this.shifted(one, by))
    if (Object.prototype.toString.call(value) !== '[object Object]') return value
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [this.shifted(key, by), this.shifted(one, by)]),
    )
  }
}

/** Returns the shift for the run with this index. Any three runs in a row test the last server, the first one, and one between them. */
export function shiftOf(servers: number, index: number, seed: number): number {
  if (index % 3 === 1) return 0
  return index % 3 === 0 || servers < 3 ? servers - 1 : 1 + (seed % (servers - 2))
}
