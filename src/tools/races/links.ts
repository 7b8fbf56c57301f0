import type { HttpAnswer, HttpRequest } from './requests/source.js'

/** Matches a link: the position of an answer, its part, and the place in this part. `|url` marks a value that is encoded for a URL. */
export const LINK = /\{\{seedbed:(\d+):(json|cookie|header):([^|}]*)(\|url)?\}\}/g

/** Returns the value of an answer that a link names: by a JSON pointer, or by the name of a cookie or a header. */
export function valueIn(answer: HttpAnswer, part: string, place: string): unknown {
  if (part === 'header') return answer.headers[place]
  if (part === 'cookie') return cookiesOf(answer).findLast(([name]) => name === place)?.[1]
  return place
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'))
    .reduce<unknown>(
      (at, key) => (at as Readonly<Record<string, unknown>> | null | undefined)?.[key],
      answer.json,
    )
}

/** Returns a request with the values of these answers in place of its links. */
export function filled(request: HttpRequest, answers: readonly (HttpAnswer | undefined)[]): HttpRequest {
  return mapped(request, (text) =>
    text.replace(LINK, (_, n: string, part: string, place: string, encoding?: string) => {
      const answer = answers[Number(n)]
      const value = String((answer && valueIn(answer, part, place)) as string | undefined)
      return encoding === undefined ? value : encodeURIComponent(value)
    }),
  )
}

const cookiesOf = ({ headers }: HttpAnswer): [string, string][] =>
  [headers['set-cookie'] ?? []]
    .flat()
    .map((line) => /^([^=]*)=?([^;]*)/.exec(line)!.slice(1) as [string, string])

function mapped(request: HttpRequest, change: (text: string) => string): HttpRequest {
  const { url, headers, body } = request
  return {
    ...request,
    url: change(url),
    headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, change(value)])),
    ...(body !== undefined && { body: change(body) }),
  }
}
