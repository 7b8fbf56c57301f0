/**
 * Version 1.1 has added protected members to Raft and Multi-Paxos. A subclass may use them, or have older fields with their names. These
 * functions let both work. New members need none of them, because their names begin with `$`.
 */
type Fields = Record<string, unknown>

/** Gives an object a field, although it inherits an accessor of this name. */
export function setOwn(object: object, name: string, value: unknown): void {
  Object.defineProperty(object, name, { value, writable: true, enumerable: true, configurable: true })
}

/** Returns an object on which a method of a server can be called, even if a field of a subclass hides that method. */
export function unhidden<T extends object>(server: T, method: string): T {
  let holder = server as Fields
  if (typeof holder[method] === 'function') return server
  while (typeof Reflect.get(holder, method, server) !== 'function')
    holder = Object.getPrototypeOf(holder) as Fields
  return { [method]: (holder[method] as () => unknown).bind(server) } as T
}

/**
 * Lets `name` read and write the field `$name`. A subclass that declares the name, or assigns another kind of value, gets its own field.
 *
 * @param marks - for each name, a key that our values or their items have
 */
export function aliasFields(prototype: object, marks: Readonly<Record<string, string>>): void {
  for (const [name, mark] of Object.entries(marks))
    Object.defineProperty(prototype, name, {
      configurable: true,
      get(this: Fields) {
        return this[`$${name}`]
      },
      set(this: Fields, value: unknown) {
        const isOurs = [value, ...Object.values((value ?? {}) as Fields)].some((part) => mark in Object(part))
        if (isOurs || value === undefined) this[`$${name}`] = value
        else setOwn(this, name, value)
      },
    })
}
