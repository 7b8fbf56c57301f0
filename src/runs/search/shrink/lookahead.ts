/** Yields each item with those that follow it. An item is made only once, when it is first read. */
function* withUpcoming<T>(items: Iterable<T>): Iterable<[item: T, upcoming: Iterable<T>]> {
  const source = items[Symbol.iterator]()
  const made: T[] = []
  const has = (index: number): boolean => {
    if (index < made.length) return true
    const next = source.next()
    if (next.done !== true) made.push(next.value)
    return next.done !== true
  }
  function* upcoming(): Iterable<T> {
    for (let i = 0; has(i); i++) yield made[i]
  }
  while (has(0)) yield [made.shift()!, upcoming()]
}

/** Maps items when they are read, and omits those for which `make` returns undefined. */
export function* mapLazily<T, R>(items: Iterable<T>, make: (item: T) => R | undefined): Iterable<R> {
  for (const item of items) {
    const made = make(item)
    if (made !== undefined) yield made
  }
}

/** An async predicate. `upcoming` holds the items that are tested next if it returns false, so that worker threads can start on them. */
export type LookaheadPredicate<T> = (item: T, upcoming: Iterable<T>) => Promise<boolean>

/** Returns the first item that passes a test. */
export async function findFirstMatch<T>(
  items: Iterable<T>,
  test: LookaheadPredicate<T>,
): Promise<T | undefined> {
  for (const [item, upcoming] of withUpcoming(items)) if (await test(item, upcoming)) return item
  return undefined
}
