/** Reads the links to the studio of formats 1 to 7, which releases up to 1.6.0 made. Most of them have a seed and no plan. */
import type { Plan } from '../runs/run/plan.js'
import { upgradePlan } from './plan.js'
import { getStoredName } from './strategy-names.js'

/** Returns the subject of a link in the current format. */
export function upgradeLinkSubject<T extends { readonly plan?: Plan; readonly strategy?: string }>(
  subject: T,
  format: number,
): T {
  if (format > 7) return subject
  // Format 1 ignored the strategy. No format had portfolio 6.
  const name = format === 1 ? 'portfolio' : (subject.strategy ?? 'portfolio')
  const strategy = getStoredName(name, format >= 6 ? format + 1 : format)
  return { ...subject, strategy, ...(subject.plan && { plan: upgradePlan(subject.plan) }) }
}
