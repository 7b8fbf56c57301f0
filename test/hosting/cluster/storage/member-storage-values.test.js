import { isDeepStrictEqual } from 'node:util'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { alone, notesOf, restart } from '../members.js'

describe('store.set', () => {
  const createValues = () => [
    0,
    -0,
    NaN,
    undefined,
    null,
    '',
    1n,
    [],
    {},
    [undefined],
    Array(1),
    { a: undefined },
    [1, 2],
    { 0: 1, 1: 2 },
    new Map([
      ['a', 1],
      ['b', {}],
    ]),
    { map: [] },
    new Set([1, 2]),
    new Date(0),
    new Date(NaN),
    Uint8Array.of(1, 2),
  ]
  const isObject = (value) => Object(value) === value
  const entriesOf = (value) =>
    value instanceof Map || value instanceof Set ? [...value.entries()] : Object.entries(value)
  const listObjects = (value) =>
    isObject(value) ? [value, ...entriesOf(value).flatMap(([, item]) => listObjects(item))] : []
  /** Makes order, holes and types visible to a deep comparison. */
  const expand = (value) =>
    isObject(value)
      ? [
          value.constructor.name,
          value.length,
          value.getTime?.(),
          entriesOf(value).map((entry) => entry.map(expand)),
        ]
      : value

  function mutate(target, action, key, value) {
    if (target instanceof Date) return target.setTime(key.charCodeAt(0))
    if (target instanceof Uint8Array) return target[0]++
    const [oldKey = key, oldValue] = entriesOf(target)[0] ?? []
    const put = (k, v) => target.set?.(k, v) ?? target.add?.(v) ?? (target[k] = v)
    if (action === 'set') return put(key, value)
    if (action === 'replace') return put(oldKey, value)
    if (action === 'grow') return Array.isArray(target) && target.length++
    if (!target.delete?.(oldKey)) delete target[oldKey]
    return action === 'move' && put(oldKey, oldValue)
  }

  it('stores the same value as structuredClone after each mutation and after a restart', async () => {
    const step = fc.tuple(
      fc.nat(),
      fc.constantFrom('set', 'replace', 'delete', 'move', 'grow'),
      fc.constantFrom('0', '1', '3', 'a', 'b'),
      fc.nat(createValues().length - 1),
    )
    const property = fc.asyncProperty(
      fc.array(step, { minLength: 1, maxLength: 40, size: 'max' }),
      async (steps) => {
        const [found, expected] = [[], []]
        const state = { values: createValues().map((value) => ({ value })) }
        await notesOf(
          alone(({ store }) => {
            const compare = () => (
              found.push(expand(store.get('state'))),
              expected.push(expand(structuredClone(state)))
            )
            if (found.length > 0) return compare()
            store.set('state', state)
            for (const [position, action, key, value] of steps) {
              const objects = listObjects(state.values)
              mutate(objects[position % objects.length], action, key, createValues()[value])
              store.set('state', state)
              compare()
            }
          }),
          restart(),
        )
        expect(isDeepStrictEqual(found, expected)).toBe(true)
      },
    )
    await fc.assert(property, { seed: 1, numRuns: 40 })
  })
})

it('an error keeps its cause and its errors in a message and on the disk, unless they are no data', async () => {
  const cyclic = new Error('cyclic', { cause: null })
  cyclic.cause = new Error('inner', { cause: cyclic })
  const createErrors = () => [
    new Error('failed', { cause: new RangeError('stale', { cause: { code: 7 } }) }),
    new AggregateError([new Error('a')], 'all failed'),
    new Error('with a function', { cause: { retry() {} } }),
    new Error('with a symbol', { cause: Symbol('aborted') }),
    cyclic,
  ]
  const servers = alone(({ id, store, send, onMessage, note }) => {
    const describeAll = ([nested, aggregate, ...others]) =>
      note('found', [
        [nested.cause instanceof RangeError, nested.cause.cause.code, Object.keys(nested).includes('cause')],
        aggregate.errors[0].message,
        others.map((error) => 'cause' in error),
      ])
    store.set('errors', createErrors())
    describeAll(store.get('errors'))
    onMessage(describeAll)
    send(id, createErrors())
  })
  expect(await notesOf(servers)).toEqual(Array(2).fill([[true, 7, false], 'a', [false, false, false]]))
})
