import type { Graph } from './graph/graph.js'
import { SharedUndici, UNDICI } from './shared-undici.js'

const REQUEST_CLASSES = ['Request', 'Response', 'Headers', 'FormData']

/** Classes of `fetch` that are global in every version of Node. */
export const classesOfFetch = [...REQUEST_CLASSES, 'MessageEvent', 'CloseEvent']

const names = ['fetch', 'WebSocket', 'EventSource', ...classesOfFetch]

/**
 * Returns `fetch` and related globals from the package undici, which Node contains too. In Node, its connections and timers are shared by the whole process.
 * Here each incarnation has its own.
 *
 * A program that begins by calling `fetch` uses the shared copy of the package for its requests. A program that first reads one of the classes may
 * want to change it, and gets its own copy.
 */
export function fetchGlobals(graph: Graph): Record<string, unknown> {
  let isFirst = true
  let shared: SharedUndici | undefined
  const read = (name: string): unknown => {
    if (isFirst) {
      isFirst = false
      if (name === 'fetch') shared = SharedUndici.forProgram()
      shared?.join(graph)
    }
    if (shared !== undefined && (name === 'fetch' || REQUEST_CLASSES.includes(name)))
      return shared.exports[name]
    return (graph.load(UNDICI) as Record<string, unknown>)[name]
  }
  const globals: Record<string, unknown> = {}
  for (const name of names) {
    Object.defineProperty(globals, name, {
      get: () => read(name),
      set: (value: unknown) =>
        Object.defineProperty(globals, name, { value, writable: true, configurable: true }),
      configurable: true,
      enumerable: true,
    })
  }
  return globals
}
