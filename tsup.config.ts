import { existsSync } from 'node:fs'
import { defineConfig, type Options } from 'tsup'
import { bundledLibraries, optionalPeers } from './scripts/bundled.mjs'
import { commonJs } from './scripts/commonjs.js'
import { entries, internalEntries } from './scripts/entries.mjs'
import { linkInternalImports, markInternalImports } from './scripts/internal-imports.js'
import { jsoncParserPlugin } from './scripts/jsonc-parser.mjs'
import { mnemonistPlugin } from './scripts/mnemonist.mjs'
import { pictureScript } from './scripts/picture-script.js'
import { raceProgram } from './scripts/race-program.js'
import { wholeRoot } from './scripts/whole-root.js'

const all = [...entries(), ...internalEntries()]
const inSrc = all.filter(({ source }) => source.startsWith('src/'))
const servers = all.filter(({ source }) => source.startsWith('servers/'))
const atRoot = all.filter(({ source }) => /^(protocols|scenarios)\//.test(source))

/** Files that Node starts by path: the process, the thread that runs its command, and those that run seeds. The build imports the overview. */
const started = ['main', 'command', 'worker']
  .map((name) => ({ name, source: `src/tools/cli/${name}.ts` }))
  .concat({ name: 'lab-worker', source: 'src/tools/cli/lab/worker.ts' })
  .concat({ name: 'campaign-worker', source: 'src/tools/campaign/threads/worker.ts' })
  .concat({ name: 'real-server', source: 'src/tools/cli/real/server.ts' })
  .concat({ name: 'check-process', source: 'src/tools/cli/check/process.ts' })
  .concat({ name: 'overview', source: 'src/tools/cli/list/overview.ts' })
  .concat({ name: 'extension', source: 'src/services/cli/extension.ts' })
  .concat({ name: 'services-worker', source: 'src/services/cli/worker.ts' })
  .filter(({ source }) => existsSync(source))

/** Creates databases, in a process of its own. */
const createDatabase = {
  name: 'postgres/pglite/create-database',
  source: 'servers/postgres/pglite/create-database.ts',
}

/** By which the command loads what it runs: no entry of the package, but built with the scenarios, so that each of them is one object. */
const byName = { name: 'scenarios/by-name', source: 'scenarios/by-name.ts' }

/** Lets the command import that file from where it is built. */
const builtElsewhere: NonNullable<Options['esbuildPlugins']>[number] = {
  name: 'built-elsewhere',
  setup(bundler) {
    bundler.onResolve({ filter: /\/scenarios\/by-name\.js$/ }, () => ({
      path: `../${byName.name}.js`,
      external: true,
    }))
  },
}

// Set by scripts/build-if-stale.mjs.
const { SEEDBED_BUILD_OUT: outDir = 'dist', SEEDBED_BUILD_CONTENTS: contents } = process.env

const shared: Options = {
  target: 'node20',
  outDir,
  // Entries share chunks, in both formats, so that a class imported through two entries is one class.
  splitting: true,
  // Without the prefix, bundlers could take `require('node:path')` for a package named `path`.
  removeNodeProtocol: false,
  // The package imports itself by name where it plays the user (protocols, scenarios, the command's list):
  // resolved at run time to the very modules a user gets.
  external: ['seedbed', ...optionalPeers].map((name) => new RegExp(`^${name}($|/)`)),
  noExternal: bundledLibraries.map((name) => new RegExp(`^${name}($|/)`)),
  esbuildPlugins: [mnemonistPlugin, jsoncParserPlugin, markInternalImports],
  define: { ...pictureScript, ...raceProgram },
  // The configurations below run side by side into one folder, which scripts/build-if-stale.mjs empties.
  clean: false,
}

const libraryPlugins = [...shared.esbuildPlugins!, wholeRoot]

const esm: Options = { format: 'esm' }
/** `--causes` names lines of protocols and scenarios by their source maps. Nothing reads maps of other code, or embedded sources. */
const mapped: Options = {
  ...esm,
  sourcemap: true,
  esbuildOptions: (options) => void (options.sourcesContent = false),
}
// The package finds its own files with `createRequire`, which takes a path as well as a URL.
const cjs: Options = { ...commonJs, define: { ...shared.define, 'import.meta.url': '__filename' } }

const files = (list: { name: string; source: string }[]) =>
  Object.fromEntries(list.map(({ name, source }) => [name, source]))

export default defineConfig(
  [
    { entry: files(inSrc), ...esm, esbuildPlugins: libraryPlugins },
    { entry: files(servers.length === 0 ? [] : [...servers, createDatabase]), ...esm },
    // Apart, so that its chunks, which use Node's built-ins, stay in its folder. It imports the library by its public names.
    {
      entry: files(started),
      ...esm,
      outDir: `${outDir}/cli`,
      esbuildPlugins: [...shared.esbuildPlugins!, builtElsewhere],
    },
    {
      entry: files(inSrc.filter(({ needsNode }) => !needsNode)),
      ...cjs,
      esbuildPlugins: libraryPlugins,
    },
    { entry: files([...atRoot, byName]), ...mapped },
    { entry: files(atRoot), ...cjs },
  ]
    .filter(
      ({ entry, plugins }) =>
        Object.keys(entry).length > 0 && (contents !== 'js' || plugins !== commonJs.plugins),
    )
    .map((options) => ({
      ...shared,
      ...options,
      plugins: [linkInternalImports(outDir), ...(options.plugins ?? [])],
    })),
)
