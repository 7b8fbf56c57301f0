import type { Traffic } from 'seedbed/search'
import { collectTrafficWarnings } from '../../../runs/search/campaign-warnings.js'
import { getExtension } from '../extension.js'
import { formatLabel } from '../output/layout.js'
import { colour } from '../output/print.js'
import { type Reason } from '../../../runs/search/verdict.js'
import { withRelativePaths } from '../../files/relative-paths.js'
import { wrapWords } from '../output/table.js'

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

/** Returns the lines of the gaps among the reasons. The line to paste is never wrapped. */
export const formatGapReasons = (reasons: readonly Reason[]): string[] =>
  reasons.flatMap(({ gap, message }) => {
    if (gap === undefined) return []
    const lines = withRelativePaths(message).split('\n')
    const wrapped = [...lines.slice(0, -1).flatMap((line) => wrapWords(line.split(' '), 88)), lines.at(-1)!]
    return ['', ...wrapped.map((line, i) => formatLabel(i === 0 ? 'gap' : '') + line)]
  })
