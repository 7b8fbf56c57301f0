/** Follows the values that a violation names through the state of the servers. */
import escapeStringRegexp from 'escape-string-regexp'
import type { Violation } from '../../../checks/check/index.js'
import type { Operation } from '../../../checks/history/index.js'
import { parseStall } from '../html/stall.js'
import { findCitedOperations } from '../operations.js'
import { groupBy, formatPlain, getOperationName } from '../values.js'
import type { Steps, TraceStep } from './steps.js'

/** The maximum number of extra steps that are listed because they involve a value from the violation. */
const MAX_STEPS = 12
const MAX_VALUES = 40
/** The maximum number of nested values to read from a violation's details, which may be large or circular. */
const MAX_DETAIL_PARTS = 500
/** The maximum number of characters of a change that are searched. */
const MAX_SEARCHED_LENGTH = 4_000
/** Smaller numbers cannot be distinguished from terms, indexes and counters. */
const MIN_TRACKED_NUMBER = 100

/** Returns the quoted strings and identifiers such as `k0` of a violation's message, and the values of its details. */
export function listNamedValues(violation: Violation, history: readonly Operation[]): string[] {
  // If the violation is that clients got no response, the values in their requests are irrelevant.
  if (parseStall(violation)?.waiting.length) return []
  const { message, details } = violation
  const quoted = [...message.matchAll(/"([^"]*)"(:\S)?/g)].flatMap(([, text, isField]) =>
    isField ? [] : text,
  )
  const words: string[] = message.match(/[\p{L}\p{N}_]+(?:[-.:][\p{L}\p{N}_]+)*/gu) ?? []
  const identifiers = words.filter((word) => /\p{L}/u.test(word) && /[\d.:-]/.test(word))
  const operations = findCitedOperations(history, violation)
  const verbs = operations.map(({ input }) => getOperationName(input))
  const data =
    operations.length > 0 ? operations.map(({ input, output }): unknown => [input, output]) : details
  // Use numbers only if they come from operations. In other details, they are mostly timestamps.
  const scalars = listScalars(data).filter(
    (value) =>
      typeof value === 'string' ||
      (operations.length > 0 && typeof value === 'number' && value >= MIN_TRACKED_NUMBER),
  )
  return [...new Set([...quoted, ...identifiers, ...scalars.map(String)])]
    .filter((value) => value !== '' && value.length < MAX_SEARCHED_LENGTH && !verbs.includes(value))
    .slice(0, MAX_VALUES)
}

/** Returns the scalars within a value, the outermost first. */
function listScalars(value: unknown): unknown[] {
  const parts = [value]
  for (const part of parts)
    if (typeof part === 'object' && part !== null)
      parts.push(...Object.values(part as Record<string, unknown>).slice(0, MAX_DETAIL_PARTS - parts.length))
  return parts.filter((part) => typeof part !== 'object')
}

/**
 * Returns for each value the last step in which each server gains or loses it. The rarest values come first.
 *
 * @param isRepeated - whether to return the last two steps, because a server may have gained a value twice
 */
export function findStepsWithValues(
  values: readonly string[],
  listed: readonly TraceStep[],
  run: Steps,
  nodes: readonly string[],
  isRepeated: boolean,
): TraceStep[] {
  const patterns = values.filter((value) => !nodes.includes(value)).map(toPattern)
  if (patterns.length === 0) return []
  const facts = listed.filter(({ event }) => run.serverIds.has(event.node)).map(collectTexts)
  const lastSteps = patterns
    .map((pattern) =>
      facts.flatMap(({ step, changes, input }) => {
        const count = (text: string): number => text.match(pattern)?.length ?? 0
        const isChange = changes.some(([from, to]) => count(from) !== count(to))
        return isChange || count(input) > 0 ? { step, isChange } : []
      }),
    )
    .sort((a, b) => a.length - b.length)
    .flatMap((found) => [...groupBy(found, ({ step }) => step.event.node).values()])
    .flatMap((own) => {
      const changing = own.filter(({ isChange }) => isChange)
      return (changing.length > 0 ? changing : own).slice(isRepeated ? -2 : -1).map(({ step }) => step)
    })
  return [...new Set(lastSteps)].slice(0, MAX_STEPS)
}

/** Returns a pattern that finds `k1`, but not `k10`. */
const toPattern = (value: string): RegExp =>
  new RegExp(`(?<!\\w)${escapeStringRegexp(value.trim() || value)}(?!\\w)`, 'g')

interface SearchableStep {
  readonly step: TraceStep
  /** The text before and after each change. */
  readonly changes: readonly (readonly string[])[]
  /** The records that the step wrote, and the message that a hosted program received. They are searched in place of state that cannot be observed. */
  readonly input: string
}

function collectTexts(step: TraceStep): SearchableStep {
  const { changes, writes, received } = step
  const written = writes.flatMap((write) => (write.changes ? [] : [write.key, write.payload]))
  return {
    step,
    changes: [...changes, ...writes.flatMap((write) => write.changes ?? [])].map(({ path, from, to }) =>
      [from, to].map((value) =>
        value === undefined ? '' : `${path} ${formatPlain(value, MAX_SEARCHED_LENGTH)}`,
      ),
    ),
    input: `${received?.isOfProgram ? received.name : ''} ${formatPlain(written, MAX_SEARCHED_LENGTH)}`,
  }
}
