/** Writes plain data as JSON. A value that JSON lacks becomes a text that begins with `~` and a letter. */
import { seal } from '../../engine/kernel/seal.js'

/** The depth that `seal` allows. */
const DEEPEST = 64

function tagOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value.startsWith('~') ? `~s${value}` : undefined
  if (typeof value === 'number')
    return Object.is(value, -0) ? '~n-0' : Number.isFinite(value) ? undefined : `~n${value}`
  if (typeof value === 'bigint') return `~i${value}`
  if (value instanceof Uint8Array)
    return `~${Buffer.isBuffer(value) ? 'B' : 'b'}${Buffer.from(value).toString('base64')}`
  return value === undefined ? '~u' : undefined
}

function needsTags(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return tagOf(value) !== undefined
  if (value instanceof Uint8Array) return true
  for (const part of Array.isArray(value) ? value : Object.values(value)) if (needsTags(part)) return true
  return false
}

function tagging(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // A Buffer has already been converted by its `toJSON`.
  return tagOf(this[key]) ?? value
}

/** Freezes a value, and returns its text. @throws TypeError if it is not plain data */
export function encode(value: unknown): string {
  seal(value)
  return needsTags(value) ? JSON.stringify(value, tagging) : JSON.stringify(value)
}

const UNTAG: Readonly<Record<string, (text: string) => unknown>> = {
  s: String,
  n: Number,
  i: BigInt,
  b: (text) => new Uint8Array(Buffer.from(text, 'base64')),
  // A small Buffer of Node's pool would share its memory with others.
  B: (text) => Buffer.from(new Uint8Array(Buffer.from(text, 'base64')).buffer),
  u: () => undefined,
}

function restored(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return value.startsWith('~') ? UNTAG[value[1]](value.slice(2)) : value
  if (typeof value !== 'object' || value === null) return value
  if (depth > DEEPEST) throw new RangeError('the value is nested too deeply')
  const fields = value as Record<string, unknown>
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(value))
    fields[key] = restored(fields[key], depth + 1)
  return Object.freeze(value)
}

/** Returns the frozen value of a text. @throws Error if `encode` has not written it */
export const decode = (text: string): unknown => restored(JSON.parse(text), 0)
