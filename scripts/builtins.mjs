import { builtinModules } from 'node:module'

/**
 * Lets CommonJS packages that are bundled into an ES module `require` modules of Node. An `import` would be slower, because it reads every export.
 *
 * @type {import('esbuild').Plugin}
 */
export const builtinsPlugin = {
  name: 'builtins',
  setup(bundler) {
    const names = new RegExp(`^(node:)?(${builtinModules.join('|')})$`)
    bundler.onResolve({ filter: names }, ({ kind, path }) =>
      kind === 'require-call' ? { path: path.replace('node:', ''), namespace: 'builtin' } : undefined,
    )
    bundler.onLoad({ filter: /.*/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('node:${path}')`,
    }))
  },
}
