import { INDENT, type Story } from '../../campaign/story-layout.js'
import { colour } from './print.js'

/** Returns a heading for the left column. */
export function label(text: string): string {
  return `  ${colour.dim(text.padEnd(INDENT - 2))}`
}

/** Returns the lines of a story with their headings. */
export function storyLines({ race, happened, hint = [], without = [] }: Story): string[] {
  return Object.entries({ race, happened, hint, without }).flatMap(([heading, lines]) =>
    lines.map((line, index) => `${label(index === 0 ? heading : '')}${line}`),
  )
}
