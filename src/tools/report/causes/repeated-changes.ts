/** Recognises the writes that only repeat a change of the same row. */
import { isSameData } from '../../../engine/input/same-data.js'
import { type Change, getRootField, isRecord } from './changes.js'
import type { TraceStep } from './step-types.js'

export const isSameChange = (a: Change, b: Change): boolean =>
  a.kind === b.kind && isSameData([a.from, a.to], [b.from, b.to])

const getLastName = (path: string): string => path.slice(path.lastIndexOf('.') + 1).toLowerCase()

/** Returns whether two paths with an equal value mean the same, as `term` and `state.currentTerm` do. Equal scalars may be a coincidence. */
function isSameField(a: string, b: string, value: unknown): boolean {
  const [one, other] = [a, b].map(getLastName)
  return Object(value) === value || one.includes(other) || other.includes(one)
}

/** Returns whether a step's changes of fields include a change that it stores. */
export const isChangeShown = ({ changes }: TraceStep, stored: Change): boolean =>
  changes.some((one) => isSameChange(one, stored) && isSameField(one.path, stored.path, one.to ?? one.from))

/** Returns whether a step's changes of fields show a value that it stores: as one field, or as all of them. */
export function isValueShown({ changes, fields = {} }: TraceStep, key: string, value: unknown): boolean {
  if (changes.some(({ path, to }) => isSameData(to, value) && isSameField(path, key, to))) return true
  const isChanged = (name: string): boolean => changes.some((change) => getRootField(change) === name)
  if (isChanged(key) && isSameData(fields[key], value)) return true
  return isRecord(value) && Object.keys(value).some(isChanged) && isSameData(fields, value)
}
