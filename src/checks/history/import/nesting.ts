/** The maximum nesting depth of a value. Parsers and checkers are recursive, and Node's stack overflows at about 2,000 levels. */
export const MAX_NESTING_DEPTH = 1000

/** Matches one token of EDN or JSON: a string, an EDN character such as `\{`, a bracket, or a word such as `#inst`. */
const TOKEN_PATTERN = /"[^"\\]*(?:\\.[^"\\]*)*"|\\.|[[({]|[\])}]|[^\s,"\\[\](){}]+/gs

/** @throws Error if the brackets and tags of an EDN or JSON text are nested too deeply */
export function assertNesting(text: string): void {
  if (!mayBeTooDeep(text)) return
  let brackets = 0
  let tags = 0
  for (const [token] of text.matchAll(TOKEN_PATTERN)) {
    if ('[({'.includes(token)) brackets++
    else if ('])}'.includes(token)) brackets--
    tags = token.length > 1 && token.startsWith('#') ? tags + 1 : 0
    if (brackets + tags > MAX_NESTING_DEPTH)
      throw new Error(`found a value that is nested too deeply; expected at most ${MAX_NESTING_DEPTH} levels`)
  }
}

/** Counts opening brackets and tags, as an upper bound on the depth. For long arrays of numbers, this is much faster than tokenizing. */
const mayBeTooDeep = (text: string): boolean =>
  text.length > MAX_NESTING_DEPTH && (text.match(/[[({#]/g)?.length ?? 0) > MAX_NESTING_DEPTH
