import { describe, expect, it } from 'vitest'
import { abbreviate } from '../../../src/tools/report/values.js'

describe('abbreviate()', () => {
  it('formats a value on one line, without trailing line breaks', () => {
    expect(abbreviate('{"id":1}\n')).toBe('{"id":1}')
    expect(abbreviate('HTTP 200\r\n  later: yes\r\n\r\n')).toBe('HTTP 200 later: yes')
  })

  it('truncates text beyond the length limit with an ellipsis', () => {
    expect(abbreviate('a\n'.repeat(1000), 6)).toBe('a a a…')
    expect(abbreviate('123456', 6)).toBe('123456')
  })
})
