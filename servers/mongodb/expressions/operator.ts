import { fail } from '../errors.js'
import type { Scope } from '../scope.js'
import { type Document, isNil, typeOf } from '../values.js'

/** An operator whose arguments are evaluated first. */
export type Operator =
  | {
      /** The least and the most arguments. */
      readonly count: readonly [number, number]
      readonly apply: (values: any[], scope: Scope) => unknown
    }
  | {
      /** The names of its arguments. Those that end with `?` are optional. */
      readonly names: readonly string[]
      readonly apply: (values: Record<string, any>, scope: Scope) => unknown
    }

export type Operators = Readonly<Record<string, Operator>>

type Apply = (values: any[], scope: Scope) => unknown

export const taking = (least: number, most: number, apply: Apply): Operator => ({
  count: [least, most],
  apply,
})

/** Returns an operator whose result is null if an argument is null or missing. */
export const nullable = (least: number, most: number, apply: Apply): Operator =>
  taking(least, most, (values, scope) => (values.some(isNil) ? null : apply(values, scope)))

export const named = (
  names: string,
  apply: (values: Record<string, any>, scope: Scope) => unknown,
): Operator => ({
  names: names.split(' '),
  apply,
})

/** Returns a value, or throws the error with this code if it has another type. */
export function typed(value: unknown, type: 'array', code: number, operator: string): unknown[]
export function typed(value: unknown, type: 'string', code: number, operator: string): string
export function typed(value: unknown, type: 'object', code: number, operator: string): Document
export function typed(value: unknown, type: string, code: number, operator: string): unknown {
  return typeOf(value) === type
    ? value
    : fail(code, `${operator} requires a value of type ${type}, found: ${typeOf(value)}`)
}
