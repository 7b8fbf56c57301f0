import type { Plugin } from 'esbuild'
import { root } from './entries.mjs'

/** The entries that programs use without a simulation. They load only what they need. */
const STANDALONE = /(?:checks\/\w+|runs\/explore|tools\/real)\/index\.ts$/
const NAMESPACE = 'with-root'

/**
 * Makes each other entry, and each file that is imported dynamically, load all files of the root entry, which its users load anyway.
 * esbuild writes one chunk for each set of entries that share a file, so the root would otherwise consist of more than 60 chunks.
 */
export const wholeRoot: Plugin = {
  name: 'whole-root',
  setup(build) {
    build.onResolve({ filter: /./, namespace: 'file' }, async ({ path, kind, resolveDir }) => {
      const isStart = kind === 'entry-point' || (kind === 'dynamic-import' && path.startsWith('.'))
      if (!isStart || STANDALONE.test(path)) return undefined
      const resolved = await build.resolve(path, { kind: 'import-statement', resolveDir })
      return resolved.external ? resolved : { path: resolved.path, namespace: NAMESPACE }
    })
    build.onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => ({
      contents:
        [`${root}src/index.ts`, path].map((file) => `import ${JSON.stringify(file)}\n`).join('') +
        `export * from ${JSON.stringify(path)}`,
    }))
    build.onResolve({ filter: /./, namespace: NAMESPACE }, ({ path }) => ({ path, sideEffects: true }))
  },
}
