/** The longest values that a reader can compare at a glance, in characters. */
const MAX_SHORT_LENGTH = 60
/** The number of characters that are shown on each side of a difference. */
const CONTEXT_LENGTH = 20

/** Returns a remark that shows where two JSON texts differ, or an empty string if they are short or equal. The order of fields is ignored. */
export function formatFirstDifference(first = 'null', second = 'null'): string {
  if (Math.max(first.length, second.length) <= MAX_SHORT_LENGTH) return ''
  const [a, b] = [first, second].map(sortFields)
  if (a === b) return ''
  let common = 0
  while (a[common] === b[common]) common++
  const [from, to] = [Math.max(0, common - CONTEXT_LENGTH), common + CONTEXT_LENGTH]
  const excerpt = (text: string): string =>
    `${from > 0 ? '…' : ''}${text.slice(from, to).replaceAll('`', '\\u0060')}${to < text.length ? '…' : ''}`
  return ` (first difference: \`${excerpt(a)}\` versus \`${excerpt(b)}\`)`
}

function sortFields(json: string): string {
  try {
    return JSON.stringify(JSON.parse(json), (_, value: unknown) =>
      typeof value === 'object' && value !== null && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
        : value,
    )
  } catch {
    // A state that JSON cannot represent is compared as text.
    return json
  }
}
