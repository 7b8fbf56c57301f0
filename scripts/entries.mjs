import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/**
 * One public entry of the package.
 *
 * @typedef {object} Entry
 * @property {string} specifier What a user imports: `seedbed`, `seedbed/check`.
 * @property {string} name Path under `dist/` without extension: `check/index`.
 * @property {string} source Source file, relative to the root: `src/checks/check/index.ts`.
 * @property {boolean} needsNode Whether it needs Node's built-ins. It is an ES module, which `require` loads too.
 */

export const root = fileURLToPath(new URL('..', import.meta.url))

/** The folders of `src/`, from the lowest layer to the highest. Loaders in any layer may import `stored`. */
export const layers = ['engine', 'checks', 'runs', 'stored', 'tools', 'hosting', 'services']

/** The folders whose contents are built into `dist/`. */
const places = [...layers.map((layer) => `src/${layer}/`), 'src/', 'servers/', '']

/** The sources of entries whose folder has another name. @type {Record<string, string | undefined>} */
const ELSEWHERE = { 'node/index': 'src/hosting/node-entry.ts' }

/** Returns the path of a source in `dist/`: `check/index` for `src/checks/check/index`. @param {string} source */
export const builtPath = (source) => source.slice(places.find((place) => source.startsWith(place))?.length)

/** Returns the folders in `parent` that have an `index.ts`. @param {string} parent */
function foldersWithIndex(parent) {
  const folders = existsSync(root + parent) ? readdirSync(root + parent) : []
  return folders.filter((folder) => existsSync(`${root}${parent}/${folder}/index.ts`)).sort()
}

/**
 * Returns the public entries from `exports` in package.json. The build, the tests and `npm run arrows` all use this list.
 * A pattern such as `./protocols/*` stands for each folder there that has an `index.ts`, unless `exports` sets it to `null`.
 * A copy without `src/hosting/`, `src/services/` and `servers/` has only the entries of the core.
 *
 * @returns {Entry[]}
 */
export function entries() {
  /** @type {{ exports: Record<string, null | string | Record<'import' | 'require', { default: string }>> }} */
  const { exports } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'))
  return Object.entries(exports).flatMap(([pattern, target]) => {
    if (target === null || typeof target === 'string') return []
    const folders = pattern.endsWith('/*') ? foldersWithIndex(pattern.slice(2, -2)) : ['']
    return folders.flatMap((folder) => {
      const key = pattern.replace('*', folder)
      if (exports[key] === null) return []
      const name = target.import.default.replace('*', folder).replace(/^\.\/dist\/(.*)\.js$/, '$1')
      const source = [ELSEWHERE[name], ...places.map((place) => `${place}${name}.ts`)].find(
        (file) => file && existsSync(root + file),
      )
      if (source === undefined && !existsSync(`${root}src/services`)) return []
      if (source === undefined)
        throw new Error(`package.json exports ${key}, but it has no source ${name}.ts`)
      const needsNode = !target.require.default.endsWith('/index.cjs')
      return [{ specifier: key.replace(/^\./, 'seedbed'), name, source, needsNode }]
    })
  })
}

/** Returns the `internal.ts` beside each entry that has one, as an entry that users cannot import. @returns {Entry[]} */
export const internalEntries = () =>
  entries()
    .map((entry) => ({
      ...entry,
      name: entry.name.replace(/index$/, 'internal'),
      source: entry.source.replace(/(index|entry)\.ts$/, 'internal.ts'),
    }))
    .filter(({ source }) => existsSync(root + source))
