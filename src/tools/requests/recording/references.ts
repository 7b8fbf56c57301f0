/** References to private values, such as `{{recorded-value-3|json|url}}`. The script of a finding contains this file, so it imports nothing. */

/** Matches a reference: the name of its value, an ending for it, and its encodings from the innermost on. */
export const REFERENCE = /\{\{(recorded-value-\d+)(?:\+(\w+))?((?:\|(?:json|url|form|bytes))*)\}\}/g

const ENCODINGS: Readonly<Record<string, (text: string) => string>> = {
  json: (text) => JSON.stringify(text).slice(1, -1),
  url: (text) => encodeURIComponent(Buffer.from(text).toString()),
  form: (text) => String(new URLSearchParams({ x: text })).slice(2),
  bytes: (text) => Buffer.from(text).toString('latin1'),
}

/** Returns a text with values in place of its references. Those without a value stay. */
export function withValues(text: string, valueOf: (name: string) => string | undefined): string {
  return text.replace(
    REFERENCE,
    (whole, name: string, ending: string | undefined = '', encodings: string) => {
      const value = valueOf(name)?.replace(/(?=@)|$/, ending)
      if (value === undefined) return whole
      return encodings
        .split('|')
        .slice(1)
        .reduce((inner, one) => ENCODINGS[one](inner), value)
    },
  )
}
