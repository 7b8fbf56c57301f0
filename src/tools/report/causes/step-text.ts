import type { Fault } from '../../../engine/faults/index.js'
import type { TraceEvent } from '../../../engine/trace/index.js'
import { sentIn } from '../messages.js'
import { keepingError } from '../text/log-text.js'
import { Shortener } from '../text/shorten.js'
import { eventText, faultText, lostText } from '../text/trace-lines.js'
import { brief, plain } from '../values.js'
import { type Change, fieldOf, scalarsOf } from './changes.js'
import type { Explanation } from './explanation.js'
import { grouped } from './repeats.js'
import type { Message, Step, Write } from './steps.js'

/** The usual number of characters of a value, and the number by which fields that differ between the lines may exceed it. */
const OF_VALUE = 50
const EXTRA = 110
/** The largest numbers of characters of a program's message and of a log line. */
const OF_PROGRAM = 160
const OF_ERROR = 240
/** The largest numbers of changes, messages and log lines in one step. */
const MOST_CHANGES = 10
const MOST_SENT = 4
const MOST_LOGS = 3
/** The number of characters from which a common beginning of paths is written once. */
const LONG_PREFIX = 6
/** The number of values in the fields of a process with which a record is compared. */
const MOST_COMPARED = 2_000

type Context = Pick<Explanation, 'trace' | 'wire' | 'run'> & {
  readonly folding: Pick<Explanation['folding'], 'isClock' | 'isLate'>
}

/** Describes the steps of one list. A message is written once: where it arrives if that step is in the list, and else where it is sent. */
export class StepTexts {
  private readonly shown: ReadonlySet<Step | undefined>
  private readonly times: readonly number[]
  private readonly shortener: Shortener
  /** The connections from each program to each server. */
  private readonly connections = new Map<string, readonly (string | undefined)[]>()

  constructor(
    private readonly context: Context,
    steps: readonly Step[],
  ) {
    this.shown = new Set(steps)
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
    if (event.kind === 'timeout') return `timer ${String(event.payload).replace(/^(of .* ms), \d+$/, '$1')}`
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
    return `${text ?? `← ${this.sender(step)} ${this.message(message)}`}${late}`
  }

  /** Numbers the connection of a request, if the list has several from this program to this server: `app#2`. */
  private sender({ event, received }: Step): string {
    const connections = this.connections.get(`${event.peer} ${event.node}`) ?? []
    const index = connections.length > 1 ? connections.indexOf(received!.connection) : -1
    return index === -1 ? event.peer! : `${event.peer}#${index + 1}`
  }

  effects(step: Step): string {
    const { event, ends, writes, refusals = [], results, logs, sent } = step
    const { isClock } = this.context.folding
    // A client only stores and forgets its request when an operation begins and ends.
    const changes = event.kind === 'invoke' || ends !== undefined ? [] : step.changes
    const serious = logs.filter(({ severity }) => severity !== undefined)
    const lines = new Set([...serious, ...logs].slice(0, MOST_LOGS))
    return [
      this.changes([...changes.filter((one) => !isClock(one)), ...changes.filter(isClock)]),
      ...atMost([...new Set(writes.map((write) => this.write(write, step)))], MOST_SENT),
      ...atMost(refusals, MOST_SENT).map((text) => brief(text, OF_ERROR)),
      ...atMost(
        results.map((event) => this.result(event, step)),
        MOST_SENT,
      ),
      ...atMost(step.unknownHosts ?? [], MOST_SENT).map((host) => `finds no host "${brief(host, OF_VALUE)}"`),
      ...logs.flatMap((log) =>
        lines.has(log) ? [`logs ${keepingError(log.text, log.severity ? OF_ERROR : OF_PROGRAM)}`] : [],
      ),
      ...atMost(this.sent(sent), MOST_SENT),
    ]
      .filter(Boolean)
      .join(' · ')
  }

  message({ name, content, isOfProgram }: Message): string {
    if (isOfProgram) return withoutMiddle(brief(name, Infinity))
    const text = content === undefined ? '{}' : this.show(content)
    return text === '{}' ? name : `${name} ${text}`
  }

  readonly show = (value: unknown): string => this.shortener.show(value, OF_VALUE, EXTRA)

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

  /** Lists changes. Fields that change in the same way share an entry, as in `commit/applied 1 → 2`, and so do the parts of one field. */
  changes(changes: readonly Change[]): string {
    const shown = (value: unknown): string => (value === undefined ? 'none' : this.show(value))
    const parts = (value: unknown): string =>
      Array.isArray(value) ? shown(value).slice(1, -1) : shown(value)
    const textOf = ({ kind, from, to }: Change): string =>
      kind === 'set'
        ? `${shown(from)} → ${shown(to)}`
        : kind === 'add'
          ? `+ ${parts(to)}`
          : `− ${parts(from)}`
    const listed = (own: readonly Change[], skipped: number): string[] =>
      [
        ...grouped(own, (one) =>
          /[.[]/.test(one.path.slice(skipped)) ? one : plain([one.kind, one.from, one.to], OF_ERROR),
        ).values(),
      ].map((alike) =>
        `${alike.map(({ path, index }) => `${path.slice(skipped)}${index === undefined ? '' : `[${index}…]`}`).join('/')} ${textOf(alike[0])}`.trim(),
      )
    const prefixes = grouped(changes, fieldOf)
    const nested = [...prefixes.values()].filter(
      (own) => own.length > 1 && commonPrefix(own).length > LONG_PREFIX,
    )
    const texts = [
      ...listed(
        changes.filter((change) => !nested.some((own) => own.includes(change))),
        0,
      ),
      ...nested.map((own) => {
        const prefix = commonPrefix(own)
        return `${prefix} (${atMost(listed(own, prefix.length + 1), MOST_CHANGES).join(', ')})`
      }),
    ]
    return atMost(texts, MOST_CHANGES).join(', ')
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
  private sent(messages: readonly Message[]): string[] {
    const unseen = messages.filter(
      ({ isOfProgram, isAnswer, receiver }) =>
        // The request of a program has a line of its own, unless it is folded.
        !isOfProgram || receiver === undefined || (isAnswer && !this.shown.has(receiver)),
    )
    return [...grouped(unseen, ({ name, content }) => `${name} ${plain(content, OF_ERROR)}`).values()].map(
      (same) => {
        const [first] = same
        const text = same.some(({ receiver }) => this.shown.has(receiver)) ? first.name : this.message(first)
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
      },
    )
  }
}

/** Returns the names with which all paths begin. */
function commonPrefix(changes: readonly Change[]): string {
  const [first, ...others] = changes.map(({ path }) => path.split('.'))
  const end = first.findIndex((name, i) => others.some((other) => other[i] !== name))
  return first.slice(0, end === -1 ? undefined : end).join('.')
}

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

const atMost = (texts: readonly string[], most: number): readonly string[] =>
  texts.length <= most ? texts : [...texts.slice(0, most - 1), `${texts.length - most + 1} more`]
