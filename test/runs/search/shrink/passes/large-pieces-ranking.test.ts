import { expect, it } from 'vitest'
import { rankMentionedOperations } from '../../../../../src/runs/search/shrink/passes/large-pieces.js'

const operations = Array.from({ length: 20 }, (_, id) => ({
  id,
  client: `c${id % 3}`,
  at: 10 * id,
  input: { f: 'put', key: `k${id % 5}`, order: `order-${id}` },
}))
const named = (message: string, details?: unknown): number[] =>
  rankMentionedOperations(operations, { message, details }).map(({ id }) => id)

it('rankMentionedOperations ranks the operation that a violation names before those with the same key', () => {
  expect(named('order-7 was charged twice: k2 is wrong')).toEqual([7, 2, 12, 17])
  expect(named('two orders were lost', [{ input: operations[3].input.order }, 'order-12'])).toEqual([3, 12])
})

it('rankMentionedOperations returns nothing if the message shares no distinctive word with any operation', () => {
  expect(named('n1 and n2 both lead term 4')).toEqual([])
  expect(named('a put was lost')).toEqual([])
})
