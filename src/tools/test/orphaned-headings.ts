/**
 * Points a failing test to the known failures that it may have left under an earlier title. It never takes them over: their test may only be
 * skipped, or have a title that depends on the environment.
 */
import type { Reason } from '../../runs/search/verdict.js'
import type { AcceptedFailures } from '../campaign/findings.js'
import { formatHeading } from '../files/accepted-lines.js'
import { listAcceptingTitles } from '../files/accepted.js'

/**
 * Adds to a failure the headings with its scenario and parameters whose titles no test of its file has.
 *
 * @param otherTitles - undefined if the runner reveals no titles
 */
export function withOrphanedHeadings<O extends Pick<Reason, 'verdict' | 'message'>>(
  outcome: O | undefined,
  accepted: AcceptedFailures | undefined,
  otherTitles: readonly string[] | undefined,
): O | undefined {
  if (outcome?.verdict !== 'fail' || otherTitles === undefined || accepted?.owner?.test === undefined)
    return outcome
  const { file, owner } = accepted
  const titles = listAcceptingTitles(file, owner)
  const orphans = titles.filter((title) => !otherTitles.includes(title))
  if (orphans.length === 0 || titles.includes(accepted.owner.test)) return outcome
  const headings = orphans.map((test) => formatHeading({ ...owner, test })).join(' and ')
  const note = `${file} has known failures under ${headings}, but this file has no such test. If this test has been renamed, change its heading to ${formatHeading(owner)}`
  return { ...outcome, message: `${outcome.message}\n\n  ${note}` }
}
