/** Reads the mocks and ES modules of jest, through the private API of its runtime. */
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'
import { runInThisContext } from 'node:vm'
import { v8Coverage } from '../../../engine/kernel/guard/v8-coverage.js'
import type { CurrentTest } from '../current-test.js'

type EsmRegistry = ReadonlyMap<string, { readonly status?: string; readonly namespace: unknown }>
type MockDecision = boolean | { readonly shouldMock: boolean }

interface CommonRuntime {
  readonly _coverageOptions?: { readonly collectCoverage: boolean; readonly coverageProvider: string }
  unstable_shouldLoadAsEsm(file: string): boolean
  requireModuleOrMock: (this: JestRuntime) => unknown
}

/** The runtime of jest 29 and early versions of jest 30. */
interface OldRuntime extends CommonRuntime {
  readonly _explicitShouldMock: ReadonlyMap<string, boolean>
  readonly _explicitShouldMockModule: ReadonlyMap<string, boolean>
  readonly _virtualModuleMocks: unknown
  readonly esmConditions: unknown
  readonly _virtualMocks: unknown
  readonly _esmoduleRegistry?: EsmRegistry
  readonly cjsConditions: unknown
  readonly _resolver: {
    getMockModule(from: string, id: string, options: object): string | null
    getModuleID(virtual: unknown, from: string, id: string, options: object): string
  }
  _shouldMockCjs(from: string, id: string, explicit: unknown): boolean
}

interface NewRuntime extends CommonRuntime {
  readonly mockState: {
    shouldMockCjs(from: string, id: string): MockDecision
    shouldMockEsmSync(from: string, id: string): MockDecision
    getCjsModuleId(from: string, id: string): string
    isExplicitlyUnmocked(moduleId: string): boolean
  }
  readonly registries?: { getActiveEsmRegistry?(): EsmRegistry }
  readonly _resolution: { getCjsMockModule(from: string, id: string): string | null }
}

export type JestRuntime = OldRuntime | NewRuntime

/** Returns the runtime of the current test file. It patches jest's `require` for one call, so that nothing is loaded. */
export function findJestRuntime(from: string): JestRuntime | undefined {
  const { cache } = (runInThisContext('process') as NodeJS.Process)
    .getBuiltinModule('node:module')
    .createRequire(from)
  const file = Object.keys(cache).find((one) => /jest-runtime.build.index\.js$/.test(one))
  const prototype = (cache[file ?? '']?.exports as { default?: { prototype: JestRuntime } } | undefined)
    ?.default?.prototype
  if (prototype === undefined) return undefined
  const original = prototype.requireModuleOrMock
  prototype.requireModuleOrMock = function () {
    return this
  }
  try {
    return createRequire(from)('node:path') as JestRuntime
  } finally {
    prototype.requireModuleOrMock = original
  }
}

/** Tells the engine if jest takes its coverage from V8. Only jest's runtime knows that. */
export function detectJestCoverage({ runner }: CurrentTest, testFile: string): void {
  const options = runner === 'jest' ? findJestRuntime(testFile)?._coverageOptions : undefined
  v8Coverage.isCollected ||= options?.collectCoverage === true && options.coverageProvider === 'v8'
}

const isMock = (decision: MockDecision): boolean =>
  typeof decision === 'object' ? decision.shouldMock : decision

export const hasCjsMock = (runtime: JestRuntime, from: string, id: string): boolean =>
  isMock(
    'mockState' in runtime
      ? runtime.mockState.shouldMockCjs(from, id)
      : runtime._shouldMockCjs(from, id, runtime._explicitShouldMock),
  )

export function hasEsmMock(runtime: JestRuntime, from: string, id: string): boolean {
  if ('mockState' in runtime) return isMock(runtime.mockState.shouldMockEsmSync(from, id))
  const { _resolver, _explicitShouldMockModule, _virtualModuleMocks, esmConditions: conditions } = runtime
  return (
    _explicitShouldMockModule.get(_resolver.getModuleID(_virtualModuleMocks, from, id, { conditions })) ===
    true
  )
}

/** Returns whether `require` would load a package's file in `__mocks__`, which needs no call of `jest.mock`. */
export function hasAutomaticMock(runtime: JestRuntime, from: string, id: string): boolean {
  if ('mockState' in runtime) {
    const { mockState, _resolution } = runtime
    return (
      Boolean(_resolution.getCjsMockModule(from, id)?.includes('__mocks__')) &&
      !mockState.isExplicitlyUnmocked(mockState.getCjsModuleId(from, id))
    )
  }
  const { _resolver, _explicitShouldMock, _virtualMocks, cjsConditions: conditions } = runtime
  return (
    Boolean(_resolver.getMockModule(from, id, { conditions })?.includes('__mocks__')) &&
    _explicitShouldMock.get(_resolver.getModuleID(_virtualMocks, from, id, { conditions })) !== false
  )
}

/** Returns the namespace of an ES module, if the test has loaded it. */
export function findJestNamespace(runtime: JestRuntime, file: string): unknown {
  const registry =
    'mockState' in runtime ? runtime.registries?.getActiveEsmRegistry?.() : runtime._esmoduleRegistry
  // Newer versions use URLs as keys.
  const module = registry?.get(file) ?? registry?.get(pathToFileURL(file).href)
  return module?.status === 'evaluated' ? module.namespace : undefined
}
