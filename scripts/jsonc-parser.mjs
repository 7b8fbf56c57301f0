import { root } from './entries.mjs'

/**
 * Selects the ES modules of jsonc-parser. Its main file passes `require` as an argument, which a bundler cannot follow.
 *
 * @type {import('esbuild').Plugin}
 */
export const jsoncParserPlugin = {
  name: 'jsonc-parser-modules',
  setup(build) {
    build.onResolve({ filter: /^jsonc-parser$/ }, () => ({
      path: `${root}node_modules/jsonc-parser/lib/esm/main.js`,
      sideEffects: false,
    }))
  },
}
