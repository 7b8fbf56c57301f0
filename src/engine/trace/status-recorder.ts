import type { Process } from '../kernel/process.js'
import type { ViewStatus } from './process-log.js'
import { getProcessTerm } from './state-log.js'
import { copyView, isLogEntryList, readProcessView, type ViewCopy } from './view.js'

/** Records the changes of role and decision that processes show with `toView`. */
export class StatusRecorder {
  private readonly last = new Map<string, ViewStatus>()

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
    const before = this.last.get(node)
    if (before && before.role === role && before.term === term && before.decision === decision) return
    const status = { position, node, role, term, decision }
    this.last.set(node, status)
    this.statuses.push(status)
  }
}

function describeLastFinalEntry(values: ViewCopy['values']): string | undefined {
  for (const [name, value] of Object.entries(values)) {
    const entry = isLogEntryList(value) ? value.findLast(({ isFinal }) => isFinal) : undefined
    if (entry) return `${entry.index === undefined ? name : `commits entry ${entry.index}`}: ${entry.text}`
  }
  return undefined
}
