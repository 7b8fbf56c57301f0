import type { DataTables } from '../../hosting/server/index.js'
import { unescaped } from './json.js'
import { leavesOf } from './operation.js'
import { ENVELOPE, RESET_MAIL, TOKEN_IN_PATH, TOKEN_IN_QUERY, TOKEN_IN_TEXT } from './words/answers.js'

const textsIn = (row: unknown): string[] =>
  leavesOf(row).flatMap(([keys, text]) =>
    keys.some((key) => ENVELOPE.is(key)) ? [] : [...keys, text].join(': '),
  )

/** The forms of tokens, the most reliable first. */
const TOKENS = [TOKEN_IN_QUERY, TOKEN_IN_PATH, TOKEN_IN_TEXT]

/** Undoes quoted-printable, and the entities that templates write for the signs of a link. */
const decoded = (raw: string): string =>
  (raw.includes('=3D') ? raw.replace(/=\r?\n/g, '').replaceAll('=3D', '=') : raw)
    .replace(/&#x3D;|&#61;/gi, '=')
    .replace(/&#x2F;/gi, '/')

/** Returns the texts of the last mails, messages and calls to stubs, the latest first. */
export const mailsIn = (sent: DataTables): string[] =>
  Object.values(sent)
    .flatMap((rows) => rows.slice(-30))
    .map((row) => decoded(textsIn(row).join('\n').slice(0, 200_000)))
    .reverse()

/**
 * Returns the tokens in mails, messages and calls to stubs. The latest that is for this address and has this purpose comes first.
 *
 * @param isReset - whether the token should reset a password
 */
export function tokensIn(sent: DataTables, address: string, isReset: boolean): string[] {
  const score = (text: string): number =>
    Number(RESET_MAIL.test(text) === isReset) * 2 + Number(text.includes(address))
  const tokens = mailsIn(sent)
    .sort((a, b) => score(b) - score(a))
    .flatMap((text) => {
      const found =
        TOKENS.map((pattern) => [...text.matchAll(pattern)]).find(({ length }) => length > 0) ?? []
      return found.map(([, token]) => unescaped(token.replace(/\.$/, '')))
    })
  return [...new Set(tokens)]
}
