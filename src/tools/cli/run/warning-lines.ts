import type { Traffic } from 'seedbed/search'
import { collectTrafficWarnings } from '../../../runs/search/campaign-warnings.js'
import { extension } from '../extension.js'
import { label } from '../output/layout.js'
import { colour } from '../output/print.js'

/**
 * Returns the response tables of hosted programs, and warnings about their traffic. Each part begins with an empty line.
 *
 * @param others - additional warnings
 */
export function trafficLines(traffic: Traffic | undefined, others: readonly string[] = []): string[] {
  return [
    ...(extension()?.answerLines(traffic) ?? []),
    ...warningLines([...collectTrafficWarnings(traffic), ...others]),
  ]
}

export function warningLines(warnings: readonly string[]): string[] {
  const lines = warnings.map((text) => `${label('warning')}${colour.yellow(text)}`)
  return lines.length === 0 ? [] : ['', ...lines]
}
