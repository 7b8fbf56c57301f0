import { extname } from 'node:path'
import type { RunResult } from 'seedbed'
import { historyLines, type Operation } from 'seedbed/history'
import { tryWrite } from '../files/unwritten.js'
import { writeVerbatim } from '../../files/write-whole.js'
import { concealJson, concealSecrets } from '../../../runs/secrets/conceal.js'

/**
 * Writes the operations of the clients in one run, as JSON if the file name ends in `.json`, else as EDN.
 *
 * @returns false if the file cannot be written. The command reports this at the end
 */
export function writeHistory(path: string, { history }: RunResult): boolean {
  return tryWrite('--history', path, () =>
    writeVerbatim(path, `${serializeHistory(history, extname(path).toLowerCase())}\n`),
  )
}

function serializeHistory(history: readonly Operation[], ending: string): string {
  const json = ['.json', '.jsonl', '.ndjson'].includes(ending)
  const lines = [...historyLines(toJepsenHistory(history), json ? 'json' : 'edn')]
  if (!json) return concealSecrets(lines.join('\n'))
  const concealed = lines.map(concealJson)
  return ending === '.json' ? `[\n${concealed.join(',\n')}\n]` : concealed.join('\n')
}

/**
 * Converts a history to Jepsen's format. Clients are numbers, and a client gets a new number after an operation with an unknown
 * outcome. Times are in nanoseconds. A compare-and-set that changed nothing has failed.
 */
function toJepsenHistory(history: readonly Operation[]): Operation[] {
  const inOrder = [...history].sort((a, b) => a.invoked - b.invoked || a.id - b.id)
  const numbers = new Map<string | number, number>()
  for (const { process } of inOrder) if (!numbers.has(process)) numbers.set(process, numbers.size)
  const clients = numbers.size
  const atOnce = findBackToBackClients(inOrder)
  return inOrder.map((operation: Operation<{ f?: string } | undefined, unknown>) => {
    const { process, input, invoked, completed, outcome, output } = operation
    // If several clients end one operation and start the next at the same instant, line order cannot express the overlaps. Give them new numbers.
    if ((atOnce.get(invoked)?.size ?? 0) > 1 && atOnce.get(invoked)!.has(process))
      numbers.set(process, numbers.get(process)! + clients)
    const number = numbers.get(process)!
    if (outcome === 'info') numbers.set(process, number + clients)
    return {
      ...operation,
      process: number,
      invoked: toNanoseconds(invoked),
      ...(completed !== undefined && { completed: toNanoseconds(completed) }),
      ...(input?.f === 'cas' && outcome === 'ok' && output === false && { outcome: 'fail' as const }),
    }
  })
}

/** Returns, by time, the clients that start an operation at the same instant at which their last one ends. */
function findBackToBackClients(history: readonly Operation[]): Map<number, Set<string | number>> {
  const latest = new Map<string | number, number | undefined>()
  const found = new Map<number, Set<string | number>>()
  for (const { process, invoked, completed } of history) {
    if (latest.get(process) === invoked) found.set(invoked, (found.get(invoked) ?? new Set()).add(process))
    latest.set(process, completed)
  }
  return found
}

function toNanoseconds(ms: number): number {
  return Math.round(ms * 1e6)
}
