import stringWidth from 'string-width'

/** Returns the number of columns that a text takes on a terminal. The library is slow, and plain ASCII does not need it. */
export function widthOf(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : stringWidth(text)
}

/** Breaks a line into lines of at most `width` columns: at spaces if possible, else within a word. */
export function folded(line: string, width: number): string[] {
  const lines: string[] = []
  let last = ''
  for (const character of line) {
    if (widthOf(last + character) <= width) {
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
