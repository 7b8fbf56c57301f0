import util from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { current, type Incarnation } from '../incarnation.js'
import { type AnyFunction, route } from './route.js'

/** Replaces functions of `node:util` that depend on the real process: on its arguments, its terminal, its clock or its history. */
export function routeUtil(): void {
  hidePromiseNumbers()
  const known = new WeakMap<Incarnation, Set<string>>()
  const { styleText } = util as { styleText: AnyFunction }
  const originals: Record<string, AnyFunction> = route(util, {
    parseArgs(_life, config: unknown = {}) {
      // Node's own function throws the error.
      if (!isObjectOrArray(config)) return originals.parseArgs(config)
      const { args } = config as { readonly args?: unknown }
      return originals.parseArgs({ ...config, args: args ?? globalThis.process.argv.slice(2) })
    },
    log(_life, ...given: unknown[]) {
      const [, month, day, , time] = new Date().toString().split(' ')
      console.log('%s - %s', `${Number(day)} ${month} ${time}`, util.format(...given))
    },
    // A program writes to no terminal. Node would look at the terminal and at `FORCE_COLOR` of the simulation.
    styleText(_life, format: unknown, text: unknown, options?: { validateStream?: boolean }) {
      const styled: unknown = Reflect.apply(styleText, util, [format, text, { validateStream: false }])
      return options?.validateStream === false ? styled : text
    },
    // Node prints the warning for each code once per process.
    deprecate(incarnation, act: AnyFunction, message: string, code?: string) {
      const codes = known.get(incarnation) ?? new Set()
      known.set(incarnation, codes)
      let isFirst = true
      const deprecated = function (this: unknown, ...given: unknown[]): unknown {
        if (isFirst && !codes.has(code ?? '')) {
          if (code !== undefined) codes.add(code)
          ;(incarnation.globals.process as NodeJS.Process).emitWarning(message, 'DeprecationWarning', code)
        }
        isFirst = false
        return new.target === undefined
          ? Reflect.apply(act, this, given)
          : (Reflect.construct(act, given, new.target) as unknown)
      }
      if (act.prototype !== undefined) deprecated.prototype = act.prototype as unknown
      return Object.setPrototypeOf(deprecated, act) as unknown
    },
  })
}

/** Hides the async IDs in printed promises. Node shows them while async hooks are active, and they depend on the history of the process. */
function hidePromiseNumbers(): void {
  const value = function (this: object): object {
    if (current() === null) return this
    for (const symbol of Object.getOwnPropertySymbols(this))
      if (/^(trigger_)?async_id_symbol$/.test(symbol.description!))
        Object.defineProperty(this, symbol, { enumerable: false })
    // Node then prints the object as usual.
    return this
  }
  void Object.defineProperty(Promise.prototype, util.inspect.custom, {
    value,
    writable: true,
    configurable: true,
  })
}
