import type { Process } from '../kernel/process.js'
import type { ViewStatus } from './process-log.js'
import { getProcessTerm } from './state-log.js'
import {
  copyView,
  formatViewValue,
  isLogEntryList,
  isQuorum,
  readProcessView,
  type ViewCopy,
} from './view.js'

/** Records the roles, decisions and values that processes show with `toView`. */
export class StatusRecorder {
  private readonly last = new Map<string, string>()

  constructor(private readonly statuses: ViewStatus[]) {}

  /** @param position - the number of trace events so far */
  look(node: string, process: Process, position: number): void {
    const view = readProcessView(process)
    if (view === undefined) return
    const { role, values } = copyView(view)
    const epoch = getProcessTerm(view)
    const term = epoch && `${epoch.name} ${epoch.number}`
    const decision =
      typeof view.decision === 'string' ? `decides ${view.decision}` : describeLastFinalEntry(values)
    const texts = Object.entries(values).flatMap(([name, value]) =>
      isQuorum(value) || name === epoch?.name || name === 'decision'
        ? []
        : [[name, formatViewValue(value)] as const],
    )
    const entries =
      Object.values(values)
        .find(isLogEntryList)
        ?.filter(({ index }) => index !== undefined) ?? []
    const key = JSON.stringify([role, term, decision, texts, entries.at(-1)?.index])
    if (this.last.get(node) === key) return
    this.last.set(node, key)
    this.statuses.push({ position, node, role, term, decision, entries, values: Object.fromEntries(texts) })
  }
}

function describeLastFinalEntry(values: ViewCopy['values']): string | undefined {
  for (const [name, value] of Object.entries(values)) {
    const entry = isLogEntryList(value) ? value.findLast(({ isFinal }) => isFinal) : undefined
    if (entry) return `${entry.index === undefined ? name : `commits entry ${entry.index}`}: ${entry.text}`
  }
  return undefined
}
