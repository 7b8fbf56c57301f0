import { formatGap, type Gap } from '../../../engine/input/gap.js'
import { withRelativePaths } from '../../files/relative-paths.js'
import { formatLabel } from './layout.js'
import { wrapWords } from './table.js'

/** Returns the lines of gaps. The last line of each is to be pasted, so it is never wrapped. */
export const formatGaps = (gaps: readonly Gap[], owner?: string): string[] =>
  gaps.flatMap((gap) => {
    const lines = withRelativePaths(formatGap(gap, owner)).split('\n')
    const wrapped = [...lines.slice(0, -1).flatMap((line) => wrapWords(line.split(' '), 88)), lines.at(-1)!]
    return ['', ...wrapped.map((line, i) => formatLabel(i === 0 ? 'gap' : '') + line)]
  })
