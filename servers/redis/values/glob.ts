import escapeStringRegexp from 'escape-string-regexp'

const known = new Map<string, RegExp>()

/** Returns the regular expression for a pattern of keys or channels, such as `user:*`. */
export function glob(pattern: string): RegExp {
  let found = known.get(pattern)
  if (found === undefined) known.set(pattern, (found = new RegExp(`^${translated(pattern)}$`, 's')))
  return found
}

function translated(pattern: string): string {
  let text = ''
  for (let at = 0; at < pattern.length; at++) {
    const letter = pattern[at]
    if (letter === '*') text += '.*'
    else if (letter === '?') text += '.'
    else if (letter === '\\' && at + 1 < pattern.length) text += escapeStringRegexp(pattern[++at])
    else if (letter === '[') {
      const [, not, letters] = /^\[(\^?)((?:\\.|[^\]\\])*)\]?/s.exec(pattern.slice(at))!
      at = pattern.indexOf(']', at + 1 + not.length + letters.length)
      if (at < 0) at = pattern.length
      const ranges = letters.replace(/\\(.)|([\]\\^[])/gs, (_, escaped: string, plain: string) =>
        escapeStringRegexp(escaped ?? plain),
      )
      text += ranges === '' ? (not ? '.' : '(?!)') : `[${not}${ranges}]`
    } else text += escapeStringRegexp(letter)
  }
  return text
}
