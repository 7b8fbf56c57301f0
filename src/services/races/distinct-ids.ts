import { hashString } from '../../engine/kernel/hash.js'
import { withoutValues } from '../../hosting/node/waits/places.js'
import { compared } from './report/compared.js'
import type { RaceFinding } from './result.js'

const MAX_COLUMNS = 3

/** Returns the ids of a finding, each more specific than the one before: its own, with the columns that differ, with its statement, and with its line. */
export function longerIdsOf(finding: Omit<RaceFinding, 'isAccepted' | 'also'>): string[] {
  const { id, steps, death, leak } = finding
  const fields = compared({ ...finding, isAccepted: false, also: [] }).lines.filter(
    ({ kind, differs, cells }) => kind === 'field' && differs && cells[0] !== '',
  )
  const columns = leak ? [leak.path] : [...new Set(fields.map(({ name }) => name.split('.')[0]))].sort()
  const { text = '', place = [] } = steps.find(({ isDecisive }) => isDecisive) ?? {}
  const hashOf = (cause: string): string => (hashString(cause) >>> 0).toString(36)
  const statement = withoutValues(death?.reason ?? text)
  const marks = [
    columns.slice(0, MAX_COLUMNS).join(', '),
    hashOf(statement),
    hashOf(statement + place.join()),
  ]
  return [id, ...marks.map((mark) => (mark === '' ? id : `${id} [${mark}]`))]
}

/**
 * Gives findings with different causes different ids. Each of its longer ids accepts a finding, so an accepted one stays accepted when the other is fixed.
 */
export function withDistinctIds(
  findings: readonly RaceFinding[],
  accepted: readonly string[],
): RaceFinding[] {
  const all = findings.map(longerIdsOf)
  return findings.map((finding, i) => {
    const own = all[i]
    const isUnique = (id: string): boolean => all.every((other) => other === own || !other.includes(id))
    return {
      ...finding,
      id: own.find(isUnique) ?? `${finding.id} [${i + 1}]`,
      isAccepted:
        finding.isAccepted || [...own, `${finding.id} [${i + 1}]`].some((id) => accepted.includes(id)),
    }
  })
}
