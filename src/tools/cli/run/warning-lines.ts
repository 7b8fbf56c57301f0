import type { Traffic } from 'seedbed/search'
import { trafficWarnings } from '../../campaign/warnings.js'
import { extension } from '../extension.js'
import { label } from '../output/layout.js'
import { colour } from '../output/print.js'

/**
 * Returns the tables of the answers of programs, and warnings about their traffic. Each part begins with an empty line.
 *
 * @param others - further warnings
 */
export function trafficLines(traffic: Traffic | undefined, others: readonly string[] = []): string[] {
  return [...(extension()?.answerLines(traffic) ?? []), ...warningLines(traffic, others)]
}

export function warningLines(traffic: Traffic | undefined, others: readonly string[] = []): string[] {
  const lines = [...trafficWarnings(traffic), ...others].map(
    (text) => `${label('warning')}${colour.yellow(text)}`,
  )
  return lines.length === 0 ? [] : ['', ...lines]
}
