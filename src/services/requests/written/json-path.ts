import { isScalar } from '../operation.js'
import { builtIns, isUnknown } from './built-ins.js'
import { Evaluation, programOf } from './expressions.js'

/** Matches a segment: its dots, and then a filter, a list of selectors in brackets, or a name. */
const SEGMENT = /(\.{0,2})(?:\[\s*(\??\(.*?\)|\?[^\]]*)\s*\]|\[((?:'[^']*'|"[^"]*"|[^\]])*)\]|([^.[]+))/gy
const SELECTOR = /'([^']*)'|"([^"]*)"|([^,\s]+)/g

const childrenOf = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value) : []
const withDescendants = (value: unknown): unknown[] => [value, ...childrenOf(value).flatMap(withDescendants)]

/** Returns the first value at a JSONPath, such as `$.items[?(@.name == 'tea')].id`. The `$` may be missing. */
export function atJsonPath(root: unknown, path: string): unknown {
  let values = [root]
  for (const [, dots, expression, list, name] of path
    .trim()
    .replace(/^\$(?=[.[]|$)/, '')
    .matchAll(SEGMENT))
    values = (dots === '..' ? values.flatMap(withDescendants) : values).flatMap((value) => {
      if (expression !== undefined) return computed(expression, value, root)
      if (name !== undefined) return selected(value, name)
      return [...list.matchAll(SELECTOR)].flatMap(([, a, b, c]) => selected(value, a ?? b ?? c))
    })
  return values[0]
}

function selected(value: unknown, key: string): unknown[] {
  if (key === '*') return childrenOf(value)
  if (typeof value !== 'object' || value === null) return []
  const [, from, colon, to] = /^(-?\d*)(:?)(-?\d*)$/.exec(key) ?? []
  if (!Array.isArray(value) || from === undefined)
    return Object.hasOwn(value, key) ? [Reflect.get(value, key)] : []
  return colon
    ? value.slice(Number(from), to ? Number(to) : undefined)
    : value.slice(Number(from)).slice(0, 1)
}

/** Applies a filter such as `?(@.size > 1)`, or a computed index such as `(@.length - 1)`. */
function computed(expression: string, value: unknown, root: unknown): unknown[] {
  const program = programOf(
    expression.replace(/^\?/, '').replace(/'[^']*'|"[^"]*"|@/g, (part) => (part === '@' ? 'item' : part)),
  )
  const resultFor = (item: unknown): unknown =>
    program && new Evaluation().run(program, { ...builtIns(), item, $: root })
  if (!expression.startsWith('?'))
    return [resultFor(value)].filter(isScalar).flatMap((key) => selected(value, String(key)))
  return childrenOf(value).filter((item) =>
    [resultFor(item)].some((result) => Boolean(result) && !isUnknown(result)),
  )
}

/** Returns the value whose path ends most like this one. It stands in for a path that the service no longer has. */
export function atSimilarPath(json: unknown, path: readonly string[]): unknown {
  let best: { value: unknown; score: number } | undefined
  const walk = (value: unknown, keys: readonly string[]): void => {
    if (typeof value === 'object' && value !== null) {
      if (keys.length < 8)
        for (const [key, one] of Object.entries(value).slice(0, 100)) walk(one, [...keys, key])
      return
    }
    let same = 0
    while (same < keys.length && keys.at(-1 - same) === path.at(-1 - same)) same++
    const score = same * 10 - keys.length
    if (same > 0 && value !== null && score > (best?.score ?? -Infinity)) best = { value, score }
  }
  walk(json, [])
  return best?.value
}
