import { relative } from 'node:path'
import { truncate } from '../../../engine/input/short-text.js'
import type { UnreachedLines } from './switchboard.js'

/** Formats a source location, such as `raft.ts:12-15`. */
export const formatLineRange = ({
  file,
  line,
  lastLine = line,
}: {
  file: string
  line: number
  lastLine?: number
}): string => `${relative('', file)}:${line}${lastLine > line ? `-${lastLine}` : ''}`

/** Returns a heading, and a line for each piece of code that no run has reached. */
export function formatUnreachedLines(unreached: readonly UnreachedLines[]): string[] {
  if (unreached.length === 0) return ['each statement of your processes has run at least once']
  const width = Math.max(...unreached.map((one) => formatLineRange(one).length))
  // Callers indent the lines, which then have at most 100 columns unless the paths are very long.
  const most = Math.min(70, Math.max(20, 94 - width))
  return [
    'no run has reached:',
    ...unreached.map((one) => `  ${formatLineRange(one).padEnd(width)}  ${truncate(one.code, most)}`),
  ]
}
