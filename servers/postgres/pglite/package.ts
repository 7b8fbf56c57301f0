import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import { setFlagsFromString } from 'node:v8'
import type * as Main from '@electric-sql/pglite'
import type * as Files from '@electric-sql/pglite/basefs'
import type { Filesystem } from '@electric-sql/pglite/basefs'
import { InputError } from 'seedbed'
import { outsideHandlers } from 'seedbed/server'
import { type Imports, Module, type PostgresModule } from './module.js'
import type { DataFiles } from './data-files.js'

const NAME = '@electric-sql/pglite'
/** In a monorepo, seedbed may be installed above the project that has PGlite. */
const require = requireFrom(import.meta.url) ?? createRequire(path.join(process.cwd(), 'package.json'))

function requireFrom(file: string): NodeJS.Require | undefined {
  try {
    const found = createRequire(file)
    found.resolve(NAME)
    return found
  } catch {
    return undefined
  }
}

/** The optional package that contains PostgreSQL. */
type PglitePackage = Pick<typeof Main, 'PGlite'> & Pick<typeof Files, 'BaseFilesystem'>

/** @throws InputError when PGlite is not installed */
export function pglite(): PglitePackage {
  // Databases start within simulated events, which have no access to the files of the host.
  return outsideHandlers(() => {
    mainFile()
    const { PGlite } = require(NAME) as typeof Main
    const { BaseFilesystem } = require(`${NAME}/basefs`) as typeof Files
    return { PGlite, BaseFilesystem }
  })
}

export function isInstalled(): boolean {
  try {
    return mainFile() !== ''
  } catch {
    return false
  }
}

/** @throws InputError when PGlite is not installed */
export function pgliteVersion(): string {
  const manifest = path.join(path.dirname(mainFile()), '../package.json')
  return (JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version: string }).version
}

export function mainFile(): string {
  try {
    return require.resolve(NAME)
  } catch {
    throw new InputError(
      'postgres',
      `requires a package that is not installed: npm install --save-dev ${NAME}`,
    )
  }
}

/**
 * The number of bytes of WebAssembly that a function executes before V8 optimizes it. By default, V8 optimizes thousands of PostgreSQL's functions, which
 * takes 200 MB and more time than it saves in a campaign of hundreds of runs.
 */
const BYTES_BEFORE_OPTIMIZATION = 2_000_000_000

let parts: { readonly code: WebAssembly.Module; readonly installation: ArrayBuffer } | undefined

/** Returns PGlite's two large files: the code of PostgreSQL, and its installation with libraries and time zones. Each thread reads them once. */
export function largeFiles(): { readonly code: WebAssembly.Module; readonly installation: ArrayBuffer } {
  const read = (file: string): Uint8Array<ArrayBuffer> =>
    new Uint8Array(readFileSync(require.resolve(`${NAME}/${file}`)))
  return (parts ??= outsideHandlers(() => {
    setFlagsFromString(`--wasm-tiering-budget=${BYTES_BEFORE_OPTIMIZATION}`)
    return { code: new Module(read('pglite.wasm')), installation: read('pglite.data').buffer }
  }))
}

/** The options from which emscripten creates PGlite's module. */
type Preparing = PostgresModule & {
  instantiateWasm?: (imports: Imports, done: (instance: object, module: WebAssembly.Module) => void) => object
}

/**
 * Returns a PGlite file system that stores its data in `files`.
 *
 * @param prepare - receives the module's options before the module is created
 */
export function mounted(files: DataFiles, prepare: (module: Preparing) => void): Filesystem {
  const nothing = (): Promise<void> => Promise.resolve()
  const { prototype } = pglite().BaseFilesystem
  return {
    async init(db, given) {
      const options = await prototype.init.call(files as never, db, given)
      prepare(options.emscriptenOpts as unknown as Preparing)
      return options
    },
    syncToFs: nothing,
    initialSyncFs: nothing,
    closeFs: nothing,
    dumpTar: () => Promise.reject(new Error('archives are not supported')),
  }
}

const OLDEST = '0.6.3'

/** @throws InputError for an older PGlite, which the project may have installed for its own tests */
export function checkVersion(version: string): void {
  if (version.localeCompare(OLDEST, 'en', { numeric: true }) < 0)
    throw new InputError(
      'postgres',
      `requires ${NAME} ${OLDEST} or later, but ${version} is installed. Update it, or use an installed PostgreSQL with \`server: true\``,
    )
}
