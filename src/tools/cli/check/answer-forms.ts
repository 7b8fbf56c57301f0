import type { Operation } from 'seedbed/history'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { isTransactionStepArray } from '../../../checks/check/response-steps.js'
import { isCollection } from '../../../checks/check/values.js'
import { InputError, formatValue } from '../../../engine/input/index.js'

/** A description of the expected response, and a predicate that validates it. `asked` is the value of the request. */
type Form = readonly [expected: string, fits: (output: unknown, asked: unknown) => boolean]

const isNumber = (value: unknown): boolean => typeof value === 'number' || typeof value === 'bigint'
const isEntry = (value: unknown): boolean => Array.isArray(value) && value.length > 1 && isNumber(value[0])

const LIST: Form = ['a list of elements', isCollection]
/** A transaction may omit its result if its invocation already contains the values of all reads. */
const STEPS: Form = [
  'its steps, with the values that were read',
  (output, asked) =>
    output !== undefined ||
    !isTransactionStepArray(asked) ||
    asked.every(([f, , value]) => f !== 'r' || (value ?? null) !== null),
]

/** The required response format, by model and operation. The model would skip or misread any other format. */
const forms: Readonly<Record<string, Readonly<Record<string, Form | undefined>> | undefined>> = {
  bank: { read: ['the balance of each account', isObjectOrArray] },
  'counter-bounds': { read: ['a number', isNumber] },
  'fenced-lock': { acquire: ['a token, which is a number', isNumber] },
  fencing: {
    acquire: ['a token, which is a number, or false', (output) => isNumber(output) || output === false],
  },
  'list-append': { txn: STEPS },
  'log-offsets': {
    // The output is undefined if the completion repeats the value.
    send: [
      'its offset',
      (output, asked) =>
        output === undefined ||
        (isTransactionStepArray(asked) ? isTransactionStepArray(output) : isNumber(output)),
    ],
    poll: [
      'a list of [offset value]',
      (output, asked) =>
        isTransactionStepArray(asked)
          ? isTransactionStepArray(output)
          : output === null || (Array.isArray(output) && output.every(isEntry)),
    ],
  },
  'long-fork': { read: ['the value of each key', isObjectOrArray], txn: STEPS },
  'multi-register': { txn: STEPS },
  'rw-register': { txn: STEPS },
  'set-full': { read: LIST },
  'total-queue': { drain: LIST },
  'unique-ids': { generate: ['an id', (output) => output !== undefined && output !== null] },
}

/** The operations that need a value, except in checks that do not read it. */
const WRITES: readonly string[] = [
  'write',
  'put',
  'append',
  'add',
  'add-and-get',
  'insert',
  'enqueue',
  'push',
  'send',
]
const WITHOUT_VALUES: readonly string[] = ['bank', 'fencing', 'long-fork', 'unique-ids']

/** @throws InputError that names the line of a write without a value. It would count as a write of nothing, or be skipped */
export function assertValues(model: string, history: readonly Operation[], source: string): void {
  if (WITHOUT_VALUES.includes(model)) return
  const empty = (history as readonly Operation<{ f: string }>[]).find(
    ({ input }) => WRITES.includes(input.f) && !('value' in input),
  )
  if (empty !== undefined)
    throw new InputError(
      `${source}:${empty.invoked}`,
      `${empty.input.f} has no value; expected a field value`,
    )
}

/** @throws InputError that names the line of a response which is missing, or has the wrong type for its request */
export function assertAnswers(model: string, history: readonly Operation[], source: string): void {
  for (const { input, output, outcome, completed } of history as readonly Operation<
    { f: string; value?: unknown },
    unknown
  >[]) {
    const form = forms[model]?.[input.f]
    if (outcome !== 'ok' || !Array.isArray(form)) continue
    const [expected, fits] = form as Form
    if (fits(output, input.value)) continue
    const found = output === undefined ? 'has no return value' : `returned ${formatValue(output)}`
    throw new InputError(`${source}:${completed}`, `${input.f} ${found}; expected ${expected}`)
  }
}
