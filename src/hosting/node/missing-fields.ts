import { findCallingPackage } from '../../engine/kernel/guard/index.js'

/** Properties that the language itself looks for. */
const OF_LANGUAGE = ['then', 'toJSON', 'length']

/**
 * Returns the paths of the fields that programs look for in a JSON text during `act`, and that it lacks. Only their own code counts, because libraries
 * look for marks of their own. Programs get proxies instead of the parsed objects, so the effects of `act` must be thrown away.
 */
export async function missingFields(json: string, act: () => Promise<unknown>): Promise<string[][]> {
  const { parse } = JSON
  const missing = new Map<string, string[]>()
  const watched = (value: unknown, path: readonly string[]): unknown => {
    if (typeof value !== 'object' || value === null) return value
    for (const [key, one] of Object.entries(value)) Reflect.set(value, key, watched(one, [...path, key]))
    return new Proxy(value, {
      get(target, key): unknown {
        const isMissing =
          typeof key === 'string' && !(key in target) && !OF_LANGUAGE.includes(key) && /^\D/.test(key)
        if (isMissing && findCallingPackage() === undefined)
          missing.set([...path, key].join(), [...path, key])
        return Reflect.get(target, key)
      },
    })
  }
  JSON.parse = (text, reviver): unknown =>
    text === json ? watched(parse(text, reviver), []) : parse(text, reviver)
  try {
    await act()
  } finally {
    JSON.parse = parse
  }
  return [...missing.values()]
}
