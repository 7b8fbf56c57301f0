/** Services with models as users write them, and their histories with operations that time out. */
import type { Model } from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import type { Random } from '../random.js'
import { same, type Specification } from './specifications.js'

export interface Service {
  readonly name: string
  readonly initial: unknown
  /** Returns request `n`. A read has `f: 'read'`. */
  request(random: Random, n: number): any
  apply(state: any, input: any): [output: unknown, next: unknown]
}

/** A list to which each request appends one value, with the given responses. */
const list = (
  name: string,
  read: (items: any[]) => unknown,
  acknowledge: (items: any[]) => unknown = () => 'ok',
  createValue = (n: number): unknown => `v-${n}`,
): Service => ({
  name,
  initial: [],
  request: (random, n) => (random.chance(0.25) ? { f: 'read' } : { f: 'append', value: createValue(n) }),
  apply: (items, { f, value }) =>
    f === 'read' ? [read(items), items] : [acknowledge(items), [...items, value]],
})

const countItems = (items: unknown[]): number => items.length

/** Two lists, with requests for one or both. */
const topics = (name: string, read: (state: any, topic: string) => unknown): Service => ({
  name,
  initial: { a: [], b: [] },
  request(random, n) {
    const [f, topic] = [random.pick(['read', 'append', 'append', 'appendAll']), random.pick(['a', 'b'])]
    return { f, ...(f !== 'appendAll' && { topic }), ...(f !== 'read' && { value: `v-${n}` }) }
  },
  apply(state, { f, topic, value }) {
    if (f === 'read') return [read(state, topic), state]
    if (f === 'appendAll') return [true, { a: [...state.a, value], b: [...state.b, value] }]
    return [state[topic].length, { ...state, [topic]: [...state[topic], value] }]
  },
})

export const services: readonly Service[] = [
  topics('two topics', (state, topic) => state[topic]),
  topics('two topics that are read together', (state) => state),
  list('log with offsets', (items) => items, countItems),
  list('log of numbers', (items) => items, countItems, Number),
  list('log that is only counted', countItems, countItems),
  list('text', (items) => items.join('')),
  list('feed of the newest three', (items) => items.slice(-3).reverse()),
  list('sorted list', (items) => items.toSorted()),
  list('last entry', (items) => ({ last: items.at(-1) ?? null, count: items.length })),
  list(
    'log of records',
    (items) => items.map((item, offset) => ({ offset, ...item })),
    countItems,
    (n) => ({
      id: n % 2 === 0 ? 1000 + n : `r${n}`,
      text: 'hello',
    }),
  ),
  list(
    'log of batches',
    (items) => items.flat(),
    undefined,
    (n) => (n % 3 ? [`x${n}`, `y${n}`] : [`x${n}`]),
  ),
  list(
    'checksum',
    (items) => items.reduce((sum, n) => (31 * sum + n) % 1_000_003, 7),
    undefined,
    (n) => 500 + n,
  ),
  list(
    'log with retries',
    (items) => items,
    undefined,
    (n) => `v-${n % 5 === 4 ? n - 1 : n}`,
  ),
  {
    name: 'two queues',
    initial: { a: [], b: [] },
    request: (random, n) => ({
      queue: random.pick(['a', 'b']),
      ...(random.chance(0.6) ? { f: 'submit', job: `job-${n}` } : { f: 'claim' }),
    }),
    apply: (state, { f, queue, job }) =>
      f === 'submit'
        ? ['ok', { ...state, [queue]: [...state[queue], job] }]
        : [state[queue][0] ?? null, { ...state, [queue]: state[queue].slice(1) }],
  },
  {
    name: 'list with removals',
    initial: [],
    request: (random, n) =>
      random.pick([
        { f: 'read' },
        { f: 'remove', id: `t${random.below(n + 1)}` },
        ...[0, 1, 2].map(() => ({ f: 'add', id: `t${n}` })),
      ]),
    apply: (ids: string[], { f, id }) =>
      f === 'read'
        ? [ids, ids]
        : f === 'add'
          ? ['ok', [...ids, id]]
          : [ids.includes(id), ids.filter((one) => one !== id)],
  },
  {
    name: 'ledger',
    initial: [],
    request: (random, n) =>
      random.chance(0.25) ? { f: 'read' } : { f: 'pay', id: `p${n}`, amount: 1 + random.below(50) },
    apply: (entries: { amount: number }[], input) =>
      input.f === 'read'
        ? [entries.reduce((sum, { amount }) => sum + amount, 0), entries]
        : ['ok', [...entries, input]],
  },
]

export const toModel = ({ name, initial, apply }: Service): Model => ({
  name,
  init: () => initial,
  step(state, input, output) {
    const [expected, next] = apply(state, input)
    return output === undefined || same(output, expected) ? next : undefined
  },
})

export const toSpecification =
  ({ initial, apply }: Service): Specification =>
  (state = initial, input) => [apply(state, input)]

/**
 * Returns a correct history of three clients, in which `timeouts` operations time out, mostly in one outage. Each of these takes effect
 * never, in time, or late.
 */
export function recordTimeouts(
  service: Service,
  random: Random,
  count: number,
  timeouts: number,
): Operation[] {
  const lost = new Set<number>()
  const outage = random.below(count - timeouts)
  while (lost.size < timeouts) lost.add(random.chance(0.8) ? outage + lost.size : random.below(count - 1))
  const effective = random.pick([0.2, 0.5, 0.9])
  const idleFrom = [0, 0, 0]
  const calls = Array.from({ length: count }, (_, id) => {
    const client = idleFrom.indexOf(Math.min(...idleFrom))
    const invoked = idleFrom[client] + random.next()
    const completed = (idleFrom[client] = invoked + (lost.has(id) ? 10 : 4 * random.next()))
    const latest = lost.has(id) && random.chance(0.3) ? completed + 30 : completed
    const at =
      lost.has(id) && !random.chance(effective) ? Infinity : invoked + (latest - invoked) * random.next()
    return { id, process: id, input: service.request(random, id), invoked, completed, at }
  })
  const outputs = new Map<number, unknown>()
  let state = service.initial
  for (const { id, input } of calls.filter(({ at }) => at < Infinity).sort((a, b) => a.at - b.at)) {
    const [output, next] = service.apply(state, input)
    outputs.set(id, output)
    state = next
  }
  return calls.map(({ at: _, ...call }) =>
    lost.has(call.id)
      ? { ...call, outcome: 'info', output: 'no answer from app1 within 1000 ms' }
      : { ...call, outcome: 'ok', output: outputs.get(call.id) },
  )
}

/** Gives one operation the response that it would get after other requests. The history may still be correct. */
export function replaceResponse(
  service: Service,
  random: Random,
  history: readonly Operation[],
): Operation[] {
  const victim = random.pick(history.filter(({ outcome }) => outcome === 'ok'))
  let state = service.initial
  for (const { input } of history) if (random.chance(0.5)) [, state] = service.apply(state, input)
  return history.map((one) => (one === victim ? { ...one, output: service.apply(state, one.input)[0] } : one))
}
