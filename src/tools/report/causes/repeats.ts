import { patternOf } from '../../../engine/trace/log-level.js'
import { plain } from '../values.js'
import { type Change, fieldOf, scalarsOf } from './changes.js'
import type { Message, Step } from './steps.js'
import { timerNameOf } from '../../../engine/kernel/storage-event.js'

/** The smallest number of comparisons, and the share of them that must agree, for a statement about a field. */
const FEWEST = 3
const MOST_OF = 0.7
/** The number of characters by which the requests of programs are compared. */
const OF_NAME = 80

/** Groups items by a key. */
export function grouped<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>()
  for (const item of items) {
    const key = keyOf(item)
    if (groups.has(key)) groups.get(key)!.push(item)
    else groups.set(key, [item])
  }
  return groups
}

/** Returns a function that recognises changes of clock fields: numbers that grow as time passes, such as a deadline or the time of a heartbeat. */
export function clockFields(steps: readonly Step[]): (change: Change) => boolean {
  const last = new Map<string, { readonly at: number; readonly value: number }>()
  const votes = new Map<string, boolean[]>()
  for (const { event, changes } of steps)
    for (const { path, to } of changes) {
      if (typeof to !== 'number') continue
      const before = last.get(`${event.node} ${path}`)
      last.set(`${event.node} ${path}`, { at: event.at, value: to })
      const passed = event.at - (before?.at ?? Infinity)
      if (before === undefined || passed < 2) continue
      const own = votes.get(patternOf(path)) ?? []
      own.push(Math.abs(to - before.value - passed) <= passed / 2)
      votes.set(patternOf(path), own)
    }
  const clocks = new Set([...votes].flatMap(([path, own]) => (isMostly(own) ? [path] : [])))
  return ({ path, to }) => typeof to === 'number' && clocks.has(patternOf(path))
}

/** The number of different background steps from which a field that they all change counts as bookkeeping. */
const BUSY = 40

/** Returns a function that recognises changes of bookkeeping fields, such as the next peer to ping. */
export function busyFields(background: readonly Step[]): (change: Change) => boolean {
  const changed = background.flatMap(({ changes }) => [...new Set(changes.map(fieldOf))])
  const counts = grouped(changed, (field) => field)
  return (change) => (counts.get(fieldOf(change))?.length ?? 0) >= BUSY
}

const isMostly = (votes: readonly boolean[]): boolean =>
  votes.length >= FEWEST && votes.filter(Boolean).length >= MOST_OF * votes.length

/** Returns the kind of a message. The texts of a program that differ only in numbers have one kind. */
export const kindOf = ({ name, isOfProgram }: Message): string =>
  isOfProgram ? patternOf(name).slice(0, OF_NAME) : name

/** Returns a text that is equal for steps that begin in the same way. */
export function triggerOf({ event: { kind, payload }, received }: Step): string {
  if (received !== undefined) return kindOf(received)
  return kind === 'timeout' ? `timer ${patternOf(timerNameOf(payload))}` : kind
}

/** Returns a text that is equal for the steps that may repeat each other. All programs begin a connection to a server in the same way. */
function groupOf(step: Step): string {
  return `${step.event.node} ${step.received?.isOfProgram ? '' : step.event.peer} ${triggerOf(step)}`
}

/** Returns all that is known about a step, as values by their paths. */
function factsOf({ received, changes, writes, refusals, results, logs, sent }: Step): Map<string, unknown> {
  const facts = new Map<string, unknown>()
  const add = (value: unknown, path: string): void => {
    for (const [name, scalar] of scalarsOf(value, path, 40)) facts.set(name, scalar)
  }
  const addMessage = (message: Message, path: string): void =>
    add(
      message.isOfProgram && !message.isAnswer ? patternOf(message.name) : [message.name, message.content],
      path,
    )
  if (received !== undefined) addMessage(received, '←')
  for (const { path, kind, from, to } of changes) facts.set(`=${path} ${kind}`, plain(to ?? from, 200))
  for (const { file, changes, payload } of writes) facts.set(`=${file} file`, plain(changes ?? payload, 200))
  if (refusals !== undefined) facts.set('refused', refusals.join())
  results.forEach(({ payload }, i) => add(payload, `note ${i}`))
  logs.forEach(({ text }, i) => facts.set(`log ${i}`, text))
  sent.forEach((message, i) => {
    addMessage(message, `→${i}`)
    if (!message.isAnswer) facts.set(`to ${i}`, message.to)
    if (message.arrival?.kind === 'drop') facts.set(`lost ${message.to}`, true)
  })
  return facts
}

/** Returns the paths whose values differ from one step to the next nearly every time, such as a sequence number. */
function restlessPaths(series: readonly Map<string, unknown>[]): Set<string> {
  const differences = new Map<string, number>()
  for (let i = 1; i < series.length; i++)
    for (const [path, value] of series[i])
      if (series[i - 1].has(path) && series[i - 1].get(path) !== value)
        differences.set(path, (differences.get(path) ?? 0) + 1)
  const needed = Math.max(FEWEST, MOST_OF * (series.length - 1))
  return new Set([...differences].flatMap(([path, count]) => (count >= needed ? [path] : [])))
}

/**
 * Finds the steps that only repeat an earlier step of their node: the same message or timer has the same effects, apart from numbers that differ
 * in every round. Steps for different operations never repeat each other.
 *
 * @param rootOf - returns a value that is equal for the steps of one operation
 * @param isClock - returns whether a change only follows the time
 * @returns for each such step, the first one of its series
 */
export function repeatsIn(
  steps: readonly Step[],
  rootOf: (step: Step) => string,
  isClock: (change: Change) => boolean,
): Map<Step, Step> {
  const signatures = new Map<Step, { readonly text: string; readonly counts: boolean }>()
  for (const [key, group] of grouped(steps, groupOf)) {
    const series = group.map((step) =>
      factsOf({ ...step, changes: step.changes.filter((one) => !isClock(one)) }),
    )
    const restless = restlessPaths(series)
    group.forEach((step, i) => {
      const facts = [...series[i]].map(([path, value]) => [
        path,
        restless.has(path) ? numberless(plain(value)) : value,
      ])
      const text = JSON.stringify([key, rootOf(step), facts], asText)
      signatures.set(step, { text, counts: [...series[i].keys()].some((path) => path.startsWith('=')) })
    })
  }
  const repeats = new Map<Step, Step>()
  const idle = new Map<string, Step>()
  // A step that changes its process repeats another one only if all changes between them are part of the same loop.
  const loops = new Map<string | undefined, Map<string, Step>>()
  for (const step of steps) {
    const { text, counts } = signatures.get(step)!
    const { node } = step.event
    if (!loops.has(node)) loops.set(node, new Map())
    const seen = counts ? loops.get(node)! : idle
    const first = seen.get(text)
    if (first !== undefined) repeats.set(step, first)
    else seen.set(text, step)
    if (counts && first === undefined && seen.size > LONGEST_LOOP) seen.delete(seen.keys().next().value!)
    if (step.event.kind === 'start') loops.delete(node)
  }
  return repeats
}

/**
 * Finds the rounds that differ from both an earlier and a later one only in numbers, with no fault between them, such as the second of three
 * elections. The first and the last round show the pattern and its result.
 */
export function middleRounds(
  steps: readonly Step[],
  rootOf: (step: Step) => string,
  isClock: (change: Change) => boolean,
): Set<Step> {
  let faults = 0
  const alike = grouped(steps, (step) => {
    const { event, changes, writes, refusals, results, logs, sent } = step
    if (event.kind === 'fault' || event.kind === 'crash' || event.kind === 'start') faults++
    const changed = changes.flatMap((one) => (isClock(one) ? [] : [[one.path, one.kind, one.to]]))
    const fates = sent.map((message) => [kindOf(message), message.to, message.arrival?.kind])
    const records = writes.filter(() => changes.length === 0)
    const reported = [...records, ...results]
      .map(({ payload }) => payload)
      .concat(logs.map(({ text }) => text))
    const effects = plain([changed, fates, reported, refusals], 2_000).replace(
      /(?<![\w.-])-?\d+(?:\.\d+)?\b/g,
      '0',
    )
    return [faults, event.node, event.peer, triggerOf(step), rootOf(step), effects].join(' ')
  })
  return new Set([...alike.values()].flatMap((rounds) => rounds.slice(1, -1)))
}

/** The number of first requests on a connection that may belong to its greeting. */
const OF_GREETING = 4

/** Finds the requests with which programs begin their connections: the same requests and answers have begun another one, outside of any operation. */
export function greetingsIn(steps: readonly Step[]): Set<Step> {
  const requests = steps.filter(({ received }) => received?.isOfProgram && !received.isAnswer)
  const first = [...grouped(requests, ({ received }) => received!.connection).values()].flatMap((own) =>
    own.slice(0, OF_GREETING),
  )
  // Several requests may arrive in one step.
  const partsOf = ({ event, received, sent }: Step): string[] =>
    [received!, ...sent].flatMap(({ name }) =>
      name.split('; ').map((part) => `${event.node} ${patternOf(part).slice(0, OF_NAME)}`),
    )
  const connections = new Map<string, Set<string | undefined>>()
  for (const step of first.filter(({ operation }) => operation === undefined))
    for (const part of partsOf(step))
      connections.set(part, (connections.get(part) ?? new Set()).add(step.received!.connection))
  const isKnown = (step: Step): boolean =>
    partsOf(step).every((part) =>
      [...(connections.get(part) ?? [])].some((other) => other !== step.received!.connection),
    )
  return new Set(first.filter((step) => step.results.length === 0 && isKnown(step)))
}

/** The largest number of different steps with changes in a loop of one node. */
const LONGEST_LOOP = 3

const numberless = (text: string): string => patternOf(text).replace(/-?0\.0|-0/g, '0')

const asText = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value)
