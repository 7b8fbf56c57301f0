import { expect, it } from 'vitest'
import { InputError } from '../../../src/engine/input/index.js'
import { refused } from '../../../src/tools/files/bad-input.js'
import { formatCliError } from '../../../src/tools/cli/sentence.js'

const printed = (error: unknown): string =>
  formatCliError(refused(error, 'a.ts cannot be loaded')).replace(/ at error-text\.test\.ts:\d+/, '')

it.each([
  [new Error('bad settings:\n- PORT\n\n- HOST'), 'Error: bad settings:\ndetails:\n  - PORT\n  - HOST'],
  [
    new Error('no schema', { cause: new AggregateError([new TypeError('one'), { code: 2 }], 'both') }),
    'Error: no schema\ndetails:\n  caused by AggregateError: both\n  caused by TypeError: one\n  caused by { code: 2 }',
  ],
  [new Error('no build\noutput of go:\n./a.go:1: x'), 'Error: no build\noutput of go:\n./a.go:1: x'],
  [new Error('no module\nRequire stack:\n- /a.ts'), 'Error: no module'],
])('the message for a load error includes the details and causes of %s', (error, text) =>
  expect(printed(error)).toBe(`a.ts cannot be loaded: ${text}`),
)

it('error formatting terminates on cyclic causes, and prints an InputError on one line', () => {
  const error = new Error('a')
  error.cause = new Error('b', { cause: error })
  expect(printed(error).split('\n')).toHaveLength(7)
  expect(printed(new InputError('port', 'is\nwrong.'))).toBe('port: is wrong')
})
