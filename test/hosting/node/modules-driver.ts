/** Loads the file of its argument with the loader of programs. Prints its exports, and which work the loader has done. */
import nodeModule from 'node:module'
import { saveCaches } from '../../../src/hosting/node/graph/cache.js'
import { Graph } from '../../../src/hosting/node/graph/graph.js'

const require = nodeModule.createRequire(import.meta.url)
const internal = nodeModule as unknown as { _resolveFilename(id: string, ...more: unknown[]): string }
const original = internal._resolveFilename.bind(internal)
const searched: string[] = []
internal._resolveFilename = (id, ...more) => (searched.push(id), original(id, ...more))

let exports: unknown
try {
  exports = {
    ...((await new Graph({
      builtin: require,
      refuseNative: (file) => new Error(file),
      inPlaceOf: () => undefined,
      nodePath: () => [],
    }).start(process.argv[2])) as object),
  }
} catch (error) {
  exports = (error as { code?: string }).code ?? String(error)
}
saveCaches()
console.log(
  JSON.stringify({
    exports,
    compiled: searched.some((id) => /^@swc\/core-[^/]+$/.test(id)),
    searched: searched.includes('leaf'),
  }),
)
