/** The least that drives the handlers of a protocol: a heap of events. It has no faults, checks, digest or guard, and copies nothing. */
import { CallTimeoutError, RemoteError, type ScenarioOptions } from 'seedbed'

class Dice {
  private state: number

  constructor(seed: number) {
    this.state = Math.imul(seed + 1, 0x9e3779b1)
  }

  /** Returns a number in [0, 1), with the generator Mulberry32. */
  next(): number {
    let x = (this.state = (this.state + 0x6d2b79f5) | 0)
    x = Math.imul(x ^ (x >>> 15), x | 1)
    x ^= x + Math.imul(x ^ (x >>> 7), x | 61)
    return ((x ^ (x >>> 14)) >>> 0) / 2 ** 32
  }

  between(low: number, high: number): number {
    return low + (high - low) * this.next()
  }

  int(low: number, high: number): number {
    return low + Math.floor((high - low + 1) * this.next())
  }

  chance(probability: number): boolean {
    return this.next() < probability
  }

  pick<T>(items: readonly T[]): T {
    return items[this.int(0, items.length - 1)]
  }
}

class Disk {
  private readonly files = new Map<string, unknown[]>()

  recover(name: string): unknown[] {
    return [...(this.files.get(name) ?? [])]
  }

  replace(name: string, records: readonly unknown[]): void {
    this.files.set(name, [...records])
  }

  flush(): void {}
}

const enum Kind {
  message,
  timer,
  request,
  reply,
  expiry,
  operation,
}

interface Call {
  readonly resolve: (value: unknown) => void
  readonly reject: (error: unknown) => void
  isOpen: boolean
}

interface Event {
  readonly at: number
  readonly n: number
  readonly kind: Kind
  readonly node: Node
  readonly from: string
  readonly body: unknown
  readonly call: Call | null
}

interface Handlers {
  start?(): void
  receive(message: unknown, from: string): void
  timeout(name: string): void
  serve(request: unknown, from: string): Promise<unknown>
  invoke(input: unknown, id: number): void
}

/** The environment of one process. */
class Node {
  readonly timers = new Map<string, Event>()
  readonly disk = new Disk()
  readonly peers: readonly string[]
  process!: Handlers
  operations: readonly { readonly at: number; readonly input: unknown }[] = []
  done = 0

  constructor(
    private readonly world: World,
    readonly id: string,
    role: string,
  ) {
    this.peers = this.nodes(role).filter((other) => other !== id)
  }

  nodes(role: string): readonly string[] {
    return this.world.roles[role]
  }

  now(): number {
    return this.world.now / 1000
  }

  uptime(): number {
    return this.now()
  }

  random(): Dice {
    return this.world.dice
  }

  post(to: string, kind: Kind, body: unknown, call: Call | null): void {
    const { world } = this
    world.add(to === this.id ? 0 : 1 + 9 * world.dice.next(), kind, world.byId.get(to)!, this.id, body, call)
  }

  send(to: string, message: unknown): void {
    this.post(to, Kind.message, message, null)
  }

  setTimer(name: string, ms: number): void {
    this.timers.set(name, this.world.add(ms, Kind.timer, this, '', name, null))
  }

  call(to: string, request: unknown, { timeout }: { readonly timeout: number }): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const call = { resolve, reject, isOpen: true }
      this.post(to, Kind.request, request, call)
      this.world.add(timeout, Kind.expiry, this, to, timeout, call)
    })
  }

  /** Ends an operation of a client, and schedules the next one. */
  ok(): void {
    const next = this.operations.at(this.done++)
    if (next) this.world.add(Math.max(0, next.at - this.now()), Kind.operation, this, '', next.input, null)
  }

  fail(): void {
    this.ok()
  }

  info(): void {
    this.ok()
  }
}

const isBefore = (a: Event, b: Event): boolean => a.at < b.at || (a.at === b.at && a.n < b.n)

/** Lets promises settle. */
const settle = (): void => (process as unknown as { _tickCallback(): void })._tickCallback()

class World {
  now = 0
  readonly byId = new Map<string, Node>()
  private sequence = 0
  private readonly heap: Event[] = []
  private isAsync = false

  constructor(
    readonly dice: Dice,
    readonly roles: Readonly<Record<string, readonly string[]>>,
  ) {}

  add(ms: number, kind: Kind, node: Node, from: string, body: unknown, call: Call | null): Event {
    const event = { at: this.now + Math.round(ms * 1000), n: this.sequence++, kind, node, from, body, call }
    const { heap } = this
    let i = heap.length
    for (let up; i > 0 && heap[(up = (i - 1) >> 1)].at > event.at; i = up) heap[i] = heap[up]
    if (call !== null) this.isAsync = true
    return (heap[i] = event)
  }

  run(until: number): void {
    while (this.heap.length > 0 && this.heap[0].at <= until) {
      const event = this.pop()
      this.now = event.at
      if (event.kind === Kind.expiry && !event.call!.isOpen) continue
      this.handle(event)
      if (this.isAsync) settle()
    }
  }

  private handle(event: Event): void {
    const { node, from, body, call } = event
    switch (event.kind) {
      case Kind.message:
        return node.process.receive(body, from)
      case Kind.timer:
        return node.timers.get(body as string) === event ? node.process.timeout(body as string) : undefined
      case Kind.request:
        return this.serve(event)
      case Kind.reply:
        call!.isOpen = false
        return (body instanceof RemoteError ? call!.reject : call!.resolve)(body)
      case Kind.expiry:
        return call!.reject(new CallTimeoutError(from, body as number))
      case Kind.operation:
        return node.process.invoke(body, node.done)
    }
  }

  private serve({ node, from, body, call }: Event): void {
    node.process.serve(body, from).then(
      (value: unknown) => node.post(from, Kind.reply, value, call),
      (error: Error) => node.post(from, Kind.reply, new RemoteError(node.id, error.message), call),
    )
  }

  private pop(): Event {
    const { heap } = this
    const first = heap[0]
    const last = heap.pop()!
    if (first === last) return first
    let i = 0
    for (let child; (child = 2 * i + 1) < heap.length; i = child) {
      if (child + 1 < heap.length && isBefore(heap[child + 1], heap[child])) child++
      if (!isBefore(heap[child], last)) break
      heap[i] = heap[child]
    }
    heap[i] = last
    return first
  }
}

export type Parts = Pick<ScenarioOptions, 'servers' | 'clients' | 'duration'>

/** Runs the servers and clients of a scenario without faults. */
export function runBare({ servers, clients, duration }: Parts, seed: number): Promise<void> {
  const names = (count: number, letter: string): string[] =>
    Array.from({ length: count }, (_, i) => `${letter}${i + 1}`)
  const world = new World(new Dice(seed), {
    server: names(servers.count, 'n'),
    client: names(clients?.count ?? 0, 'c'),
  })
  for (const [role, ids] of Object.entries(world.roles))
    for (const id of ids) world.byId.set(id, new Node(world, id, role))
  const start = (node: Node, make: unknown): void => {
    const create = make as (env: Node) => Handlers
    node.process = /^class/.test(String(make))
      ? (Reflect.construct(create, [node]) as Handlers)
      : create(node)
    node.process.start?.()
  }
  // Promises can be settled by hand only outside of a promise's callback.
  return new Promise((resolve) =>
    setImmediate(() => {
      for (const id of world.roles.server) start(world.byId.get(id)!, servers.process)
      for (const client of world.roles.client) {
        const node = world.byId.get(client)!
        start(node, clients!.process)
        node.operations = clients!.workload.draw({ client, random: world.dice as never, duration })
        node.ok()
      }
      settle()
      world.run(duration * 1000)
      resolve()
    }),
  )
}
