// The package has several bundles, which must share one copy of the library. They import its public names from `seedbed/…`, and other names
// from an `internal.ts` beside an entry. Each such file is built once, and the other bundles load it by its path in dist/.
import { posix, relative, resolve, sep } from 'node:path'
import type { Options } from 'tsup'
import { internalEntries, root } from './entries.mjs'

const MARK = 'seedbed-internal:'
const names = new Map(internalEntries().map(({ source, name }) => [resolve(root, source), name]))

export const markInternalImports: NonNullable<Options['esbuildPlugins']>[number] = {
  name: 'mark-internal-imports',
  setup(bundler) {
    bundler.onResolve({ filter: /internal\.js$/ }, ({ resolveDir, path }) => {
      const name = names.get(resolve(resolveDir, path.replace(/js$/, 'ts')))
      return name === undefined ? undefined : { path: MARK + name, external: true }
    })
  },
}

/** Replaces the marks by relative paths, which are known only when the code has been divided into files. */
export const linkInternalImports = (outDir: string): NonNullable<Options['plugins']>[number] => ({
  name: 'link-internal-imports',
  renderChunk(code, { path }) {
    const folder = posix.dirname(relative(outDir, path).replaceAll(sep, '/'))
    const link = (_: string, name: string): string =>
      `./${posix.relative(folder, name)}${posix.extname(path)}`.replace('./../', '../')
    return { code: code.replaceAll(new RegExp(`${MARK}([\\w/-]+)`, 'g'), link) }
  },
})
