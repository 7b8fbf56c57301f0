import type { Box } from '../../../engine/trace/view.js'
import type { LogLine } from '../html/states.js'
import { section } from '../views/draw.js'
import { logsView } from '../views/logs.js'

/** The number of entries that fit into a row. */
const MOST = 7

/** Draws the logs of servers at a time. */
export function showLogs(
  root: Element,
  nodes: readonly string[],
  logs: readonly LogLine[],
  selected: number,
): void {
  const servers = [...new Set(logs.map(([, node]) => node))]
    .sort((a, b) => a - b)
    .map((server) => {
      const [, , first = 1, terms = [], committed = 0] =
        logs.findLast(([at, node]) => node === server && at <= selected) ?? []
      const log = terms
        .flatMap(([term, count]) => Array.from({ length: count }, () => term))
        .map((term, i): Box => ({ text: '', term, index: first + i, isFinal: first + i <= committed }))
      return { id: nodes[server], isDown: false, values: { log: log.length > 0 ? log : '–' } }
    })
  root.innerHTML = section('logs', logsView(servers, MOST))
}
