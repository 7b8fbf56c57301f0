/** Reads the steps of references to secrets that only files of 2.0.0, and of the builds before 3.0.0, contain. */
import { tryDecodeUri } from '../engine/input/index.js'
import { findCredentials } from '../runs/secrets/credentials.js'
import { BYTE_ENCODINGS, toBytes } from '../runs/secrets/encodings.js'
import { looksGenerated } from '../runs/secrets/names.js'

/** Returns the random texts in a value that counted as credentials: the long segments of URLs, and the other words of both cases with digits. */
function listRandomTexts(value: string): Partial<Record<string, string[]>> {
  const urls = value.match(/(?<=\b(?:http|ws)s?:\/\/[^/?\s]+)[/?][^\s"']*/g) ?? []
  const path = (urls.join(' ').match(/[\w-]{20,}/g) ?? []).filter(looksGenerated)
  const known = [...findCredentials(value)].flatMap(([name, text]) =>
    /^(?:argument|code|x-)/i.test(name) ? [] : text,
  )
  const word = (
    tryDecodeUri(value)
      .replaceAll(' -p', ' ')
      .match(/[A-Za-z\d]{12,}/g) ?? []
  )
    .filter((one) => [/[a-z]/, /[A-Z]/, /\d/].every((kind) => kind.test(one)) && looksGenerated(one))
    .filter((one) => ![...path, ...known].some((text) => text.includes(one)))
  return { path, word }
}

/** Returns the result of a former step, or undefined if the step is unknown or the text lacks its part. */
export function applyFormerStep(text: string, kind: string, argument: string): string | undefined {
  if (kind === 'basic') return BYTE_ENCODINGS.base64(toBytes(`${argument}:${text}`))
  if (kind === 'part') {
    const [name, number = 1] = argument.split('.')
    return listRandomTexts(text)[name]?.[Number(number) - 1]
  }
  // The digits that Base64 always has for a text that begins some bytes after a group of three.
  const [, encoding, offset] = /^(base64(?:url)?)\.([0-2])$/.exec(kind) ?? []
  if (encoding === undefined) return undefined
  const bytes = ' '.repeat(Number(offset)) + toBytes(text)
  return BYTE_ENCODINGS[encoding](bytes).slice(
    Math.ceil((Number(offset) * 4) / 3),
    Math.floor((bytes.length * 4) / 3),
  )
}
