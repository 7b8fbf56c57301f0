/** Identifies the violations of history checks and properties by their kind and the user's data, and not by their message. */
import type { Violation } from 'seedbed'
import { listPropertyFields } from '../../../checks/check/default-message.js'
import type { Anomaly } from '../../../checks/check/transactions/anomaly.js'
import { formatAsJson } from '../../../checks/check/values.js'
import type { Operation } from '../../../checks/history/index.js'
import { withoutValues } from './wording.js'

/** The evidence of a counterexample, a problem or an anomaly. */
type Evidence = Partial<Pick<Anomaly, 'key' | 'cycle'> & { operations: readonly Operation[] }>

const formatData = (value: unknown): string => withoutValues(formatAsJson(value))

/** Returns an operation as in `get * → null`. The length and the order of a returned list differ in each run, and are omitted. */
function formatOperation({ input, output, outcome }: Operation): string {
  const values = Object(input) === input ? Object.values(input as object) : [input]
  const call = values.map((value) => (typeof value === 'string' ? value : formatData(value))).join(' ')
  if (outcome !== 'ok') return outcome === 'fail' ? `${call} failed` : call
  const items = Array.isArray(output) && [...new Set(output.map(formatData))].sort()
  return `${call} → ${items ? `[${items.join()}]` : formatData(output)}`
}

/** Returns undefined for a violation that has only a message. */
export function formatFields(violation: Violation): string | undefined {
  const { finding, details } = violation
  if (finding === undefined) return listPropertyFields(violation)?.filter(Boolean).join(' ')
  const { operations = [], key, cycle = [] } = Object([details].flat()[0]) as Evidence
  const keys = [key, ...cycle.map(({ evidence }) => evidence?.key)].filter((one) => one !== undefined)
  const all = [...operations.map(formatOperation).map(withoutValues), ...keys.map(formatData).sort()]
  const parts = all.filter((part, i) => part !== all[i - 1] || part !== all[i - 2])
  return parts.length === 0 ? finding : `${finding} (${parts.join('; ')})`
}
