/** Shares state between copies of this package. A process may load it twice, by `import` and by `require`, and pass objects between the two. */

/** Returns a value that all loaded copies of this package share. The first copy to register the name provides the value. */
export function shareAcrossCopies<T extends object>(name: string, value: T): T {
  const key = Symbol.for(`seedbed.${name}`)
  if (!(key in globalThis)) Object.defineProperty(globalThis, key, { value })
  return Reflect.get(globalThis, key) as T
}

/** Makes `instanceof` accept instances of this class from all loaded copies of the package. Subclasses keep the default behaviour. */
export function shareClassIdentity(name: string, type: { readonly prototype: object }): void {
  const mark = Symbol.for(`seedbed.class.${name}`)
  Object.defineProperty(type.prototype, mark, { value: true })
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, found: unknown): boolean {
      if (this !== type) return Function.prototype[Symbol.hasInstance].call(this, found)
      return typeof found === 'object' && found !== null && mark in found
    },
  })
}
