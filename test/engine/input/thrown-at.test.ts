import { describe, expect, it } from 'vitest'
import { findThrowLocation, appendLocation } from '../../../src/engine/input/index.js'

const errorWith = (message: string, ...frames: string[]): Error =>
  Object.assign(new Error(message), {
    stack: [`Error: ${message}`, ...frames.map((frame) => `    at ${frame}`)].join('\n'),
  })

describe('the place where an error was thrown', () => {
  it('is a line of the source file', () => {
    function fails(): never {
      throw new Error('x')
    }
    expect(fails).toThrow(expect.objectContaining({ message: 'x' }))
    try {
      fails()
    } catch (error) {
      expect(findThrowLocation(error)).toMatchObject({ place: 'thrown-at.test.ts:12' })
    }
  })

  it('omits folders, columns, Node and installed packages', () => {
    const error = errorWith(
      'x',
      'Array.map (<anonymous>)',
      'check (/home/me/shop/node_modules/zod/index.js:1:2)',
      'Stock.take (/home/me/my shop (new)/stock.ts:8:50)',
      'async file:///home/me/shop/orders.mjs?v=1:3:1',
      'new Till (C:\\shop\\till.ts:4:1)',
      'node:internal/process/task_queues:95:5',
    )
    expect(findThrowLocation(error)).toEqual({
      place: 'stock.ts:8',
      stack: 'at Stock.take (stock.ts:8)\nat orders.mjs:3\nat new Till (till.ts:4)',
    })
  })

  it('is not taken from the message', () => {
    expect(findThrowLocation(errorWith('x\n    at a (/b.ts:1:1)', 'c (/d.ts:2:2)'))?.place).toBe('d.ts:2')
  })

  it.each([null, undefined, 'a text', {}, errorWith('x')])(
    'is undefined for a thrown value without stack frames: %s',
    (thrown) => {
      expect(findThrowLocation(thrown)).toBeUndefined()
    },
  )

  it('is added to the end of the first line of a message', () => {
    const at = { place: 'a.ts:1', stack: '' }
    expect(appendLocation('it threw Error: x', at)).toBe('it threw Error: x at a.ts:1')
    expect(appendLocation('these differ:\n\n1 !== 2', at)).toBe('these differ at a.ts:1:\n\n1 !== 2')
    expect(appendLocation('it threw a text', undefined)).toBe('it threw a text')
  })
})
