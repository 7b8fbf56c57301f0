import type { Fault } from '../../../engine/faults/index.js'
import type { TraceEvent } from '../../../engine/trace/index.js'
import { sentIn } from '../messages.js'
import { keepingError } from '../text/log-text.js'
import { Shortener } from '../text/shorten.js'
import { eventText, faultText, lostText } from '../text/trace-lines.js'
import { brief, plain } from '../values.js'
import { atMost, changesText, type Described, MOST_CHANGES } from './change-text.js'
import { type Change, scalarsOf } from './changes.js'
import type { Explanation } from './explanation.js'
import { KnownValues } from './known-values.js'
import { grouped } from './repeats.js'
import type { Message, Step, Write } from './steps.js'
import { storageLabelOf } from '../../../engine/kernel/storage-event.js'

/** The usual number of characters of a value, and the number by which fields that differ between the lines may exceed it. */
const OF_VALUE = 50
const EXTRA = 110
/** The usual number of characters of a value in a long list. */
const OF_BRIEF_VALUE = 36
/** The largest numbers of characters of a program's message and of a log line. */
const OF_PROGRAM = 160
const OF_ERROR = 240
/** The largest numbers of messages and log lines in one step. */
const MOST_SENT = 4
const MOST_LOGS = 3
/** The number of values in the fields of a process with which a record is compared. */
const MOST_COMPARED = 2_000

type Context = Pick<Explanation, 'trace' | 'wire' | 'run'> & {
  readonly folding: Pick<Explanation['folding'], 'isClock' | 'isLate'>
  readonly past?: Explanation['past']
}

/** `brief` is for long lists: it refers to values that were shown before. `all` leaves out no effect of a step. */
export type Detail = 'brief' | 'usual' | 'all'

/** Describes the steps of one list. A message is written once: where it arrives if that step is in the list, and else where it is sent. */
export class StepTexts {
  private readonly shown: ReadonlySet<Step | undefined>
  private readonly times: readonly number[]
  private readonly shortener: Shortener
  private readonly known: KnownValues | undefined
  /** The connections from each program to each server. */
  private readonly connections = new Map<string, readonly (string | undefined)[]>()

  constructor(
    private readonly context: Context,
    steps: readonly Step[],
    private readonly detail: Detail = 'usual',
  ) {
    this.shown = new Set(steps)
    this.known = detail === 'brief' ? new KnownValues(context.run.all) : undefined
    this.times = steps.map(({ event }) => event.at)
    const requests = steps.filter(
      ({ event, received }) => context.run.servers.has(event.node) && received?.isOfProgram,
    )
    for (const [link, own] of grouped(requests, ({ event }) => `${event.peer} ${event.node}`))
      this.connections.set(link, [...new Set(own.map(({ received }) => received!.connection))])
    this.shortener = new Shortener(
      steps.flatMap(({ received, changes, writes, results, sent }) => [
        ...[received, ...sent].map((message) => message?.content),
        ...changes.flatMap(({ from, to }) => [from, to]),
        ...[...writes, ...results].map(({ payload }) => payload),
      ]),
    )
  }

  /** Returns what reached the process, and then what it did: `← n1 vote {term: 2} ⇒ term 1 → 2 · sends voted to n1`. */
  of(step: Step): string {
    const isIgnored = step.received?.isOfProgram === false && step.changes.length + step.sent.length === 0
    const effects =
      this.effects(step) || (isIgnored && this.context.run.knowsFields ? 'no visible effect' : '')
    return [this.trigger(step), effects].filter(Boolean).join(' ⇒ ')
  }

  trigger(step: Step): string {
    const { event, received } = step
    const { trace, wire } = this.context
    if (received !== undefined) return this.arrival(step, received)
    if (event.kind === 'log' || event.kind === 'note') return ''
    if (event.kind === 'fault') return faultText(event.payload as Fault, trace.processes.fairPhase?.from)
    if (event.kind === 'wake') return wakeText(step)
    // A program may have several timers of one length.
    if (event.kind === 'timeout')
      return (
        storageLabelOf(event.payload) ?? `timer ${String(event.payload).replace(/^(of .* ms), \d+$/, '$1')}`
      )
    if (event.kind !== 'operate') return eventText(event, trace, wire, { show: this.show }) ?? event.kind
    const { command, given } = event.payload as { readonly command: string; readonly given?: unknown }
    return `gets ${command}${given === undefined ? '' : ` ${this.show(given)}`}`
  }

  private arrival(step: Step, message: Message): string {
    const { trace, wire, folding } = this.context
    const { event } = step
    const late = folding.isLate(message) ? ` (sent at ${rounded(message.sentAt)} ms)` : ''
    const isDamaged = !message.isOfProgram && (sentIn(event, trace) ?? event.payload) !== event.payload
    const text = isDamaged ? eventText(event, trace, wire, { show: this.show }) : undefined
    return `${text ?? `← ${this.sender(step)} ${this.difference(message) ?? this.message(message)}`}${late}`
  }

  /** Describes a message by its difference from the last one of its kind. */
  private difference(message: Message): string | undefined {
    // Replies to different requests share one name, so their difference would mislead.
    const fields = message.isOfProgram || message.isAnswer ? undefined : this.known?.differenceOf(message)
    if (fields === undefined) return undefined
    const text = Object.keys(fields).length === 0 ? '{…}' : this.show(fields).replace(/(, …)?\}$/, ', …}')
    return `${message.name} ${text}`
  }

  /** Numbers the connection of a request, if the list has several from this program to this server: `app#2`. */
  private sender({ event, received }: Step): string {
    const connections = this.connections.get(`${event.peer} ${event.node}`) ?? []
    const index = connections.length > 1 ? connections.indexOf(received!.connection) : -1
    return index === -1 ? event.peer! : `${event.peer}#${index + 1}`
  }

  effects(step: Step): string {
    const { event, ends, refusals = [], logs } = step
    const { isClock } = this.context.folding
    // A client only stores and forgets its request when an operation begins and ends.
    const changes = event.kind === 'invoke' || ends !== undefined ? [] : step.changes
    const serious = logs.filter(({ severity }) => severity !== undefined)
    const lines = new Set([...serious, ...logs].slice(0, this.limit(MOST_LOGS)))
    const ordered = [...changes.filter((one) => !isClock(one)), ...changes.filter(isClock)]
    const most = this.limit(MOST_SENT)
    return [
      this.changes(this.known?.shortened(step, ordered) ?? ordered),
      ...atMost(this.writes(step), most),
      ...atMost(refusals, most).map((text) => brief(text, OF_ERROR)),
      ...atMost(this.results(step), most),
      ...atMost(step.unknownHosts ?? [], most).map((host) => `finds no host "${brief(host, OF_VALUE)}"`),
      ...logs.flatMap((log) =>
        lines.has(log) ? [`logs ${keepingError(log.text, log.severity ? OF_ERROR : OF_PROGRAM)}`] : [],
      ),
      ...atMost(this.sent(step), most),
    ]
      .filter(Boolean)
      .join(' · ')
  }

  message({ name, content, isOfProgram }: Message): string {
    if (isOfProgram) return withoutMiddle(brief(name, Infinity))
    const text = content === undefined ? '{}' : this.show(content)
    return text === '{}' ? name : `${name} ${text}`
  }

  readonly show = (value: unknown): string =>
    this.detail === 'brief'
      ? this.shortener.show(value, OF_BRIEF_VALUE, EXTRA)
      : this.shortener.show(value, OF_VALUE, EXTRA)

  /** Formats the fields of a process. Each gets an equal share of the characters that shorter ones leave. */
  state(fields: Readonly<Record<string, unknown>>, most: number): string {
    const lengths = Object.values(fields).map((value) => plain(value, most).length)
    const short = lengths.filter((length) => length <= most / lengths.length)
    const share = (most - short.reduce((sum, length) => sum + length, 0)) / (lengths.length - short.length)
    return Object.entries(fields)
      .map(
        ([name, value]) =>
          `${name}: ${this.shortener.show(value, Math.max(OF_VALUE, Math.min(most, share)), 0)}`,
      )
      .join(', ')
  }

  /** Lists changes. Those of a `Durable` come last, with `(on disk)`. */
  changes(changes: readonly Described[]): string {
    const [inMemory, onDisk] = [false, true].map((isOnDisk) =>
      changesText(
        changes.filter((one) => Boolean(one.isOnDisk) === isOnDisk),
        this.show,
        this.limit(MOST_CHANGES),
      ),
    )
    return [inMemory, onDisk && `${onDisk} (on disk)`].filter(Boolean).join(' · ')
  }

  private limit(most: number): number {
    return this.detail === 'all' ? Infinity : most
  }

  /** Describes the writes of a step. A `Durable` in a field needs no text, because the changes of the fields show it. */
  private writes(step: Step): string[] {
    const isInField = step.changes.some(({ isOnDisk }) => isOnDisk)
    const textOf = (write: Write): string => {
      if (!write.isDurable) return this.write(write, step)
      if (write.changes!.length === 0) return `writes ${write.file}`
      const isShown =
        isInField && write.changes!.every((one) => step.changes.some((other) => isSameChange(one, other)))
      return isShown ? '' : this.changes(write.changes!)
    }
    return [...new Set(step.writes.map(textOf))].filter(Boolean)
  }

  /** Describes notes and outcomes. A long list has only the first and the last of a series of notes. */
  private results(step: Step): string[] {
    const kindOf = (event: TraceEvent): unknown =>
      this.detail === 'brief' && event.kind === 'note'
        ? (event.payload as { readonly kind: string }).kind
        : event
    const { policyNotes } = this.context.run
    const isOfPolicy = (event: TraceEvent): boolean =>
      this.detail !== 'all' && policyNotes.textOf(event) !== undefined
    const ofPolicies = step.results.filter(isOfPolicy).map((event) => policyNotes.textOf(event)!)
    const own = [
      ...grouped(
        step.results.filter((event) => !isOfPolicy(event)),
        kindOf,
      ),
    ].map(([kind, [first, ...others]]) => {
      if (others.length === 0) return this.result(first, step)
      const last = this.result(others.at(-1)!, step).replace(`notes ${String(kind)} `, '')
      return `${this.result(first, step)}${others.length > 1 ? `, ${others.length - 1} more` : ''} and ${last}`
    })
    const counted = [...grouped(ofPolicies.filter(Boolean), (text) => text)].map(([text, { length }]) =>
      length === 1 ? text : `${text} (${length} times)`,
    )
    return [counted.join(' · '), ...own].filter(Boolean)
  }

  /** Describes a write. Its record is left out if it only copies fields that the step has changed. */
  private write({ operation, file, payload, changes }: Write, { fields, changes: ofFields }: Step): string {
    if (operation !== 'append' && operation !== 'replace')
      return `${operation}s ${file}${payload === undefined ? '' : ` to ${this.show(payload)}`}`
    const held = new Set(
      [...scalarsOf(fields, '', MOST_COMPARED)].flatMap(([path, value]) => [value, ...path.split('.')]),
    )
    const values = scalarsOf(changes?.map(({ to }) => to) ?? payload).values()
    const isCopy =
      ofFields.length > 0 &&
      [...values].every((value) => value === undefined || value === null || held.has(value))
    if (isCopy || changes?.length === 0) return `writes ${file}`
    return `writes ${file} ${changes === undefined ? this.show(payload) : `(${this.changes(changes)})`}`
  }

  private result(event: TraceEvent, { received }: Step): string {
    const { trace, wire } = this.context
    const text = (eventText(event, trace, wire, { show: this.show }) ?? '').replace(/^note /, 'notes ')
    // The answer of a program is already in the line.
    return received?.isOfProgram && text.startsWith('got ok: ') && text.length > 24 ? 'got ok' : text
  }

  /** Returns the time of a later event, if another step of the list comes before it. */
  private timeAfter(begin: number, at: number): string {
    return this.times.some((other) => other > begin && other < at) ? ` at ${rounded(at)} ms` : ''
  }

  /** Describes messages. A broadcast is one entry, with the receivers that lose it at the end. */
  private sent(step: Step): string[] {
    // In a long list, the content of a message matters only where it has an effect. A caller may keep a reply without any.
    const isNamed = ({ isOfProgram, isAnswer }: Message): boolean =>
      this.detail === 'brief' && !isOfProgram && !isAnswer && !this.context.past?.ends.includes(step)
    const keyOf = (one: Message): string => `${one.name} ${isNamed(one) ? '' : plain(one.content, OF_ERROR)}`
    const unseen = step.sent.filter(
      ({ isOfProgram, isAnswer, receiver }) =>
        // The request of a program has a line of its own, unless it is folded.
        !isOfProgram || receiver === undefined || (isAnswer && !this.shown.has(receiver)),
    )
    return [...grouped(unseen, keyOf).values()].map((same) => {
      const [first] = same
      const text =
        isNamed(first) || same.some(({ receiver }) => this.shown.has(receiver))
          ? first.name
          : this.message(first)
      const fates = grouped(same, ({ arrival, sentAt }) =>
        arrival?.kind === 'drop' ? ` (${lostText(arrival, this.timeAfter(sentAt, arrival.at))})` : '',
      )
      const [fate] = fates.keys()
      // These texts of the wire are verbs.
      if (first.isOfProgram && /^(?:connects|closes the connection)$/.test(text))
        return `${text} to ${first.to}${fate}`
      const waited = this.timeAfter(first.sender!.event.at, first.sentAt)
      if (fates.size === 1 && first.isAnswer && first.to === first.sender?.event.peer)
        return `answers${` ${text}`.replace(/^ reply\b/, '')}${waited}${fate}`
      const [arrived, ...lost] = [...fates].sort(([a], [b]) => a.length - b.length)
      const receivers = (own: readonly Message[]): string => [...new Set(own.map(({ to }) => to))].join(' ')
      const others = lost.map(([why, own]) => ` (to ${receivers(own)} ${why.slice(2)}`)
      return `sends ${text} to ${receivers(arrived[1])}${arrived[0]}${others.join('')}`
    })
  }
}

const isSameChange = (a: Change, b: Change): boolean =>
  b.isOnDisk === true && plain([a.kind, a.from, a.to], OF_ERROR) === plain([b.kind, b.from, b.to], OF_ERROR)

/** Shortens the text of a program's message. Its end has the values of a statement or a script. */
const withoutMiddle = (text: string): string =>
  text.length <= OF_PROGRAM ? text : `${text.slice(0, OF_PROGRAM * 0.6)} … ${text.slice(-OF_PROGRAM * 0.4)}`

const rounded = (ms: number): number => Number(ms.toFixed(3))

/** Describes the end of a sleep, or of the time limit of a call. */
function wakeText({ event, cause }: Step): string {
  const open = (cause?.sent ?? []).filter(
    ({ isCall, reply }) => isCall && (reply?.arrival?.kind !== 'deliver' || reply.arrival.id > event.id),
  )
  const ms = rounded(event.at - (cause?.event.at ?? event.at))
  const silent = [...new Set(open.map(({ to }) => to))].join(' ')
  return `after ${ms} ms${silent === '' ? '' : ` without a reply from ${silent}`}`
}
