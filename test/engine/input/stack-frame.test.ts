import { describe, expect, it } from 'vitest'
import { positionOf } from '../../../src/engine/input/stack-frame.js'

const refusal = (message: string): Error => new Error(message)

describe('the position of an error', () => {
  it('depends on its line, and not on its message', () => {
    expect(positionOf(refusal('one'))).toBe(positionOf(refusal('other')))
    expect(positionOf(refusal('one'))).not.toBe(positionOf(new Error('one')))
  })

  it('leaves its stack as it is', () => {
    const [read, other] = ['one', 'one'].map(refusal)
    positionOf(read)
    expect(read.stack).toBe(other.stack)
  })

  it.each([null, 'text', { stack: 'text' }])('is unknown for %j', (thrown) => {
    expect(positionOf(thrown)).toBeUndefined()
  })
})
