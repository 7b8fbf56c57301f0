import { describe, expect, it } from 'vitest'
import { getErrorPosition } from '../../../src/engine/input/stack-frame.js'

const refusal = (message: string): Error => new Error(message)

describe('the position of an error', () => {
  it('depends on its line, and not on its message', () => {
    expect(getErrorPosition(refusal('one'))).toBe(getErrorPosition(refusal('other')))
    expect(getErrorPosition(refusal('one'))).not.toBe(getErrorPosition(new Error('one')))
  })

  it('leaves its stack as it is', () => {
    const [read, other] = ['one', 'one'].map(refusal)
    getErrorPosition(read)
    expect(read.stack).toBe(other.stack)
  })

  it.each([null, 'text', { stack: 'text' }])('is unknown for %j', (thrown) => {
    expect(getErrorPosition(thrown)).toBeUndefined()
  })
})
