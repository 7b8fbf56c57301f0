import type { RouteAnswers, Traffic } from 'seedbed/search'
import { truncate } from '../../../engine/input/short-text.js'
import { escapeUnprintable } from '../../../tools/report/text/safe-text.js'
import { formatThousands, formatTable } from '../../../tools/cli/output/table.js'

const MAX_ROWS = 12
/** The longest route, and the largest number of statuses in a row. With them a row fits into 100 columns. */
const LONGEST = 36
const MAX_STATUSES = 4
const MAX_REASONS = 5

/** Returns a table of the answers by route and status, and one of the reasons of server errors. Each begins with an empty line. */
export function answerLines(traffic: Traffic | undefined): string[] {
  const { answers = [], reasons = [] } = traffic ?? {}
  const rows = answers.slice(0, MAX_ROWS).map(rowOf)
  const more = answers.length - rows.length
  return [
    ...(rows.length > 0 ? ['', formatTable(['server', 'route', 'from', 'answers'], rows)] : []),
    ...(more > 0 ? [`  and ${more} more ${more === 1 ? 'route' : 'routes'}; --json lists all`] : []),
    ...reasonLines(reasons),
  ]
}

function reasonLines(reasons: NonNullable<Traffic['reasons']>): string[] {
  if (reasons.length === 0) return []
  const rows = reasons
    .slice(0, MAX_REASONS)
    .map(({ server, status, times, body }) => [
      server,
      `${status} ×${formatThousands(times)}`,
      bodyCell(body),
    ])
  const more = reasons.length - rows.length
  return [
    '',
    formatTable(['server', 'answers', 'reason'], rows),
    ...(more > 0 ? [`  and ${more} more ${more === 1 ? 'reason' : 'reasons'} in --json`] : []),
  ]
}

/** Returns a body in lines of at most 70 characters. The message of a JSON body often comes last, so none is cut. */
function bodyCell(body: string): string {
  const lines = escapeUnprintable(body).match(/\S.{0,69}(?= |$)|\S{1,70}/gu)
  return lines?.join('\n') ?? '(no body)'
}

function rowOf({ server, route, from, statuses }: RouteAnswers): string[] {
  const all = Object.entries(statuses)
  const frequent = [...all].sort(([, a], [, b]) => b - a).slice(0, MAX_STATUSES)
  const texts = all
    .filter((one) => frequent.includes(one))
    .map(([status, times]) => `${status} ×${formatThousands(times)}`)
  const shown = truncate(route, LONGEST)
  return [server, shown, from, [...texts, ...(all.length > texts.length ? ['…'] : [])].join(', ')]
}
