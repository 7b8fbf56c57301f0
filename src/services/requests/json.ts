/** Reads values of unknown form. The script of a finding contains this file. */

/** Returns the value of a JSON text; undefined if it is invalid. */
export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** Returns the items of a list; none for other values. */
export const itemsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])

/** Returns a property of a foreign value; undefined if there is none, or a getter throws. */
export function at(value: unknown, ...keys: readonly PropertyKey[]): unknown {
  try {
    return keys.reduce((one, key) => (one as Record<PropertyKey, unknown> | undefined)?.[key], value)
  } catch {
    return undefined
  }
}

/** Returns the keys in a JSON pointer (RFC 6901). */
export const keysIn = (pointer: string): string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'))

export function unescaped(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
