import type { Operation } from '../../../src/checks/history/index.js'
import { Random } from './random.js'

/** What clients of a correct system saw, before anything is lost. */
export interface Recorded {
  readonly seed: number
  /** How many elements are added. */
  readonly elements: number
  readonly clients?: number
  /** An element that the system forgets as soon as it has acknowledged it. */
  readonly lost?: number
}

/** Takes operations in the order in which they take effect, each within its interval, and answers them. */
function record({ seed, clients = 5 }: Recorded, inputs: readonly object[], answer: (input: any) => unknown) {
  const random = new Random(seed)
  const free = new Float64Array(clients)
  const planned = inputs.map((input, i) => {
    const process = i % clients
    const invoked = free[process] + 1 + random.next()
    const completed = invoked + 1 + 3 * random.next()
    free[process] = completed
    return { process, input, invoked, completed, at: invoked + random.next() * (completed - invoked) }
  })
  const outputs = new Map<object, unknown>()
  for (const plan of [...planned].sort((a, b) => a.at - b.at)) outputs.set(plan, answer(plan.input))
  return planned
    .sort((a, b) => a.invoked - b.invoked)
    .map(({ process, input, invoked, completed }, id): Operation => {
      const output = outputs.get(planned[id])
      return {
        id,
        process,
        input,
        invoked,
        completed,
        outcome: 'ok',
        ...(output !== undefined && { output }),
      }
    })
}

/** Elements 0, 1, 2, … added to a set, and a read of the whole after every `reads`th. */
export function recordedSet(of: Recorded, reads = 100): Operation[] {
  const inputs = Array.from({ length: of.elements }, (_, value) => [
    { f: 'add', value },
    ...(value % reads === reads - 1 ? [{ f: 'read' }] : []),
  ]).flat()
  const elements: number[] = []
  return record(of, inputs, ({ f, value }) => {
    if (f === 'read') return [...elements]
    if (value !== of.lost) elements.push(value)
    return undefined
  })
}

/** Entries 0, 1, 2, … appended to a log, and a read of the whole after every `reads`th. */
export function recordedLog(of: Recorded, reads = 100): Operation[] {
  return recordedSet(of, reads).map((operation) =>
    operation.input.f === 'add' ? { ...operation, input: { ...operation.input, f: 'append' } } : operation,
  )
}

/** Elements 0, 1, 2, … that went through a queue, and a dequeue that was never answered. */
export function recordedQueue(of: Recorded): Operation[] {
  const random = new Random(of.seed + 1)
  const inputs: object[] = []
  for (let put = 0, taken = 0; taken < of.elements + 3;)
    inputs.push(
      put < of.elements && random.chance(0.6) ? { f: 'enqueue', value: put++ } : { f: 'dequeue', n: taken++ },
    )
  const elements: number[] = []
  return record(of, inputs, ({ f, value }) => {
    if (f === 'dequeue') return elements.shift() ?? null
    if (value !== of.lost) elements.push(value)
    return undefined
  }).map((operation): Operation => {
    const { id, input, invoked } = operation
    if (input.f === 'enqueue') return operation
    if (input.n === of.elements >> 1) return { id, process: 'gone', input: { f: 'dequeue' }, invoked }
    return { ...operation, input: { f: 'dequeue' } }
  })
}
