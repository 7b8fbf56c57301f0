/** Intercepts the execution of a module that the `require` of the test loads. Members can call it in their function. */
import Module from 'node:module'
import vm from 'node:vm'
import { type AnyFunction, route } from '../stand-ins/route.js'
import { getTestRealm } from '../sandbox.js'

type Interceptor = (file: string, run: () => unknown) => unknown

let isIntercepting = false

/** Calls `intercept` for each module that a program requires from the test's loader. Only the first call has an effect. */
export function interceptRequire(intercept: Interceptor): void {
  if (isIntercepting) return
  isIntercepting = true
  const { _compile }: Record<'_compile', AnyFunction> = route(Module.prototype, {
    _compile(_, ...given: unknown[]): unknown {
      return intercept(given[1] as string, () => _compile.apply(this, given))
    },
  })
  if (getTestRealm() !== globalThis) interceptSandbox(intercept)
}

/** In its sandbox, vitest evaluates a module to a function with the five parameters of CommonJS, and then calls it. */
function interceptSandbox(intercept: Interceptor): void {
  const readGlobal = new vm.Script('globalThis')
  const { runInContext }: Record<'runInContext', AnyFunction> = route(vm.Script.prototype, {
    runInContext(_, context: unknown, options: unknown): unknown {
      const body = runInContext.call(this, context, options)
      if (typeof body !== 'function' || runInContext.call(readGlobal, context) !== getTestRealm()) return body
      return function (this: unknown, ...given: unknown[]): unknown {
        return intercept(String(given[3]), () => body.apply(this, given))
      }
    },
  })
}
