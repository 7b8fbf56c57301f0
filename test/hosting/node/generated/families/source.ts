import fc from 'fast-check'

export type Source = fc.Arbitrary<string>

/** Returns an arbitrary text whose gaps are arbitrary too. */
export function code(
  texts: TemplateStringsArray,
  ...gaps: readonly (fc.Arbitrary<unknown> | string)[]
): Source {
  const all = gaps.map((gap) => (typeof gap === 'string' ? fc.constant(gap) : gap))
  return fc.tuple(...all).map((values) => String.raw({ raw: texts }, ...values))
}

/** Chooses one. Shrinking prefers the first. */
export const oneOf = (...all: readonly (Source | string)[]): Source =>
  fc.oneof({ withCrossShrink: true }, ...all.map((one) => (typeof one === 'string' ? fc.constant(one) : one)))

/** Returns up to `most` statements. */
export const some = (one: Source, most: number, separator = '; '): Source =>
  fc.array(one, { maxLength: most, size: 'max' }).map((all) => all.join(separator))

/** The phase of the event loop in which a program begins to act. */
export const phase = oneOf(`'io'`, `'timer'`, `'immediate'`)

/** Runs statements at once, in a tick or in a promise: always before the next callback of the event loop. */
export const soon = (body: Source): Source =>
  fc
    .tuple(body, fc.constantFrom('$', 'process.nextTick(() => { $ })', 'Promise.resolve().then(() => { $ })'))
    .map(([text, frame]) => frame.replace('$', () => text))

/** Replaces each `#` by another number, so that lines of a log differ. */
export function numbered(source: string): string {
  let count = 0
  return source.replaceAll('#', () => String(++count))
}
