/** Reads the journals of campaigns of format 1, which releases up to 1.6.0 wrote. Their lines have no plans. */
import { getStoredName } from './strategy-names.js'

type Line = Readonly<Record<string, unknown>>

/**
 * Returns the lines of a journal in the current format. Its strategy is then the stored one that gives the same runs.
 *
 * @param wanted - the header of the campaign that is to continue. It supplies the fields that an early release did not write
 */
export function upgradeJournal(lines: readonly Line[], wanted: Line): readonly Line[] {
  if (lines.at(0)?.version !== 1) return lines
  const [{ portfolio = 1, ...header }, ...runs] = lines
  const strategy = getStoredName(String(header.strategy), Number(portfolio))
  const upgraded = {
    export: wanted.export,
    ...(header.release === '0.0.0' && { code: wanted.code }),
    ...header,
    version: 2,
    // A journal of format 1 never comes from the current release, even if the version numbers are equal.
    release: undefined,
    strategy,
  }
  // `strategy` named the member of the portfolio. The counts of requests served only for warnings, and had another form.
  const upgradeRun = ({ requestKinds: _, ...run }: Line): Line =>
    run.strategy === undefined ? run : { ...run, strategy, plannedBy: run.plannedBy ?? run.strategy }
  return [upgraded, ...runs.map(upgradeRun)]
}
