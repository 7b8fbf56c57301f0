import { existsSync } from 'node:fs'
import { dirname, relative, resolve, sep } from 'node:path'
import type { Scenario } from 'seedbed'
import { scenarioNamed } from '../../../../scenarios/by-name.js'
import { builtFile } from '../../system/own-package.js'

/** Returns the path of the studio, which is a page in one file. */
export const getStudioPath = (): string => builtFile('studio/studio.html')

/**
 * Returns the address of the studio, relative to a report, for a scenario of the package. The studio has no other scenarios.
 *
 * @param report - the path of the report
 */
export async function findStudioLink(
  scenario: Scenario,
  report: string,
): Promise<{ readonly studio?: string }> {
  const page = getStudioPath()
  if (!existsSync(page) || (await scenarioNamed(scenario.name)) !== scenario) return {}
  const path = relative(dirname(resolve(report)), page).split(sep)
  return { studio: path.map(encodeURIComponent).join('/') }
}
