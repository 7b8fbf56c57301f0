import type { Traffic } from 'seedbed/search'
import { collectTrafficWarnings } from '../../../runs/search/campaign-warnings.js'
import { getExtension } from '../extension.js'
import { formatLabel } from '../output/layout.js'
import { colour } from '../output/print.js'

/**
 * Returns the response tables of hosted programs, and warnings about their traffic. Each part begins with an empty line.
 *
 * @param others - additional warnings
 */
export function formatTraffic(traffic: Traffic | undefined, others: readonly string[] = []): string[] {
  return [
    ...(getExtension()?.answerLines(traffic) ?? []),
    ...formatWarnings([...collectTrafficWarnings(traffic), ...others]),
  ]
}

export function formatWarnings(warnings: readonly string[]): string[] {
  const lines = warnings.map((text) => `${formatLabel('warning')}${colour.yellow(text)}`)
  return lines.length === 0 ? [] : ['', ...lines]
}
