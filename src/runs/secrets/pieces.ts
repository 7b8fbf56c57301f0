/** Finds the pieces of secrets that remain when a text is cut or wrapped. */

/** The place of a secret in a text. */
export interface Span<T> {
  readonly of: T
  readonly from: number
  readonly to: number
}

/** The shortest piece that counts at the mark of a cut. */
const MIN_CUT_LENGTH = 4
/** The shortest piece that counts anywhere. Each such piece contains a whole block. */
const MIN_LENGTH = 16
const BLOCK = MIN_LENGTH / 2
/** Matches the mark of a cut, and an escape sequence that it has divided. */
const CUT = /(?:%[\dA-F]?|\\(?:[ux][\da-f]{0,3})?)? ?(?:…|\.{3}) ?/g
/** Matches the stretches of a secret that have no structure, unlike a URL or a sentence. */
const UNSTRUCTURED = new RegExp(String.raw`(?<![\w+/=-])(?!//)[\w+/=-]{${MIN_LENGTH},}`, 'g')

/** Returns the length of the longest end of `first` with which `second` begins, or 0 if it is too short to count. */
function measureOverlap(first: string, second: string): number {
  if (second.length < MIN_CUT_LENGTH) return 0
  const start = second.slice(0, MIN_CUT_LENGTH)
  for (
    let at = first.indexOf(start, first.length - second.length);
    at !== -1;
    at = first.indexOf(start, at + 1)
  )
    if (second.startsWith(first.slice(at))) return first.length - at
  return 0
}

export class Pieces<T> {
  /** The stretches that contain each block, with its position. */
  private readonly blocks = new Map<string, { of: T; stretch: string; at: number }[]>()
  private readonly blockPattern: RegExp

  constructor(private readonly secrets: readonly { readonly of: T; readonly text: string }[]) {
    for (const { of, text } of secrets)
      for (const stretch of text.match(UNSTRUCTURED) ?? [])
        for (let at = 0; at + BLOCK <= stretch.length; at += BLOCK) {
          const block = stretch.slice(at, at + BLOCK)
          this.blocks.set(block, [...(this.blocks.get(block) ?? []), { of, stretch, at }])
        }
    this.blockPattern = new RegExp(
      `(?=(${[...this.blocks.keys()].join('|').replaceAll('+', '\\+') || '(?!)'}))`,
      'g',
    )
  }

  /** @param isCut - whether the text is decoded bytes that may begin or end within a secret */
  find(text: string, isCut = false): Span<T>[] {
    // Node prints a short array of bytes in rows of three. Every second byte of UTF-16 is 0.
    const isRow = isCut && text.length >= (text.includes('\0') ? BLOCK : 3)
    const { of } = (isRow && this.secrets.find((secret) => secret.text.includes(text))) || {}
    if (of !== undefined) return [{ of, from: 0, to: text.length }]
    const cuts = Array.from(text.matchAll(CUT), ({ 0: mark, index }) => [index, index + mark.length])
    if (isCut) cuts.push([text.length, 0])
    return [...cuts.flatMap(([end, start]) => this.findAtCut(text, end, start)), ...this.findLong(text)]
  }

  /** Returns the beginnings of secrets before `end`, and the ends of secrets after `start`. */
  private findAtCut(text: string, end: number, start: number): Span<T>[] {
    const [before, after] = [text.slice(0, end), text.slice(start)]
    const spans: Span<T>[] = []
    for (const { of, text: secret } of this.secrets) {
      const [head, tail] = [measureOverlap(before, secret), measureOverlap(secret, after)]
      if (head > 0) spans.push({ of, from: end - head, to: end })
      // A URL often ends with an ordinary word.
      if (!/^[a-z]{0,11}$/.test(after.slice(0, tail))) spans.push({ of, from: start, to: start + tail })
    }
    return spans
  }

  private findLong(text: string): Span<T>[] {
    const spans: Span<T>[] = []
    for (const { 1: block, index } of text.matchAll(this.blockPattern))
      for (const { of, stretch, at } of this.blocks.get(block)!) {
        if (index < (spans.at(-1)?.to ?? 0)) break
        let [from, to] = [index, index + BLOCK]
        while (from > 0 && text[from - 1] === stretch[at + from - 1 - index]) from--
        while (to < text.length && text[to] === stretch[at + to - index]) to++
        if (to - from >= MIN_LENGTH) spans.push({ of, from, to })
      }
    return spans
  }
}
