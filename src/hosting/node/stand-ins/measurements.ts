import perfHooks, { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'
import { current, type Incarnation } from '../incarnation.js'
import { later, refuse, replace, route, routeProperties } from './route.js'

// Deno lacks these named exports. Importing them would fail before seedbed can say that it needs Node.
const { PerformanceMark, PerformanceMeasure } = perfHooks

type Given<K extends 'mark' | 'measure'> = Parameters<Timeline[K]>

/** Replaces the functions of `node:perf_hooks`. Measurements use the program's clock. Code takes no time, and the event loop is never delayed. */
export function routeMeasurements(): void {
  const idle = {
    eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
    timerify: (_life: Incarnation, timed: unknown) => timed,
  }
  const timeline = Object.getPrototypeOf(performance) as object
  route(timeline, {
    ...idle,
    mark: (incarnation, ...given: Given<'mark'>) => Timeline.of(incarnation).mark(...given),
    measure: (incarnation, ...given: Given<'measure'>) => Timeline.of(incarnation).measure(...given),
    getEntries: (incarnation) => Timeline.of(incarnation).getEntries(),
    getEntriesByName: (incarnation, name: string, type?: string) =>
      Timeline.of(incarnation).getEntriesByName(name, type),
    getEntriesByType: (incarnation, type: string) => Timeline.of(incarnation).getEntriesByType(type),
    clearMarks: (incarnation, name?: string) => Timeline.of(incarnation).clear('mark', name),
    clearMeasures: (incarnation, name?: string) => Timeline.of(incarnation).clear('measure', name),
    toJSON: (incarnation) => ({
      nodeTiming: nodeTiming(incarnation),
      timeOrigin: timeOrigin(incarnation),
      eventLoopUtilization: idle.eventLoopUtilization(),
    }),
  })
  routeProperties(timeline, { timeOrigin, nodeTiming })
  routeEvents()
  route(Object.getPrototypeOf(perfHooks.createHistogram()) as object, {
    recordDelta: refuse(
      'recordDelta of a histogram',
      'it reads a real clock, record() takes what performance.now() tells',
    ),
  })
  const classes = {
    PerformanceMark: markOf,
    PerformanceObserver: (incarnation: Incarnation, callback: ConstructorParameters<typeof Observer>[1]) =>
      new Observer(incarnation, callback),
  }
  route(globalThis, classes)
  route(perfHooks, {
    ...idle,
    ...classes,
    monitorEventLoopDelay() {
      let isEnabled = false
      const turn = (next: boolean): boolean => {
        const changes = next !== isEnabled
        isEnabled = next
        return changes
      }
      // The mean of an empty histogram is NaN, which @fastify/under-pressure takes for a blocked event loop.
      const histogram = Object.defineProperty(perfHooks.createHistogram(), 'mean', { value: 0 })
      return Object.assign(histogram, {
        enable: () => turn(true),
        disable: () => turn(false),
        [Symbol.dispose]: () => void turn(false),
      })
    },
  })
}

/** Gives each event the time at which the program has created it. An event of Node itself gets the time at which the program first asks. */
function routeEvents(): void {
  const times = new WeakMap<object, number>()
  function timeStamp(this: object, { effects }: Incarnation): number {
    if (!times.has(this)) times.set(this, effects.readUptime())
    return times.get(this)!
  }
  routeProperties(Event.prototype, { timeStamp })
  for (const Kind of [Event, CustomEvent]) {
    const value = new Proxy(Kind, {
      construct(target, given, asked) {
        const event = Reflect.construct(target, given, asked) as object
        const incarnation = current()
        if (incarnation !== null) timeStamp.call(event, incarnation)
        return event
      },
    })
    replace(globalThis, Kind.name, { value, writable: true })
    replace(Kind.prototype, 'constructor', { value, writable: true })
  }
}

const timeOrigin = ({ effects }: Incarnation): number => effects.now() - effects.readUptime()

const nodeTiming = ({ effects }: Incarnation): object => ({
  name: 'node',
  entryType: 'node',
  startTime: 0,
  duration: effects.readUptime(),
  nodeStart: 0,
  v8Start: 0,
  environment: 0,
  bootstrapComplete: 0,
  loopStart: 0,
  loopExit: -1,
  idleTime: 0,
})

/** The original class, which throws the errors for invalid arguments. */
const RealObserver = PerformanceObserver

/** The types do not declare the constructor. */
const Mark = PerformanceMark as unknown as new (...given: MarkArguments) => PerformanceEntry

type MarkArguments = [name?: string, options?: { readonly startTime?: number; readonly detail?: unknown }]

function markOf({ effects }: Incarnation, ...given: MarkArguments): PerformanceEntry {
  const [name, options] = given
  // Node's own function throws the error.
  if (given.length === 0) return new Mark()
  return new Mark(name, { ...options, startTime: options?.startTime ?? effects.readUptime() })
}

type Callback = (list: EntryList, observer: Observer) => void
/** The name of a mark, or a time. */
type MarkOrTime = string | number | undefined

interface Span {
  readonly start?: MarkOrTime
  readonly end?: MarkOrTime
  readonly duration?: number
  readonly detail?: unknown
}

/** The list of entries that an observer receives. */
class EntryList {
  constructor(protected entries: PerformanceEntry[]) {}

  getEntries(): PerformanceEntry[] {
    return [...this.entries]
  }

  getEntriesByName(name: string, type?: string): PerformanceEntry[] {
    return this.entries.filter(
      (entry) => entry.name === name && entry.entryType === (type ?? entry.entryType),
    )
  }

  getEntriesByType(type: string): PerformanceEntry[] {
    return this.entries.filter(({ entryType }) => entryType === type)
  }
}

/** The performance entries of one incarnation of a program. */
class Timeline extends EntryList {
  private static readonly all = new WeakMap<Incarnation, Timeline>()
  readonly observers = new Set<Observer>()

  static of(incarnation: Incarnation): Timeline {
    let timeline = this.all.get(incarnation)
    if (timeline === undefined) this.all.set(incarnation, (timeline = new Timeline(incarnation)))
    return timeline
  }

  private constructor(private readonly incarnation: Incarnation) {
    super([])
  }

  mark(...given: MarkArguments): PerformanceEntry {
    return this.add(markOf(this.incarnation, ...given))
  }

  measure(name: string, from?: MarkOrTime | Span, to?: MarkOrTime): PerformanceEntry {
    const { start, end, duration, detail = null } = typeof from === 'object' ? from : { start: from, end: to }
    const begun = start !== undefined && end === undefined && duration !== undefined
    const until = begun ? this.at(start) + duration : this.at(end ?? this.incarnation.effects.readUptime())
    const startTime = start === undefined && duration !== undefined ? until - duration : this.at(start ?? 0)
    const values = { name, entryType: 'measure', startTime, duration: until - startTime, detail }
    const own = Object.getOwnPropertyDescriptors({ ...values, toJSON: () => values })
    // The constructor of this class is not accessible.
    return this.add(Object.create(PerformanceMeasure.prototype, own) as PerformanceEntry)
  }

  clear(type: string, name?: string): void {
    this.entries = this.entries.filter(
      (entry) => entry.entryType !== type || entry.name !== (name ?? entry.name),
    )
  }

  private at(moment: string | number): number {
    if (typeof moment === 'number') return moment
    const mark = this.getEntriesByName(moment, 'mark').at(-1)
    if (mark !== undefined) return mark.startTime
    throw new DOMException(`The "${moment}" performance mark has not been set`, 'SyntaxError')
  }

  private add(entry: PerformanceEntry): PerformanceEntry {
    // Entries with the same start time keep the order in which they were created.
    const after = this.entries.findIndex(({ startTime }) => startTime > entry.startTime)
    this.entries.splice(after < 0 ? this.entries.length : after, 0, entry)
    for (const observer of this.observers) observer.add(entry)
    return entry
  }
}

/** Replaces `PerformanceObserver`. It reports only marks and measures, because nothing else takes time in a simulation. */
class Observer {
  static readonly supportedEntryTypes = ['mark', 'measure']
  #types: readonly (string | undefined)[] = []
  #records: PerformanceEntry[] = []
  readonly #incarnation: Incarnation
  readonly #callback: Callback

  constructor(incarnation: Incarnation, callback: Callback) {
    if (typeof callback !== 'function') new RealObserver(callback)
    this.#incarnation = incarnation
    this.#callback = callback
  }

  observe(asked: {
    readonly entryTypes?: readonly string[]
    readonly type?: string
    readonly buffered?: boolean
  }): void {
    // Node's own function throws the error.
    if ((asked.entryTypes === undefined) === (asked.type === undefined))
      new RealObserver(() => undefined).observe(asked as { type: 'mark' })
    this.#types = asked.entryTypes ?? [...this.#types, asked.type]
    const timeline = Timeline.of(this.#incarnation)
    timeline.observers.add(this)
    if (asked.buffered === true) for (const entry of timeline.getEntries()) this.add(entry)
  }

  disconnect(): void {
    Timeline.of(this.#incarnation).observers.delete(this)
    this.#records = []
  }

  takeRecords(): PerformanceEntry[] {
    return this.#records.splice(0)
  }

  add(entry: PerformanceEntry): void {
    if (!this.#types.includes(entry.entryType) || this.#records.push(entry) > 1) return
    later(this.#incarnation, () => {
      const records = this.takeRecords()
      if (records.length > 0) this.#callback(new EntryList(records), this)
    })
  }
}
