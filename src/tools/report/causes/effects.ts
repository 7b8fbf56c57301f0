import { groupBy } from '../values.js'
import type { Change } from './changes.js'

/** If a row has no room for all effects of its step, it omits those of low priority first. */
export const enum Priority {
  required,
  high,
  normal,
  low,
}

/** One thing that a step has done, such as `term 1 → 2` or `sends vote to n2`. */
export interface Effect {
  readonly text: string
  readonly priority: Priority
  /** Whether a changed field is in memory or on disk. Changes of one group are listed together. */
  readonly group?: 'memory' | 'disk'
  readonly isLog?: true
}

/** Prefers the changes that most often explain a violation: another role or state, lost or overwritten data, and a number that falls. */
export function getChangePriority({ kind, from, to, index, isOnDisk }: Change): Priority {
  if (isRandomNumber(to)) return Priority.low
  const isTransition = typeof from === 'string' && typeof to === 'string'
  const isErased = kind === 'set' && (to ?? null) === null && typeof from === 'object' && from !== null
  const losesData =
    isErased || (kind !== 'add' && index !== undefined) || (typeof to === 'number' && Number(from) > to)
  return isTransition || losesData || isOnDisk ? Priority.high : Priority.normal
}

/** Returns whether a number has more decimals than a time or an amount, as a randomized deadline has. */
const isRandomNumber = (value: unknown): boolean =>
  typeof value === 'number' && /\.\d{5}/.test(String(Number(value.toPrecision(12))))

export function joinEffects(effects: readonly Effect[]): string {
  return [...groupBy(effects, (effect) => effect.group ?? effect)]
    .map(([group, own]) => `${own.map(({ text }) => text).join(', ')}${group === 'disk' ? ' (on disk)' : ''}`)
    .join(' · ')
}

/** Returns as many effects as fit, and counts the others, as in `term 1 → 2 (+3)`. It keeps the required ones, and one of the highest priority. */
export function fitEffects(effects: readonly Effect[], width: number): string {
  const textOf = (kept: readonly Effect[]): string => {
    const omitted = effects.length - kept.length
    return (
      joinEffects(effects.filter((effect) => kept.includes(effect))) + (omitted > 0 ? ` (+${omitted})` : '')
    )
  }
  if (textOf(effects).length <= width) return textOf(effects)
  // State changes take precedence over log lines. Logged errors are always kept and may wrap; other log lines are added last.
  const logs = effects.some(({ group, priority }) => group && priority < Priority.low)
    ? effects.filter(({ isLog }) => isLog)
    : []
  const ranked = effects.filter((one) => !logs.includes(one)).sort((a, b) => a.priority - b.priority)
  const fits = (effect: Effect): boolean => textOf([effect]).length <= width
  const kept = [ranked.find((one) => one.priority === ranked[0].priority && fits(one)) ?? ranked[0]]
  // A row always shows its most important change of state, even if that needs another line.
  const change = ranked.find(({ group, priority }) => group && priority < Priority.low)
  if (change && (kept[0].group === undefined || change.priority < kept[0].priority)) kept.push(change)
  for (const effect of [...ranked, ...logs].filter((one) => !kept.includes(one)))
    if (effect.priority === Priority.required || textOf([...kept, effect]).length <= width) kept.push(effect)
  return textOf(kept)
}
