import { expect, it } from 'vitest'
import { scenario } from 'seedbed'

const parts = { servers: { count: 1, process: class {} }, duration: 10, checks: [] }
const DURATION = 'duration must be a positive number of milliseconds'

it.each([
  [{ checks: undefined }, 'x.checks', 'checks is required. Pass an array, or [] for the default checks.'],
  [{ checks: [() => true] }, 'x.checks[0]', "checks[0] is a plain function. Wrap it: ensure('name', fn)."],
  [{ duration: '5s' }, 'x.duration', `${DURATION}, but got "5s". Use seconds(5).`],
  [{ duration: '2 min' }, 'x.duration', `${DURATION}, but got "2 min". Use minutes(2).`],
  [{ duration: '50ms' }, 'x.duration', `${DURATION}, but got "50ms". Use 50.`],
])(
  'the error for an invalid scenario option names the scenario, the field and the fix (case %#)',
  (change, field, problem) => {
    const error = expect.objectContaining({ name: 'InputError', field, message: `scenario "x": ${problem}` })
    expect(() => scenario({ name: 'x', ...parts, ...change })).toThrow(error)
    expect(() => scenario({ name: 'x', build: () => ({ ...parts, ...change }) }).options({})).toThrow(error)
  },
)
