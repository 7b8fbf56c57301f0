import { describe, expect, it } from 'vitest'
import { brief } from '../../../src/tools/report/values.js'

describe('brief()', () => {
  it('formats a value on one line, without trailing line breaks', () => {
    expect(brief('{"id":1}\n')).toBe('{"id":1}')
    expect(brief('HTTP 200\r\n  later: yes\r\n\r\n')).toBe('HTTP 200 later: yes')
  })

  it('truncates text beyond the length limit with an ellipsis', () => {
    expect(brief('a\n'.repeat(1000), 6)).toBe('a a a…')
    expect(brief('123456', 6)).toBe('123456')
  })
})
