import { hashString, mix } from '../kernel/hash.js'
import { listDataFields, getMessageLabel } from '../kernel/label.js'
import { EventKind, type Observer } from '../kernel/observer.js'
import type { Micros } from '../kernel/time.js'

/** The number of different situations after which a run records no more. */
const MAX_SITUATIONS = 2_000

/**
 * Collects the situations of a run. A situation is an event that a process has handled, with the kinds of its effects and the words and
 * booleans in its fields afterwards: "a `vote` arrived, it wrote to disk and sent `voted`, and is now `follower`". Numbers do not count, so a
 * protocol has a limited number of situations, and a campaign can tell whether it still reaches new ones.
 */
export class SituationCoverage implements Observer {
  readonly reached = new Set<number>()
  /** The hash of each node's current event so far. */
  private readonly current: number[] = []
  /** The hash of the effect that each node had last. An effect that is repeated counts once. */
  private readonly last: number[] = []
  private readonly fields = new WeakMap<object, readonly string[]>()
  private readonly hashes = new Map<string, number>()

  constructor(private readonly inner: Observer) {}

  record(
    kind: EventKind,
    time: Micros,
    node: number,
    peer: number,
    cause: number,
    hash: number,
    payload: unknown,
  ): number {
    if (node >= 0 && kind !== EventKind.drop && kind !== EventKind.log) {
      const what = mix(kind + 1, this.hashOf(getEventLabel(kind, payload)))
      if (what !== this.last[node]) this.current[node] = mix(this.current[node] ?? 0, what)
      this.last[node] = what
    }
    return this.inner.record(kind, time, node, peer, cause, hash, payload)
  }

  /** Called when a node has handled an event. */
  handled(node: number, process: object): void {
    let situation = this.current[node] ?? 0
    let fields = this.fields.get(process)
    if (fields === undefined) this.fields.set(process, (fields = listDataFields(process)))
    for (const field of fields) {
      const value = (process as Record<string, unknown>)[field]
      if (typeof value === 'boolean') situation = mix(situation, value ? 1 : 2)
      else if (typeof value === 'string') situation = mix(situation, this.hashOf(value))
    }
    this.current[node] = this.last[node] = 0
    // Short numbers keep journals small.
    if (this.reached.size < MAX_SITUATIONS) this.reached.add(situation >>> 8)
  }

  private hashOf(text: string): number {
    let hash = this.hashes.get(text)
    if (hash === undefined) this.hashes.set(text, (hash = hashString(text.slice(0, 32).replace(/\d.*/s, ''))))
    return hash
  }
}

function getEventLabel(kind: EventKind, payload: unknown): string {
  if (kind === EventKind.timeout) return payload as string
  return kind === EventKind.deliver || kind === EventKind.send || kind === EventKind.note
    ? getMessageLabel(payload)
    : ''
}
