/** Queries the test runner's mocks and loaded modules without executing any module. This uses private APIs, so results may be incomplete. */
import { createRequire, isBuiltin } from 'node:module'
import { pathToFileURL } from 'node:url'
import type { ResolvedImport } from '../../../engine/kernel/member-state.js'
import { ScopeInspector } from '../../../runs/search/reflection/scopes.js'
import { isOfPackage } from '../../system/loops.js'
import type { CurrentTest } from '../current-test.js'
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
  resolveMocks?(): Promise<void>
  importActual(id: string, importer: string): Promise<unknown>
}

interface VitestWorker {
  readonly rpc: {
    fetch(id: string, importer: undefined, environment: 'ssr'): Promise<{ readonly externalize?: string }>
  }
}

const getVitestMocker = (): VitestMocker | undefined =>
  Reflect.get(globalThis, '__vitest_mocker__') as VitestMocker | undefined

/** An import, with the files that `import` and `require` would each load for it, if it names a package. */
type Import = ResolvedImport & { readonly listEntryPoints?: () => string[] }

/** Returns whether the test runner would apply a mock to an import, or to the other entry point of its package. */
export type MockFinder = (imported: Import) => boolean

export async function createMockFinder({ runner }: CurrentTest): Promise<MockFinder> {
  // Vitest registers the mock of `vi.doMock` only at its next import.
  await getVitestMocker()?.resolveMocks?.()
  let runtime: JestRuntime | undefined
  const find: MockFinder =
    runner === 'vitest'
      ? hasVitestMock
      : runner === 'jest'
        ? (imported) => hasJestMock((runtime ??= findJestRuntime(imported.from)!), imported)
        : await createNodeMockFinder()
  const known = new Map<string, boolean>()
  return (imported) => {
    const key = [imported.from, imported.id, imported.file].join('\0')
    try {
      if (!known.has(key)) known.set(key, find(imported))
    } catch {
      // If the runner cannot resolve the import, it has no mock for it.
      known.set(key, false)
    }
    return known.get(key)!
  }
}

const hasVitestMock: MockFinder = ({ file, listEntryPoints }) =>
  [file, file.replace(/^node:/, ''), ...(listEntryPoints?.() ?? [])].some(
    (name) => getVitestMocker()?.getDependencyMock?.(name) !== undefined,
  )

/** Returns whether vitest leaves a file of a package to Node, so that no mock applies to its imports. */
export async function isExternalToVitest(file: string): Promise<boolean> {
  const { rpc } = Reflect.get(globalThis, '__vitest_worker__') as VitestWorker
  return Boolean((await rpc.fetch(file, undefined, 'ssr')).externalize)
}

/** Returns `import.meta.resolve`. The CommonJS build has no `import.meta`, and would turn a plain `import()` into `require`. */
async function loadResolver(): Promise<(specifier: string) => string> {
  // oxlint-disable-next-line no-implied-eval -- the text is constant
  const load = new Function('url', 'return import(url)') as (url: string) => Promise<{ default: never }>
  return (await load('data:text/javascript,export default import.meta.resolve')).default
}

async function createNodeMockFinder(): Promise<MockFinder> {
  // Node has mocks of modules only with this option.
  if (![...process.execArgv, process.env.NODE_OPTIONS].join().includes('test-module-mocks'))
    return () => false
  const resolve = await loadResolver()
  return ({ from, id, file, listEntryPoints }) =>
    // With a loader, each query is a call to another thread. So skip the many imports among the files of one package.
    !(isOfPackage(from) && id.startsWith('.')) &&
    [file, ...(listEntryPoints?.() ?? [])].some((one) =>
      resolve(isBuiltin(one) ? one : pathToFileURL(one).href).includes('node-test-mock'),
    )
}

function hasJestMock(runtime: JestRuntime, { from, id }: Import): boolean {
  const isEsm = runtime.unstable_shouldLoadAsEsm(from)
  if (isEsm && hasEsmMock(runtime, from, id)) return true
  if (isEsm && isOfPackage(from)) return false
  return hasCjsMock(runtime, from, id) || (!isEsm && !isBuiltin(id) && hasAutomaticMock(runtime, from, id))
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
