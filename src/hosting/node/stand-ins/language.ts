import vm from 'node:vm'
import { routeAtomics } from '../workers/atomics.js'
import { routeDate, routeTimeZone } from './clocks.js'
import { routeCollector } from './globals.js'
import { type AnyFunction, type Realm, route, routeAlsoInServers } from './route.js'
import { routeTemporal } from './temporal.js'
import { routeWebAssembly } from './threads.js'

/** The parts of JavaScript whose results must depend only on the seed. */
const parts: Readonly<Record<string, (realm: Realm) => void>> = {
  Math: ({ Math }) => routeAlsoInServers(Math, 'random', (effects) => effects.random()),
  Date: routeDate,
  Temporal: routeTemporal,
  Intl: routeTimeZone,
  WeakRef: routeCollector,
  WebAssembly: routeWebAssembly,
  Atomics: routeAtomics,
}

export function routeLanguageOf(realm: Realm): void {
  for (const routePart of Object.values(parts)) routePart(realm)
}

/** Replaces these parts in the global object and in each context that a program creates with `node:vm`. */
export function routeLanguage(): void {
  routeLanguageOf(globalThis)
  const { createContext }: Record<'createContext', AnyFunction> = route(vm, {
    createContext(_life, ...given: unknown[]) {
      const context = createContext(...given) as vm.Context
      const realm = vm.runInContext('globalThis', context) as Realm & Record<string, unknown>
      for (const [name, routePart] of Object.entries(parts)) {
        // The program may have defined its own value.
        if (realm[name] !== (globalThis as Record<string, unknown>)[name]) routePart(realm)
      }
      return context
    },
    runInNewContext: (
      _life,
      code: string,
      object?: vm.Context,
      options?: string | vm.RunningScriptInNewContextOptions,
    ) => vm.runInContext(code, contextFor(object, options), options) as unknown,
  })
  route(vm.Script.prototype, {
    runInNewContext(
      this: vm.Script,
      _life,
      object?: vm.Context,
      options?: vm.RunningScriptInNewContextOptions,
    ) {
      return this.runInContext(contextFor(object, options), options) as unknown
    },
  })
}

function contextFor(object?: vm.Context, options?: string | vm.RunningScriptInNewContextOptions): vm.Context {
  if (typeof options !== 'object') return vm.createContext(object)
  const {
    contextName: name,
    contextOrigin: origin,
    contextCodeGeneration: codeGeneration,
    microtaskMode,
  } = options
  return vm.createContext(object, {
    ...(name !== undefined && { name }),
    ...(origin !== undefined && { origin }),
    ...(codeGeneration !== undefined && { codeGeneration }),
    ...(microtaskMode !== undefined && { microtaskMode }),
  })
}
