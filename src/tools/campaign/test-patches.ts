/** Lists what a test has added to the global object, or has replaced in Node's modules. The modules that members load can use it. */
import { isBuiltin } from 'node:module'
import { runInNewContext } from 'node:vm'
import { isObjectOrFunction } from '../../engine/input/is-object.js'
import { mainRealm } from '../../engine/kernel/guard/host.js'
import { unwrapFunction } from '../../engine/kernel/guard/wrappers.js'
import { ScopeInspector } from '../../runs/search/reflection/scopes.js'

/** The globals in which Node, seedbed and test runners keep their own state. */
const INTERNAL_GLOBALS =
  /^(__vitest|\$seedbed|Symbol\((seedbed|undici|nodejs|.*(jest|vitest|matchers-object|expect-global)))/i

/** The packages that define globals or patch Node for each test. The spies of runners are in other packages. */
const RUNNER_FILES =
  /\/node_modules\/(seedbed|vitest|vite-node|tsx|graceful-fs|jest-(environment-\w+|util|circus))\//

/** Each runner and loader changes these modules, and members get their own. */
const UNSHARED_MODULES = new Set(['module', 'process', 'console'])

/** Whether the test or a package has written a function. Asking the inspector is slow. */
const authorship = new WeakMap<object, boolean>()

/** Returns the global variables and the patched functions. Messages show the keys. */
export function readTestPatches(): Record<'globalThis' | 'a module of Node', object> | undefined {
  return ScopeInspector.use((scopes) => {
    const isOfTest = (value: unknown): boolean => {
      const code = unwrapFunction(value) as object
      if (!authorship.has(code)) {
        const file = scopes.fileOf(code)?.replaceAll('\\', '/')
        authorship.set(code, ['user', 'package'].includes(scopes.authorOf(file)) && !RUNNER_FILES.test(file!))
      }
      return authorship.get(code)!
    }
    const patches = listLoadedModules()
      .flatMap(listFunctions)
      .filter(([, value]) => isOfTest(value))
    return { globalThis: readGlobals(isOfTest), 'a module of Node': Object.fromEntries(patches) }
  })
}

function readGlobals(isOfTest: (code: unknown) => boolean): object {
  const ofVitest = Object(Reflect.get(globalThis, '__vitest_index__')) as Record<PropertyKey, unknown>
  const ofLanguage = new Set(runInNewContext('Reflect.ownKeys(globalThis)') as PropertyKey[])
  const entries = Reflect.ownKeys(globalThis).flatMap((key) => {
    const { get, value = get } = Object.getOwnPropertyDescriptor(globalThis, key) as {
      get?: unknown
      value?: unknown
    }
    if ([undefined, globalThis, ofVitest[key]].includes(value) || INTERNAL_GLOBALS.test(String(key)))
      return []
    const isOwn = typeof value === 'function' ? isOfTest(value) : !ofLanguage.has(key)
    return isOwn ? [[String(key), value] as const] : []
  })
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)))
}

/** Only a module that has been loaded can have a patch, and loading others prints warnings. */
function listLoadedModules(): string[] {
  const { moduleLoadList = [] } = mainRealm.process as { moduleLoadList?: string[] }
  return moduleLoadList
    .map((entry) => entry.replace('NativeModule ', ''))
    .filter((name) => isBuiltin(name) && !name.startsWith('_') && !UNSHARED_MODULES.has(name))
    .sort()
}

/** Returns the functions of a module, and the methods of its classes. It calls no getters. */
function listFunctions(module: string): (readonly [name: string, value: unknown])[] {
  const listOwn = (holder: unknown, prefix: string): (readonly [string, unknown])[] =>
    Object.entries<PropertyDescriptor>(
      isObjectOrFunction(holder) ? Object.getOwnPropertyDescriptors(holder) : {},
    ).flatMap(([key, { value }]) =>
      typeof value === 'function' && key !== 'constructor' ? [[prefix + key, value] as const] : [],
    )
  const own = listOwn(mainRealm.process.getBuiltinModule(module), `${module}.`)
  return [
    ...own,
    ...own.flatMap(([name, value]) => listOwn(Reflect.get(value as object, 'prototype'), `${name}.`)),
  ]
}
