import { sameValue } from 'seedbed/check'

/** Returns whether two results of `JSON.stringify` describe the same data, in any order of fields. */
export function sameJsonText(a: string | undefined, b: string | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && sameValue(JSON.parse(a), JSON.parse(b)))
}
