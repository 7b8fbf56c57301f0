import stringWidth from 'string-width'
import { concealSecrets } from '../../../runs/secrets/conceal.js'

/** Returns the number of columns that a text takes on a terminal. The library is slow, and plain ASCII does not need it. */
export function measureWidth(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : stringWidth(text)
}

/** Breaks a line into lines of at most `width` columns: at spaces if possible, else within a word. */
export function wrapLine(line: string, width: number): string[] {
  const lines: string[] = []
  let last = ''
  for (const character of concealSecrets(line)) {
    if (measureWidth(last + character) <= width) {
      last += character
      continue
    }
    const space = character === ' ' ? last.length : last.lastIndexOf(' ')
    const end = space > last.length / 3 ? space : last.length
    lines.push(last.slice(0, end).trimEnd())
    last = (last.slice(end) + character).trimStart()
  }
  return last === '' && lines.length > 0 ? lines : [...lines, last]
}

/** Breaks a text into lines, between effects, fields or words if possible. Further lines are indented. */
export const wrapWithIndent = (head: string, text: string, width: number): string[] =>
  wrapUnconcealed(head, concealSecrets(text), width)

/** Does the same for lines that are only counted. The filter of secrets reads the whole environment at each call. */
export function wrapUnconcealed(head: string, text: string, width: number): string[] {
  const lines: string[] = []
  let margin = head
  let rest = text
  for (let room = width - margin.length; rest.length > room && room > 0; room = width - margin.length) {
    const gaps = [' ⇒ ', ' · ', ', ', ' '].map((mark) => rest.lastIndexOf(mark, room - 1) + mark.indexOf(' '))
    const end = gaps.find((gap) => gap > room * 0.6) ?? room
    lines.push(`${margin}${rest.slice(0, end)}`)
    ;[margin, rest] = [' '.repeat(head.length + 2), rest.slice(end).trimStart()]
  }
  return [...lines, `${margin}${rest}`.slice(0, width)]
}
