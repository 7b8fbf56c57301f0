/** Next.js has no table of handlers. It loads the module of a route when the first request arrives. */
import { at } from '../json.js'
import { textIn } from '../operation.js'
import { isThing, type RunningProgram } from './reach.js'

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']
/** Matches the file of a route handler or of an API route, in the sources or in the build. */
const ROUTE_FILE = /.*\/(?:app((?:\/[^/]+)*)\/route|pages(\/api(?:\/[^/]+?)*?)(?:\/index)?)\.[jt]sx?$/
const MAX_LOADED = 500

const slashed = (file: string): string => file.replaceAll('\\', '/')

export const isNext = ({ modules }: RunningProgram): boolean =>
  Object.keys(modules).some((file) => slashed(file).includes('/next/dist/server/'))

/** Returns the path of each route in these files, such as `/tasks/:id`. A request for it makes Next.js load the route. */
export function pathsOfNext(files: readonly string[]): string[] {
  const paths = files.flatMap((file) => {
    const [whole, ofApp, ofPages] = ROUTE_FILE.exec(slashed(file)) ?? []
    return whole === undefined
      ? []
      : (ofApp ?? ofPages).replace(/\/\([^/]*\)/g, '').replace(/\[+\.*([^/\]]*)\]+/g, ':$1') || '/'
  })
  return [...new Set(paths)].sort().slice(0, MAX_LOADED)
}

/** Returns the route handlers and the API routes that are loaded. */
export function handlersOfNext({
  modules,
}: RunningProgram): { method: string; path: string; handlers: unknown[] }[] {
  return Object.keys(modules)
    .filter((file) => ROUTE_FILE.test(slashed(file)))
    .sort()
    .flatMap((file) => {
      const exports = modules[file]?.exports
      // A module that awaits is a promise with its exports under a symbol.
      const holders = [exports, ...Object.getOwnPropertySymbols(exports ?? {}).map((key) => at(exports, key))]
      const own = holders.map((one) => at(one, 'routeModule')).find(isThing)
      const path = textIn(at(own, 'definition', 'pathname'))
        .replace(/\[+\.{3}.*/, '*')
        .replace(/\[(\w+)\]/g, ':$1')
      return [...METHODS, 'default'].flatMap((method) => {
        const handler = at(own, 'userland', method)
        return typeof handler === 'function'
          ? { method: method === 'default' ? 'ALL' : method, path, handlers: [handler] }
          : []
      })
    })
}
