/** Walks from a function of a running program to the things that it uses. */
import { at } from '../json.js'

/** A program whose objects can be read. */
export interface RunningProgram {
  /** The functions that handle the requests at one port. */
  readonly listeners: readonly unknown[]
  /** Its loaded modules, by file. */
  readonly modules: Readonly<Record<string, { readonly exports: unknown } | undefined>>
  readonly closures: {
    capturedBy(target: object): {
      readonly scopes: readonly Readonly<Record<string, unknown>>[]
      readonly bound: readonly unknown[]
    }
    instancesOf(prototype: object): unknown[]
  }
}

/** Calls `look` in an event of the program at an origin. Rejects with the error that it throws. */
export type Inspect = <T>(origin: string, look: (program: RunningProgram) => T) => Promise<T>

/** Calls a method of a foreign value. Returns undefined if there is none, or it throws. */
export function called(value: unknown, method: string, ...given: readonly unknown[]): unknown {
  try {
    return Reflect.apply(at(value, method) as () => unknown, value, given)
  } catch {
    return undefined
  }
}

export const isThing = (value: unknown): value is object =>
  typeof value === 'function' || (typeof value === 'object' && value !== null)

const LONGEST_CODE = 20_000
const MAX_KEYS = 200

export const codeOf = (value: unknown): string =>
  typeof value === 'function' ? Function.prototype.toString.call(value).slice(0, LONGEST_CODE) : ''

/** Matches a name with its members, such as `schemas.order.parse`. */
const CHAIN = /(?<![\w$#]|[^.]\.)[a-zA-Z_$][\w$]*(?:\??\.[a-zA-Z_$][\w$]*)*/g

export interface Reached {
  readonly value: object
  /** The variable or the property that holds it. */
  readonly name: string
  readonly from: Reached | undefined
  /** The number of functions on the way to it. */
  readonly depth: number
}

export interface Bounds {
  /** The largest numbers of functions on the way to a thing, and of things. */
  readonly depth: number
  readonly count: number
  /** Whether the things behind a value are left out. */
  readonly endsAt?: (value: object) => boolean
}

/** Yields the things that these values use, the nearest first. Of a function, it follows only the names in its code, so a bundle is as good as separate files. */
export function* reach(
  program: RunningProgram,
  roots: readonly unknown[],
  bounds: Bounds,
): Generator<Reached> {
  const seen = new Set<unknown>([globalThis])
  const queue: Reached[] = []
  const add = ([name, value]: Named, from?: Reached): void => {
    if (!isThing(value) || seen.has(value) || queue.length >= bounds.count) return
    seen.add(value)
    const depth = (from?.depth ?? 0) + Number(typeof from?.value === 'function')
    if (depth <= bounds.depth) queue.push({ value, name, from, depth })
  }
  for (const root of roots) add(['', root])
  for (const one of queue) {
    yield one
    if (bounds.endsAt?.(one.value) === true) continue
    const isCode = typeof one.value === 'function'
    if (isCode && one.depth === bounds.depth) continue
    for (const named of [...(isCode ? usedBy(program, one.value) : []), ...partsOf(one.value)])
      add(named, one)
  }
}

/** Returns the first result of `read` for the things that these values use. */
export function firstIn<T>(things: Iterable<Reached>, read: (value: object) => T | undefined): T | undefined {
  for (const { value } of things) {
    const found = read(value)
    if (found !== undefined) return found
  }
  return undefined
}

type Named = readonly [name: string, value: unknown]

/** Returns the value of a variable that a function has captured. */
export const variableOf = ({ closures }: RunningProgram, code: unknown, name: string): unknown =>
  typeof code === 'function'
    ? at(
        closures.capturedBy(code).scopes.find((scope) => Object.hasOwn(scope, name)),
        name,
      )
    : undefined

export function usedBy(program: RunningProgram, code: object): Named[] {
  const chains = [...new Set(codeOf(code).match(CHAIN))].flatMap((chain): Named[] => {
    const [variable, ...members] = chain.split(/\??\./)
    const steps: Named[] = [[variable, variableOf(program, code, variable)]]
    for (const member of members) {
      const value = at(steps.at(-1)![1], member)
      if (value === undefined) break
      steps.push([member, value])
    }
    // A method may use any part of its instance. Of a module or a plain object, only the named part is used.
    const [last, receiver] = steps.toReversed()
    return typeof last[1] === 'function' && isInstance(receiver?.[1], last[0]) ? [receiver, last] : [last]
  })
  return [...program.closures.capturedBy(code).bound.map((value): Named => ['', value]), ...chains]
}

const isInstance = (value: unknown, method: string): boolean =>
  isThing(value) &&
  (!Object.hasOwn(value, method) || ![null, Object.prototype].includes(Object.getPrototypeOf(value) as null))

function partsOf(value: object): Named[] {
  try {
    if (ArrayBuffer.isView(value)) return []
    if (value instanceof Map || value instanceof Set)
      return [...(value.values() as Iterable<unknown>)].slice(0, MAX_KEYS).map((one) => ['', one])
    // The exports of a compiled module are getters.
    const isModule = at(value, '__esModule') === true
    return Object.keys(value)
      .slice(0, MAX_KEYS)
      .map((key) => [key, isModule ? at(value, key) : Object.getOwnPropertyDescriptor(value, key)?.value])
  } catch {
    return []
  }
}
