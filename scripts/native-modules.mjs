// Lets Node load the library in unit tests, in place of vitest's module runner, which calls a getter at each use of an imported name.
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, relative, resolve, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { transform, version } from 'esbuild'
import { entries, root } from './entries.mjs'

const FOLDERS = ['src', 'servers', 'protocols', 'scenarios']
const withSlashes = (/** @type {string} */ path) => path.replaceAll(sep, '/')
const OUT = `${withSlashes(root)}build/native/`
const asJavaScript = (/** @type {string} */ file) => file.replace(/\.ts$/, '.js')

/** The folder, the version of esbuild and this script. If one of them changes, all sources are compiled again. */
const COMPILER = root + version + readFileSync(fileURLToPath(import.meta.url), 'utf8')

/** Matches the compiled files. */
export const NATIVE_MODULES = /\/build\/native\//

const listSources = () =>
  FOLDERS.filter((folder) => existsSync(root + folder))
    .flatMap((folder) =>
      readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).map(
        (name) => `${folder}/${withSlashes(name)}`,
      ),
    )
    .filter(
      (file) =>
        /(?<!\.d)\.ts$|\/names\.json$/.test(file) && (file.startsWith('src/') || !file.includes('/test/')),
    )

/** Leaves an unchanged file alone, because another run may be reading it. @param {string} file @param {string} text */
function write(file, text) {
  if (existsSync(OUT + file) && readFileSync(OUT + file, 'utf8') === text) return
  mkdirSync(dirname(OUT + file), { recursive: true })
  writeFileSync(OUT + file, text)
}

/** @param {string} file @param {Record<string, string>} constants */
async function compile(file, constants) {
  const source = readFileSync(root + file, 'utf8')
  if (file.endsWith('.json')) return write(file, source)
  const define = Object.fromEntries(Object.entries(constants).filter(([name]) => source.includes(name)))
  // A module finds other files from the location of its source. Only stack frames have the compiled location.
  if (source.includes('import.meta.url') && !source.includes('findPackageFolder('))
    define['import.meta.url'] = JSON.stringify(pathToFileURL(root + file))
  const name = asJavaScript(file)
  const stamp = `// ${hash('sha1', COMPILER + JSON.stringify(define) + source)}\n`
  if (existsSync(OUT + name) && readFileSync(OUT + name, 'utf8').includes(stamp)) return
  const { code, map } = await transform(source, {
    loader: 'ts',
    target: 'node20.19',
    define,
    sourcefile: withSlashes(relative(dirname(OUT + file), root + file)),
    sourcemap: true,
    sourcesContent: false,
  })
  const linked = code.replaceAll(/(?<= from ")(?=mnemonist\/)/g, pathToFileURL(`${root}node_modules/`).href)
  write(`${name}.map`, map)
  write(name, `${linked}${stamp}//# sourceMappingURL=${name.split('/').at(-1)}.map\n`)
}

/** Lets the compiled files import each other by their public names. */
function writePackage() {
  const exports = entries().map(({ specifier, name, source }) => {
    write(
      `node_modules/seedbed/${name}.js`,
      `export * from "${pathToFileURL(OUT + asJavaScript(source)).href}"`,
    )
    return [specifier.replace('seedbed', '.'), `./${name}.js`]
  })
  write(
    'node_modules/seedbed/package.json',
    JSON.stringify({ type: 'module', exports: Object.fromEntries(exports) }),
  )
  // Without this file, those names would refer to the checkout's own package, which is dist/.
  write('package.json', '{ "type": "module" }')
}

/** Compiles all sources, and returns the compiled file for each imported path. @param {Record<string, string>} constants */
async function compileAll(constants) {
  const sources = listSources()
  await Promise.all(sources.map((file) => compile(file, constants)))
  writePackage()
  const modules = sources.filter((file) => file.endsWith('.ts')).map(asJavaScript)
  return new Map(modules.map((file) => [resolve(root, file), OUT + file]))
}

/**
 * Returns a plug-in that resolves imports of the library to build/native/. In watch mode it does nothing, because vitest must see the sources.
 *
 * @param {Record<string, string>} constants - what `define` replaces in a build
 * @returns {import('vitest/config').Plugin}
 */
export function nativeModules(constants) {
  /** @type {Promise<Map<string, string>> | undefined} */
  let compiled
  let isEnabled = false
  return {
    name: 'native-modules',
    enforce: 'pre',
    configureVitest({ vitest: { config } }) {
      isEnabled = !config.watch && !config.changed && !config.related
    },
    async resolveId(id, importer = root) {
      if (!isEnabled) return undefined
      compiled ??= compileAll(constants)
      const path = asJavaScript(id.startsWith('file:') ? fileURLToPath(id) : id)
      const files = await compiled
      // vite passes a computed import as a path from the root of the project.
      return (
        files.get(resolve(dirname(importer), path)) ??
        (path.startsWith('/') ? files.get(resolve(root + path)) : undefined)
      )
    },
  }
}
