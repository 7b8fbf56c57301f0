/** Returns whether a value is an object with fields: neither null nor an array. */
export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export const isObjectOrArray = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null

export const isObjectOrFunction = (value: unknown): value is object =>
  isObjectOrArray(value) || typeof value === 'function'
