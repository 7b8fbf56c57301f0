import { getEventListeners, getMaxListeners, setMaxListeners } from 'node:events'
import { types } from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { inContext } from '../../machine/effects.js'
import type { Incarnation } from '../incarnation.js'
import { type AnyFunction, later } from '../stand-ins/route.js'
import { SharedMemory } from './shared-memory.js'

type Listener = (value: unknown) => void

/** The common part of message ports and broadcast channels. Messages are copied, and each arrives in a separate event. */
abstract class Receiver extends EventTarget {
  #closed = false
  #onmessage: Listener | null = null
  /** The listeners of `on`, with their forms for `addEventListener`. */
  #plain: { readonly name: string; readonly act: AnyFunction; readonly listener: Listener }[] = []
  readonly #ofMessages = new Set<unknown>()

  get isClosed(): boolean {
    return this.#closed
  }

  get onmessage(): Listener | null {
    return this.#onmessage
  }

  set onmessage(act: Listener | null) {
    if (this.#onmessage !== null) this.removeEventListener('message', this.#onmessage)
    this.#onmessage = act
    if (act !== null) this.addEventListener('message', act)
  }

  override addEventListener(...given: Parameters<EventTarget['addEventListener']>): void {
    super.addEventListener(...given)
    if (given[0] !== 'message' || this.#ofMessages.add(given[1]).size > 1) return
    this.ref()
    this.start()
  }

  override removeEventListener(...given: Parameters<EventTarget['removeEventListener']>): void {
    super.removeEventListener(...given)
    if (given[0] === 'message' && this.#ofMessages.delete(given[1]) && this.#ofMessages.size === 0)
      this.unref()
  }

  start(): void {}

  /** Adds a listener that gets the message itself instead of a `MessageEvent`. */
  on(name: string, act: AnyFunction, once = false): this {
    const listener = (event: unknown): unknown => {
      if (once) this.off(name, act)
      return act.call(this, name === 'message' ? (event as MessageEvent).data : event)
    }
    this.#plain.push({ name, act, listener })
    this.addEventListener(name, listener)
    return this
  }

  once(name: string, act: AnyFunction): this {
    return this.on(name, act, true)
  }

  off(name: string, act: AnyFunction): this {
    const found = this.#plain.findLast((one) => one.name === name && one.act === act)
    if (found !== undefined) this.removeEventListener(name, found.listener)
    this.#plain = this.#plain.filter((one) => one !== found)
    return this
  }

  addListener(name: string, act: AnyFunction): this {
    return this.on(name, act)
  }

  removeListener(name: string, act: AnyFunction): this {
    return this.off(name, act)
  }

  removeAllListeners(only?: string): this {
    for (const { name, act } of this.#plain) if (name === (only ?? name)) this.off(name, act)
    return this
  }

  listenerCount(name: string): number {
    return getEventListeners(this, name).length
  }

  getMaxListeners(): number {
    return getMaxListeners(this)
  }

  setMaxListeners(count: number): void {
    setMaxListeners(count, this)
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }

  protected end(): void {
    this.#closed = true
    this.unref()
  }

  protected hand(data: unknown, ports: readonly Port[] = []): void {
    if (this.#closed) return
    // `MessageEvent` loads a large package, and the listeners of `on` do not see the event.
    const isSeen = this.#ofMessages.size > this.#plain.filter(({ name }) => name === 'message').length
    const event = isSeen
      ? new MessageEvent('message', { data })
      : Object.assign(new Event('message'), { data })
    if (ports.length > 0) Object.defineProperty(event, 'ports', { value: ports })
    this.dispatchEvent(event)
  }
}

/** A copied message, with the ports that move with it. */
interface Parcel {
  readonly message: unknown
  readonly ports: readonly Port[]
}

type Transfer = readonly object[] | { readonly transfer?: readonly object[] }

/** One end of a `MessageChannel`. */
export class Port extends Receiver {
  /** The thread that has this port. Undefined while the port is part of a message. */
  #thread: Incarnation | undefined
  #peer: Port | undefined
  #started = false
  /** Whether one end has been closed. Messages sent before still arrive. */
  #closes = false
  #waiting: Parcel[] = []
  /** Runs a function with the `AsyncLocalStorage` values of this port's thread. */
  #inContext: (act: () => void) => void = (act) => act()

  /** Returns both ends of a new channel. */
  static pair(first: Incarnation, second: Incarnation | undefined): [Port, Port] {
    const a = new Port()
    const b = new Port()
    a.#peer = b
    b.#peer = a
    a.moveTo(first)
    if (second !== undefined) b.moveTo(second)
    return [a, b]
  }

  /** Gives this port to the running thread. */
  moveTo(thread: Incarnation): void {
    this.#thread = thread
    this.#inContext = inContext((act: () => void) => act())
    if (thread !== thread.main) thread.leftovers.add({ disable: () => this.close() })
    if (this.#closes) this.#finish()
  }

  postMessage(message: unknown, given?: Transfer): void {
    const transfer = (Array.isArray(given) ? given : (given as { transfer?: object[] })?.transfer) ?? []
    const thread = this.#thread
    const peer = this.#peer
    if (thread === undefined || thread.effects.over) return
    const ports = (transfer as object[]).filter((one) => one instanceof Port)
    const buffers = (transfer as ArrayBuffer[]).filter((one) => !(one instanceof Port))
    // The copy of a port is an empty object, which marks its places in the message.
    const [copy, marks] = structuredClone([[message], ports] as const, { transfer: buffers })
    const moved = new Map<unknown, Port>(ports.map((port, i) => [marks[i], port.#successor()]))
    complete(copy, moved, SharedMemory.of(thread))
    if (peer === undefined || this.#closes) return
    peer.#waiting.push({ message: copy[0], ports: [...moved.values()] })
    if (peer.#started) peer.#next()
  }

  override start(): void {
    if (this.#started) return
    this.#started = true
    for (let i = 0; i < this.#waiting.length; i++) this.#next()
  }

  override ref(): this {
    if (!this.isClosed) this.#thread?.handles.add(this)
    return this
  }

  override unref(): this {
    this.#thread?.handles.delete(this)
    return this
  }

  hasRef(): boolean {
    return this.#thread?.handles.has(this) === true
  }

  close(callback?: AnyFunction): void {
    if (callback !== undefined) this.once('close', callback)
    for (const one of [this, this.#peer]) {
      if (one === undefined || one.#closes) continue
      one.#closes = true
      one.#finish()
    }
  }

  /** Removes and returns the first waiting message, if there is one. */
  take(): { readonly message: unknown } | undefined {
    const first = this.#unpack()
    return first && { message: first.message }
  }

  /** Delivers all waiting messages, each in a callback of its own, and then calls `act`. */
  drain(act: () => void): void {
    if (!this.#started || this.#waiting.length === 0) return act()
    this.#thread!.loop.continueWith(inContext(() => this.drain(act)))
    this.#deliver()
  }

  #unpack(): Parcel | undefined {
    const first = this.#waiting.shift()
    for (const port of first?.ports ?? []) port.moveTo(this.#thread!)
    return first
  }

  #deliver(): void {
    const first = this.#unpack()
    if (first !== undefined) this.hand(first.message, first.ports)
  }

  #next(): void {
    const thread = this.#thread!
    const { effects } = thread
    // Threads run side by side: the seed decides which of their messages comes first.
    const isLocal = this.#peer === undefined || this.#peer.#thread === thread
    const ms = isLocal ? 0 : effects.attempt(() => effects.env.random('workers').pick([0, 1]), 0)
    const deliver = (): void => this.#inContext(() => this.#deliver())
    if (ms === 0) thread.loop.add('poll', deliver)
    else thread.timers.after(ms, deliver)
  }

  #finish(): void {
    const finish = (): void => {
      this.end()
      this.dispatchEvent(new Event('close'))
    }
    this.#thread?.loop.add('closing', () => this.#inContext(() => this.drain(finish)))
  }

  /** Returns a new port that takes the place of this one in its channel. */
  #successor(): Port {
    const next = new Port()
    next.#peer = this.#peer
    next.#closes = this.#closes
    next.#waiting = this.#waiting.splice(0)
    if (this.#peer !== undefined) this.#peer.#peer = next
    this.#peer = undefined
    this.close()
    return next
  }
}

/** Puts the moved ports into a copied message, and records its shared buffers. */
function complete(copy: object, moved: ReadonlyMap<unknown, Port>, memory: SharedMemory): void {
  const parts = new Set<object>([copy])
  const visit = (value: unknown): unknown => {
    if (isObjectOrArray(value) && !moved.has(value)) parts.add(value)
    return moved.get(value) ?? value
  }
  for (const part of parts) {
    if (types.isSharedArrayBuffer(part)) memory.share(part)
    else if (ArrayBuffer.isView(part)) visit(part.buffer)
    else if (types.isMap(part)) for (const [key, value] of part) part.set(key, visit(value))
    else if (types.isSet(part)) for (const value of part) visit(value)
    else
      for (const [key, value] of Object.entries(part))
        if (isObjectOrArray(value)) Reflect.set(part, key, visit(value))
  }
}

/** The open broadcast channels of each program. */
const broadcasts = new WeakMap<Incarnation, Set<Broadcast>>()

/** A `BroadcastChannel`, which connects the threads of one program. */
export class Broadcast extends Receiver {
  readonly #thread: Incarnation
  readonly #all: Set<Broadcast>
  readonly #receive = inContext((message: unknown) => later(this.#thread, () => this.hand(message)))

  constructor(
    thread: Incarnation,
    readonly name: string,
  ) {
    super()
    this.#thread = thread
    this.#all = (broadcasts.get(thread.main) ?? new Set<Broadcast>()).add(this)
    broadcasts.set(thread.main, this.#all)
  }

  postMessage(message: unknown): void {
    if (this.isClosed) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError')
    for (const other of this.#all) {
      const copy: unknown = structuredClone(message)
      complete([copy], new Map(), SharedMemory.of(this.#thread))
      if (other !== this && other.name === this.name) other.#receive(copy)
    }
  }

  override ref(): this {
    if (!this.isClosed) this.#thread.handles.add(this)
    return this
  }

  override unref(): this {
    this.#thread.handles.delete(this)
    return this
  }

  close(): void {
    this.end()
    this.#all.delete(this)
  }
}
