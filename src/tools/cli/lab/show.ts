import { stripVTControlCharacters } from 'node:util'
import { colour } from '../output/print.js'
import { wrapWords } from '../output/table.js'
import type { PropertyResult } from './judging.js'

const WIDTH = 100
const INDENT = 12

export function sumScore(results: readonly PropertyResult[]): { points: number; of: number } {
  const sum = (field: 'points' | 'of'): number => results.reduce((total, result) => total + result[field], 0)
  return { points: sum('points'), of: sum('of') }
}

/** Returns the score, and how many points are unknown. */
export function formatScore(results: readonly PropertyResult[]): string {
  const { points, of } = sumScore(results)
  const unknown = sumScore(results.filter(({ isUnjudged }) => isUnjudged)).of
  return `${points} of ${of} points${unknown > 0 ? `; ${unknown} more could not be judged` : ''}`
}

/** Returns one line for a property. */
export function formatResultLine({
  name,
  points,
  of,
  verdict,
  isUnjudged,
  message = '',
}: PropertyResult): string {
  const mark = { pass: colour.green('✓'), fail: colour.red('✗'), undecided: colour.yellow('?') }[verdict]
  const score = `${isUnjudged ? '?' : points}/${of}`.padStart(6)
  const line = `  ${mark} ${name.padEnd(46)}${score}`
  return verdict === 'pass' ? line : `${line}  ${truncateMiddle(message.split('\n')[0])}`
}

/** Shortens a message in the middle, because its end often has the wrong value. */
const truncateMiddle = (message: string): string =>
  message.length > WIDTH ? `${message.slice(0, WIDTH / 2 - 1)}…${message.slice(-WIDTH / 2)}` : message

/** Explains why a property has no points: what happened, the broken rule, and the responsible method. */
export function formatFailedProperty({
  name,
  message = '',
  rule,
  method,
  helpers = [],
  thrown = [],
  change,
  seed,
  happened = [],
}: PropertyResult): string[] {
  return [
    `  ${colour.bold(name)}`,
    ...formatSection('wrong', message),
    ...formatSection('rule', rule),
    ...(method === undefined ? [] : formatSection('method', method)),
    ...(helpers.length === 0 || thrown.length > 0 ? [] : formatSection('also ran', helpers.join(', '))),
    ...thrown.map((line, i) => formatLabel(i === 0 ? 'thrown' : '') + line),
    ...(change === undefined ? [] : formatSection('changed', change)),
    ...(seed === undefined ? [] : formatSection('seed', String(seed))),
    ...(/^\s*(race|happened) /.test(stripVTControlCharacters(happened[0] ?? ''))
      ? happened
      : happened.map((line, i) => formatLabel(i === 0 ? 'happened' : '') + line)),
  ]
}

const formatLabel = (text: string): string => `  ${colour.dim(text.padEnd(INDENT - 2))}`

const formatSection = (name: string, text: string): string[] =>
  wrapWords(text.split(/\s+/), WIDTH).map((line, i) => formatLabel(i === 0 ? name : '') + line)
