import type { RunResult } from 'seedbed'
import { decisiveLines, type DecisiveLinesOptions } from 'seedbed/report'

/** Returns the rows of a failure without the header and the alignment. Each row has all its effects, and one line. */
export const rowTexts = (result: RunResult, options: DecisiveLinesOptions = {}): string[] =>
  decisiveLines(result, { width: 1000, ...options })
    .slice(1)
    .map((line) => line.trim().replace(/ +/g, ' '))
