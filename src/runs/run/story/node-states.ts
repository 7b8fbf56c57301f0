import { formatValue } from '../../../engine/input/index.js'
import type { SimNode } from '../../../engine/kernel/sim-node.js'
import { ProcessLog } from '../../../engine/trace/process-log.js'

const MAX_SERVERS = 10
const MAX_LINE_WIDTH = 100

/**
 * Describes each server's state on one line, for a timeout error. Fields that appear in the awaited condition's source text come first,
 * then those in which the servers differ.
 */
export function describeServers(nodes: readonly SimNode[], condition: string): string[] {
  const servers = nodes.filter(({ role, incarnation }) => role === 'server' && incarnation > 0)
  const states = servers.slice(0, MAX_SERVERS).map(formatNodeFields)
  const words = new Set(condition.match(/\w+/g))
  const differs = (name: string): boolean =>
    new Set(states.flatMap((fields) => fields.get(name) ?? [])).size > 1
  const rank = ([name, text]: readonly [string, string]): number =>
    words.has(name.replace(/^(exports|view)\./, ''))
      ? 0
      : (differs(name) ? 1 : 2) + (/^[[{]/.test(text) ? 2 : 0)
  const lines = states.map((fields, i) => {
    const { id, up, pauses, stopped } = servers[i]
    if (!up) return `${id} is down: ${stopped?.why}`
    const values = [...fields].sort((a, b) => rank(a) - rank(b)).map((field) => field.join(' '))
    const line = [`${id} is ${pauses.length > 0 ? 'paused' : 'up'}`, ...values].join(' · ')
    return line.length <= MAX_LINE_WIDTH
      ? line
      : `${line.slice(0, line.lastIndexOf(' · ', MAX_LINE_WIDTH))} …`
  })
  return servers.length > lines.length ? [...lines, `and ${servers.length - lines.length} more`] : lines
}

/** Formats a node's state as short strings: its process's fields or, for a real program, the state that it exposes as `view` or `exports`. */
function formatNodeFields({ id, role, timers, process, env }: SimNode): Map<string, string> {
  const log = new ProcessLog()
  const hasView = env?.host?.shownState !== undefined
  const state =
    env?.host && !hasView
      ? { process: { toJSON: () => ({ ...(process as { exports?: object } | null)?.exports }) }, env: {} }
      : { process, env }
  log.look({ id, role, timers, ...state }, 0)
  const fields = Object.entries(log.snapshots.at(0)?.fields ?? {})
  return new Map(
    fields.map(([name, value]) => [
      env?.host ? `${hasView ? 'view' : 'exports'}.${name}` : name,
      formatValue(value),
    ]),
  )
}
