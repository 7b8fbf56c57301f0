/** Records what members import, so that a test can compare it with the mocks and aliases of its runner. */
import type { MemberImport, ResolvedImport } from '../../../engine/kernel/member-state.js'
import { onMachine } from '../../../tools/system/paths.js'
import { reportUse } from '../../../tools/system/used-files.js'
import { forgetChangedFiles } from '../graph/compile.js'
import type { Graph } from '../graph/graph.js'
import { isOfNode } from '../graph/resolve.js'
import { isProbe, listEntryPoints, toResolvedImport } from '../graph/guarded-imports.js'

interface LogEntry {
  readonly imported: ResolvedImport
  readonly file: string
  /** The graph that has made the import last. Undefined if only other threads have made it. */
  graph?: Graph | undefined
}

interface ImportLog {
  /** The entries by importer and specifier. */
  readonly entries: Map<string, Map<string, LogEntry>>
  readonly onNew: ((imported: ResolvedImport) => void) | undefined
}

/** One log for each test that is running. */
const logs = new Set<ImportLog>()

/** Starts a log, and returns the function that ends it. */
export function logImports(onNew?: ImportLog['onNew']): () => MemberImport[] {
  const log: ImportLog = { entries: new Map(), onNew }
  forgetChangedFiles()
  logs.add(log)
  return () => {
    logs.delete(log)
    return [...log.entries.values()]
      .flatMap((byId) => [...byId.values()])
      .map(({ imported, file, graph }) => ({
        ...imported,
        lastExports: () => graph?.modules[file]?.exports,
        listEntryPoints: () => listEntryPoints(onMachine(imported.from), imported.id, file),
      }))
  }
}

export function recordImport(from: string, id: string, file: string, graph?: Graph): void {
  for (const { entries, onNew } of isProbe() ? [] : logs) {
    const byId = entries.get(from) ?? new Map<string, LogEntry>()
    const known = byId.get(id)
    if (known?.file === file) known.graph = graph ?? known.graph
    else {
      const imported = toResolvedImport(from, id, file)
      entries.set(from, byId.set(id, { imported, file, graph }))
      onNew?.(imported)
    }
  }
}

export function addWorkerImport({ from, id, file }: ResolvedImport): void {
  if (!isOfNode(file)) reportUse({ path: onMachine(file) })
  recordImport(onMachine(from), id, isOfNode(file) ? file : onMachine(file))
}
