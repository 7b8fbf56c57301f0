import { formatExplanation, INDENT, type ExplanationLines } from '../../campaign/explanation-layout.js'
import { colour } from './print.js'

/** Returns a heading for the left column. */
export function formatLabel(text: string): string {
  return `  ${colour.dim(`${text} `.padEnd(INDENT - 2))}`
}

export const formatLabelledExplanation = (story: ExplanationLines, advice: string | undefined): string[] =>
  formatExplanation(story, formatLabel, advice)
