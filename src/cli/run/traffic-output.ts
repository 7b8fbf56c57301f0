import type { RouteAnswers, Traffic } from 'seedbed/search'
import { label } from '../output/describe.js'
import { colour } from '../output/print.js'
import { count, table } from '../output/table.js'

const MOST_ROWS = 12
/** The longest route, and the largest number of statuses in a row. With them a row fits into 100 columns. */
const LONGEST = 36
const MOST_STATUSES = 4

/** Returns a table of the answers by route and status, and a line with the servers that no request reached. Each part begins with an empty line. */
export function trafficLines({ answers, unreached }: Traffic = { answers: [], unreached: [] }): string[] {
  const rows = answers.slice(0, MOST_ROWS).map(rowOf)
  const more = answers.length - rows.length
  return [
    ...(rows.length > 0 ? ['', table(['server', 'route', 'from', 'answers'], rows)] : []),
    ...(more > 0 ? [`  and ${more} more ${more === 1 ? 'route' : 'routes'}; --json lists all`] : []),
    ...(unreached.length > 0
      ? ['', `${label('warning')}${colour.yellow(`no request reached ${unreached.join(', ')}`)}`]
      : []),
  ]
}

function rowOf({ server, route, from, statuses }: RouteAnswers): string[] {
  const all = Object.entries(statuses)
  const frequent = [...all].sort(([, a], [, b]) => b - a).slice(0, MOST_STATUSES)
  const texts = all.filter((one) => frequent.includes(one)).map(([status, times]) => `${status} ×${count(times)}`)
  const shown = route.length > LONGEST ? `${route.slice(0, LONGEST - 1)}…` : route
  return [server, shown, from, [...texts, ...(all.length > texts.length ? ['…'] : [])].join(', ')]
}
