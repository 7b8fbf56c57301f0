import { describe, expect, it } from 'vitest'
import { getErrorPosition } from '../../../src/engine/input/stack-frame.js'

const refusal = (message: string): Error => new Error(message)

describe('getErrorPosition', () => {
  it('depends on where an error was created, not on its message', () => {
    expect(getErrorPosition(refusal('one'))).toBe(getErrorPosition(refusal('other')))
    expect(getErrorPosition(refusal('one'))).not.toBe(getErrorPosition(new Error('one')))
  })

  it('does not change the stack of the error', () => {
    const [read, other] = ['one', 'one'].map(refusal)
    getErrorPosition(read)
    expect(read.stack).toBe(other.stack)
  })

  it.each([null, 'text', { stack: 'text' }])('returns undefined for %j', (thrown) => {
    expect(getErrorPosition(thrown)).toBeUndefined()
  })
})
