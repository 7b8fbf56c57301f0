/** The values of JavaScript that `expressions.ts` offers. None of them leads to a prototype, a constructor or the host. */
import { mapValues } from '../operation.js'

/** A value that cannot be worked out. */
export class Unknown {
  /** @param path - the names in its expression, such as `json`, `user` and `id` */
  constructor(readonly path: readonly string[] = []) {}
}

export const UNKNOWN = new Unknown()
export const isUnknown = (value: unknown): value is Unknown => value instanceof Unknown

export type Callable = (...args: any[]) => unknown

/** Returns a function whose result is unknown if an argument or the result of a callback is, or if it throws. */
export const pure =
  (act: Callable): Callable =>
  (...args: unknown[]) => {
    let isKnown = !args.some(isUnknown)
    const watched =
      (callback: Callable): Callable =>
      (...inner: unknown[]) => {
        const result = callback(...inner)
        isKnown &&= !isUnknown(result)
        return result
      }
    try {
      const result =
        isKnown && act(...args.map((one) => (typeof one === 'function' ? watched(one as Callable) : one)))
      return isKnown ? result : UNKNOWN
    } catch {
      return UNKNOWN
    }
  }

const OF_TEXTS =
  /^(at|charAt|concat|(ends|starts)With|includes|(i|lastI)ndexOf|match|pad(End|Start)|replace(All)?|slice|split|substr(ing)?|to(LowerCase|UpperCase|String|Fixed)|trim)$/
const OF_LISTS =
  /^(at|concat|every|filter|find(Last|Index)?|forEach|includes|indexOf|join|map|pop|push|reverse|shift|slice|some)$/
const OF_DATES =
  /^(toISOString|toJSON|toUTCString|valueOf|[gs]et(Time|(UTC)?(FullYear|Month|Date|Day|Hours|Minutes|Seconds|Milliseconds)))$/

/** Returns an own property, or a method of a text, a number, a list or a date. Dates are in UTC, so that the machine does not matter. */
export function memberOf(owner: unknown, key: string): unknown {
  if (owner === undefined || owner === null || isUnknown(owner) || typeof owner === 'function') return UNKNOWN
  const object = Object(owner) as Record<string, unknown>
  if (Object.hasOwn(object, key)) return object[key]
  if (!(key in object)) return undefined
  const isDate = 'getTime' in object
  const methods = Array.isArray(owner)
    ? OF_LISTS
    : typeof owner !== 'object'
      ? OF_TEXTS
      : isDate
        ? OF_DATES
        : /^test$/
  if (!methods.test(key)) return UNKNOWN
  const method = object[isDate ? key.replace(/^([gs]et)(?!Time|UTC)/, '$1UTC') : key] as Callable
  return pure((...args: unknown[]) => method.apply(owner, args))
}

const allPure = (functions: Record<string, Callable>): Record<string, Callable> => mapValues(functions, pure)

/** Returns the global names. Without `chance`, the time and random numbers are unknown. */
export function builtIns(chance?: () => number): Record<string, unknown> {
  const { floor, ceil, round, trunc, abs, min, max } = Math
  return {
    undefined,
    ...allPure({
      String,
      Number,
      Boolean,
      parseInt,
      parseFloat,
      encodeURIComponent,
      decodeURIComponent,
      btoa,
      atob,
    }),
    JSON: allPure({ parse: JSON.parse, stringify: JSON.stringify }),
    Array: allPure({ isArray: Array.isArray }),
    Math: { ...allPure({ floor, ceil, round, trunc, abs, min, max }), random: chance ?? UNKNOWN },
    Date: chance === undefined ? UNKNOWN : { now: () => Date.now() },
    'new Date': chance === undefined ? UNKNOWN : pure(dateOf),
  }
}

/** Other arguments depend on the time zone. */
function dateOf(...args: unknown[]): unknown {
  const [time = Date.now()] = args
  const isAbsolute = typeof time !== 'string' || /^\d{4}-\d\d-\d\d(T.*(Z|[+-]\d\d:\d\d))?$/.test(time)
  return args.length < 2 && isAbsolute ? new Date(time as number) : UNKNOWN
}
