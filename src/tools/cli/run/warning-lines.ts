import type { Traffic } from 'seedbed/search'
import { getExtension } from '../extension.js'
import { formatLabel } from '../output/layout.js'
import { colour } from '../output/print.js'

/**
 * Returns the response tables of hosted programs, and these warnings. Each part begins with an empty line.
 */
export function formatTraffic(traffic: Traffic | undefined, warnings: readonly string[] = []): string[] {
  return [...(getExtension()?.answerLines(traffic) ?? []), ...formatWarnings(warnings)]
}

export function formatWarnings(warnings: readonly string[]): string[] {
  const lines = warnings.map((text) => `${formatLabel('warning')}${colour.yellow(text)}`)
  return lines.length === 0 ? [] : ['', ...lines]
}
