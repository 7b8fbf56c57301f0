/** Identifies the violations of history checks and properties by their kind and the user's data, whatever their message says. */
import type { Violation } from 'seedbed'
import { listPropertyFields } from '../../../checks/check/default-message.js'
import type { Anomaly } from '../../../checks/check/transactions/anomaly.js'
import { formatAsJson } from '../../../checks/check/values.js'
import type { Operation } from '../../../checks/history/index.js'
import { withoutValues } from './wording.js'

/** The evidence of a counterexample, a problem or an anomaly. */
type Evidence = Partial<Pick<Anomaly, 'key' | 'cycle'> & { operations: readonly Operation[] }>

/** Returns an operation as in `get * → null`. An output that is a list or an object differs in each run, and is omitted. */
function formatOperation({ input, output, outcome }: Operation): string {
  const values = Object(input) === input ? Object.values(input as object) : [input]
  const call = values.map((value) => (typeof value === 'string' ? value : formatAsJson(value))).join(' ')
  const isShown = outcome === 'ok' && output !== undefined && Object(output) !== output
  return withoutValues(isShown ? `${call} → ${formatAsJson(output)}` : call)
}

/** Returns undefined for a violation that has only a message. */
export function formatFields(violation: Violation): string | undefined {
  const { finding, details } = violation
  if (finding === undefined) return listPropertyFields(violation)?.filter(Boolean).join(' ')
  const { operations = [], key, cycle = [] } = Object([details].flat()[0]) as Evidence
  const keys = [key, ...cycle.map(({ evidence }) => evidence?.key)].filter((one) => one !== undefined)
  const calls = [...operations.map(formatOperation), ...keys.map(formatAsJson).map(withoutValues).sort()]
  const parts = calls.filter((call, i) => call !== calls[i - 1])
  return parts.length === 0 ? finding : `${finding} (${parts.join('; ')})`
}
