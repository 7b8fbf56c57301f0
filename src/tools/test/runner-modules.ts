/** Queries the test runner's mocks and loaded modules without executing any module. This uses private APIs, so results may be incomplete. */
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'
import { runInThisContext } from 'node:vm'
import type { MemberImport } from '../../engine/kernel/member-state.js'
import { ScopeInspector } from '../../runs/search/verify/scopes.js'
import type { CurrentTest } from './current-test.js'

interface VitestMocker {
  getDependencyMock?(id: string): unknown
  importActual(id: string, importer: string): Promise<unknown>
}

/** The private API of jest's runtime. During jest 30, `mockState` replaced `_explicitShouldMock` and `_shouldMockCjs`. */
interface JestRuntime {
  readonly mockState?: { shouldMockCjs(from: string, id: string): { readonly shouldMock: boolean } }
  readonly _explicitShouldMock?: unknown
  _shouldMockCjs?(from: string, id: string, explicit: unknown): boolean
  requireModuleOrMock: (this: JestRuntime, from: string, id: string) => unknown
}

const getVitestMocker = (): VitestMocker | undefined =>
  Reflect.get(globalThis, '__vitest_mocker__') as VitestMocker | undefined

/** Returns whether the test runner has a mock for an import. @param resolved - the file to which the runner resolves the import */
export function isMocked({ runner }: CurrentTest, imported: MemberImport, resolved = imported.file): boolean {
  const { from, id, file } = imported
  try {
    if (runner === 'jest') return isMockedInJest(from, id)
    if (runner !== 'vitest') return imported.isMockedInNode()
    return [resolved, file, file.replace(/^node:/, '')].some(
      (name) => getVitestMocker()?.getDependencyMock?.(name) !== undefined,
    )
  } catch {
    // The runner cannot resolve the import, so it has no mock for it.
    return false
  }
}

/** Returns whether jest mocks an import. It patches jest's `require` for one call, so that nothing is loaded. */
function isMockedInJest(from: string, id: string): boolean {
  const { cache } = (runInThisContext('process') as NodeJS.Process)
    .getBuiltinModule('node:module')
    .createRequire(from)
  const file = Object.keys(cache).find((one) => /jest-runtime.build.index\.js$/.test(one))
  const { prototype } = (cache[file!]!.exports as { default: { prototype: JestRuntime } }).default
  const original = prototype.requireModuleOrMock
  prototype.requireModuleOrMock = function () {
    return (
      this.mockState?.shouldMockCjs(from, id).shouldMock ??
      this._shouldMockCjs?.(from, id, this._explicitShouldMock)
    )
  }
  try {
    return createRequire(from)(id) === true
  } finally {
    prototype.requireModuleOrMock = original
  }
}

/** For each of `files` that the test runner has already loaded, returns the exports of the runner's copy, by path. */
export async function findRunnerModules(
  { runner }: CurrentTest,
  files: readonly string[],
): Promise<Map<string, unknown>> {
  const copies = new Map<string, unknown>()
  const scripts = runner === 'jest' ? [] : (ScopeInspector.use((scopes) => scopes.loadedFiles()) ?? [])
  for (const file of files) {
    const url = pathToFileURL(file).href
    const required = createRequire(file).cache[file]
    // The runner's copy of a file is listed by URL, and a simulated node's copy by path. If the path has a space or quote, the node's copy
    // is listed by URL too, so a second match is needed.
    const isImported = scripts.filter((one) => one === url).length > (/[\s'"]/.test(file) ? 1 : 0)
    if (required !== undefined) copies.set(file, required.exports)
    else if (isImported)
      copies.set(
        file,
        await (getVitestMocker()?.importActual(file, file) ?? import(url)).catch(() => undefined),
      )
  }
  return copies
}
