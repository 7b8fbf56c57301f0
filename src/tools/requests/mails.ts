import type { DataTables } from '../../hosting/server/index.js'
import { isScalar } from './operation.js'

const textsIn = (value: unknown, depth = 0): string[] =>
  isScalar(value)
    ? [String(value)]
    : typeof value === 'object' && value !== null && depth < 6
      ? Object.entries(value).flatMap(([key, one]) =>
          /^(message-?id|date|id|headers)$/i.test(key)
            ? []
            : textsIn(one, depth + 1).map((text) => `${key}: ${text}`),
        )
      : []

/** The forms of tokens, the most reliable first: in the query of a link, at the end of its path, and after a word that announces them. */
const TOKENS = [
  /[?&](?:amp;)?\w*(?:token|hash|code|key|otp)\w*=([\w.~%+-]{4,})/gi,
  /https?:\/\/[^\s"'<>]{1,300}\/((?=[\w.~-]*\d)[\w.~-]{16,})(?=[\s"'<>?\\)\]]|$)/g,
  /(?:code|otp|pin|token)\b(?:<[^<>]{0,300}>|[^\d<]){0,80}?\b(\d{4,8}|(?=[\w.-]*\d)[\w.-]{16,}|(?=[A-Z]*\d)[A-Z\d]{6,10})\b/gi,
]

/**
 * Returns the tokens in mails, messages and calls to stubs. The latest that is for this address and has this purpose comes first.
 *
 * @param isReset - whether the token should reset a password
 */
export function tokensIn(sent: DataTables, address: string, isReset: boolean): string[] {
  const mails = Object.values(sent)
    .flatMap((rows) => rows.slice(-30))
    .map((row) => textsIn(row).join('\n').slice(0, 200_000))
    .reverse()
  const score = (text: string): number =>
    Number(/reset|forgot|recover|password-?change/i.test(text) === isReset) * 2 +
    Number(text.includes(address))
  const tokens = mails
    .sort((a, b) => score(b) - score(a))
    .flatMap((raw) => {
      const text = (raw.includes('=3D') ? raw.replace(/=\r?\n/g, '').replaceAll('=3D', '=') : raw)
        .replace(/&#x3D;|&#61;/gi, '=')
        .replace(/&#x2F;/gi, '/')
      const found =
        TOKENS.map((pattern) => [...text.matchAll(pattern)]).find(({ length }) => length > 0) ?? []
      return found.map(([, token]) =>
        token
          .replace(/\.$/, '')
          .replace(/%([0-7][\da-f])/gi, (_, code: string) => String.fromCharCode(parseInt(code, 16))),
      )
    })
  return [...new Set(tokens)]
}
