/** The data types of the stock models, written from their documentation. They share no code with the models. */

/** Returns each pair of an answer and a next state that an operation allows. An answer that is a function tests the recorded one. */
export type Specification = (
  state: any,
  input: any,
  initial: unknown,
  output?: unknown,
) => [answer: unknown, next: unknown][]

export const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)
const any = () => true
const without = (list: unknown[], at: number) => list.filter((_, i) => i !== at)

/** A collection from which a removal takes one of the positions that `choose` returns. */
const collection =
  (put: string, choose: (elements: any[]) => number[]): Specification =>
  (elements = [], { f, value }) => {
    if (f === put) return [[any, [...elements, value]]]
    return elements.length === 0
      ? [[null, []]]
      : choose(elements).map((at) => [elements[at], without(elements, at)])
  }

const register: Specification = (state, { f, value, from, to }, initial) => {
  const held = state === undefined ? initial : state
  if (f === 'read' || f === 'get') return [[held, held]]
  if (f === 'cas') return [same(held, from) ? [true, to] : [false, held]]
  return [[any, f === 'delete' ? initial : f === 'append' ? `${held ?? ''}${value}` : value]]
}

/** Each begins with the state `undefined`. */
export const specifications: Readonly<Record<string, Specification>> = {
  register,
  'cas-register': register,
  kv: (store = {}, input, initial) =>
    register(store[input.key], input, initial).map(([answer, next]) => [
      // Stores also answer a compare-and-set with 1 and 0, or with a text and null.
      input.f === 'cas' ? (recorded: unknown) => Boolean(recorded) === answer : answer,
      { ...store, [input.key]: next },
    ]),
  'multi-register'(entries = [], { value: steps }) {
    const store = new Map(entries)
    const answer = steps.map(([f, key, value]: unknown[]) => {
      if (f === 'w') store.set(key, value)
      return [f, key, store.get(key) ?? null]
    })
    return [[answer, [...store]]]
  },
  counter: (sum = 0, { f, value = 0 }) => [[f === 'add' ? any : sum + value, sum + value]],
  set(elements = [], { f, value }) {
    const has = elements.includes(value)
    const changed = (is: boolean) => (answer: unknown) => answer !== !is
    if (f === 'add') return [[changed(!has), has ? elements : [...elements, value]]]
    if (f === 'remove') return [[changed(has), elements.filter((one: unknown) => one !== value)]]
    const isAll = (read: unknown[]) => same([...new Set(read)].sort(), [...elements].sort())
    return [[f === 'contains' ? has : isAll, elements]]
  },
  queue: collection('enqueue', () => [0]),
  'unordered-queue': collection('enqueue', (elements) => [...elements.keys()]),
  stack: collection('push', ({ length }) => [length - 1]),
  'priority-queue': collection('insert', (elements) => [elements.indexOf(Math.min(...elements))]),
  mutex(holders = [], { f, owner }, _, output) {
    const isGranted = f === 'acquire' ? holders.length === 0 : holders.includes(owner)
    // Only the answer false is a refusal. An acknowledgement needs no value.
    if (isGranted === (output === false)) return []
    return [[any, !isGranted ? holders : f === 'acquire' ? [owner] : []]]
  },
  'fenced-lock'({ held, last } = { held: false, last: -9 }, { f }) {
    if (f === 'release') return held ? [[any, { held: false, last }]] : []
    // The generated tokens are from 0 to 6. Unknown ones may be smaller or larger.
    const tokens = [...new Set([last + 1, 0, 1, 2, 3, 4, 5, 6])].filter((token) => token > last)
    return held ? [] : tokens.map((token) => [token, { held: true, last: token }])
  },
  'append-log': (entries = [], { f, value, from = 0 }) => [
    f === 'read'
      ? [entries.slice(from), entries]
      : [(at: unknown) => typeof at !== 'number' || at === entries.length, [...entries, value]],
  ],
}
