/** Queries the test runner's mocks and loaded modules without executing any module. This uses private APIs, so results may be incomplete. */
import { createRequire, isBuiltin } from 'node:module'
import { pathToFileURL } from 'node:url'
import type { MemberImport } from '../../engine/kernel/member-state.js'
import { ScopeInspector } from '../../runs/search/reflection/scopes.js'
import { isOfPackage } from '../system/loops.js'
import type { CurrentTest } from '../campaign/current-test.js'
import {
  findJestNamespace,
  findJestRuntime,
  hasAutomaticMock,
  hasCjsMock,
  hasEsmMock,
  type JestRuntime,
} from './jest-runtime.js'

interface VitestMocker {
  getDependencyMock?(id: string): unknown
  importActual(id: string, importer: string): Promise<unknown>
}

interface VitestWorker {
  readonly rpc: {
    fetch(id: string, importer: undefined, environment: 'ssr'): Promise<{ readonly externalize?: string }>
  }
}

const getVitestMocker = (): VitestMocker | undefined =>
  Reflect.get(globalThis, '__vitest_mocker__') as VitestMocker | undefined

/** An indirect mock is one that the runner applies automatically, or one of a package's other entry point. */
type MockKind = 'explicit' | 'indirect'

/** Finds the mock that the test runner would apply to an import. @param resolved - the file to which the runner resolves the import */
export type MockFinder = (imported: MemberImport, resolved?: string) => Promise<MockKind | undefined>

export function createMockFinder({ runner }: CurrentTest): MockFinder {
  if (runner === 'vitest') return findVitestMock
  if (runner !== 'jest') return async (imported) => findNodeMock(imported)
  let runtime: JestRuntime | undefined
  return async (imported) => findJestMock((runtime ??= findJestRuntime(imported.from)!), imported)
}

async function findVitestMock({ from, file }: MemberImport, resolved = file): Promise<MockKind | undefined> {
  const names = [resolved, file, file.replace(/^node:/, '')]
  if (names.every((name) => getVitestMocker()?.getDependencyMock?.(name) === undefined)) return undefined
  const { rpc } = Reflect.get(globalThis, '__vitest_worker__') as VitestWorker
  // Mocks apply inside a package only if vitest inlines it.
  return isOfPackage(from) && (await rpc.fetch(from, undefined, 'ssr')).externalize ? undefined : 'explicit'
}

function findNodeMock({ from, id, file, isMockedInNode }: MemberImport): MockKind | undefined {
  // With a loader, each query is a call to another thread. So skip the many imports among the files of one package.
  if (isOfPackage(from) && id.startsWith('.')) return undefined
  if (isMockedInNode()) return 'explicit'
  return isOfPackage(file) && (isMockedInNode('import') || isMockedInNode('require')) ? 'indirect' : undefined
}

async function findJestMock(runtime: JestRuntime, { from, id }: MemberImport): Promise<MockKind | undefined> {
  const isEsm = runtime.unstable_shouldLoadAsEsm(from)
  if (isEsm && (await hasEsmMock(runtime, from, id))) return 'explicit'
  if (isEsm && isOfPackage(from)) return undefined
  if (hasCjsMock(runtime, from, id)) return 'explicit'
  return !isEsm && !isBuiltin(id) && hasAutomaticMock(runtime, from, id) ? 'indirect' : undefined
}

/** For each of `files` that the test runner has already loaded, returns the exports of the runner's copy, by path. */
export async function findRunnerModules(
  { runner }: CurrentTest,
  files: readonly string[],
): Promise<Map<string, unknown>> {
  const copies = new Map<string, unknown>()
  if (files.length === 0) return copies
  const jest = runner === 'jest' ? findJestRuntime(files[0]) : undefined
  const scripts = runner === 'jest' ? [] : (ScopeInspector.use((scopes) => scopes.loadedFiles()) ?? [])
  for (const file of files) {
    const url = pathToFileURL(file).href
    const required = createRequire(file).cache[file]
    // The runner's copy of a file is listed by URL, and a simulated node's copy by path. In a package, or if the path has a space or quote,
    // the node's copy is listed by URL too, so a second match is needed.
    const isImported =
      scripts.filter((one) => one === url).length > (isOfPackage(file) || /[\s'"]/.test(file) ? 1 : 0)
    const namespace = jest && findJestNamespace(jest, file)
    if (required !== undefined) copies.set(file, required.exports)
    else if (namespace !== undefined) copies.set(file, namespace)
    else if (isImported)
      copies.set(
        file,
        await (getVitestMocker()?.importActual(file, file) ?? import(url)).catch(() => undefined),
      )
  }
  return copies
}
