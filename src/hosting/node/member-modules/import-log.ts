/** Records what the project's files import in members, so that a test can compare it with the mocks and aliases of its runner. */
import type { MemberImport } from '../../../engine/kernel/member-state.js'
import { onHost } from '../../../tools/system/paths.js'
import { forgetChangedFiles } from '../graph/compile.js'
import type { Graph } from '../graph/graph.js'
import { isOfNode } from '../graph/resolve.js'
import { pathToFileURL } from 'node:url'

/** One log for each test that is running. */
const logs = new Set<Map<string, MemberImport>>()

/** Starts a log, and returns the function that ends it. */
export function logImports(): () => MemberImport[] {
  const log = new Map<string, MemberImport>()
  forgetChangedFiles()
  logs.add(log)
  return () => (logs.delete(log), [...log.values()])
}

export function recordImport(from: string, id: string, file: string, graph: Graph): void {
  for (const log of logs)
    log.set(`${from}\0${id}`, {
      from: onHost(from),
      id,
      file: isOfNode(file) ? file : onHost(file),
      lastExports: () => graph.modules[file]?.exports,
      isMockedInNode: () => isMockedInNode(file),
    })
}

function isMockedInNode(file: string): boolean {
  return import.meta
    .resolve(isOfNode(file) ? file : pathToFileURL(onHost(file)).href)
    .includes('node-test-mock')
}
