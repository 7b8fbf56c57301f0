import { existsSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { gunzipSync } from 'node:zlib'
import { outsideHandlers } from 'seedbed/server'
import type { PostgresModule } from './module.js'
import { mainFile } from './package.js'

/** The archives of PGlite with extensions for applications. The others inspect the server. */
const ARCHIVES =
  `bloom btree_gin btree_gist citext cube dict_int dict_xsyn earthdistance fuzzystrmatch hstore intarray isn lo ltree pg_trgm pgcrypto seg spi
  tablefunc tcn tsm_system_rows tsm_system_time unaccent uuid-ossp`.split(/\s+/)

const INSTALLATION = '/pglite'

/** Returns the names and contents of the files in a tar archive. */
function* filesIn(tar: Buffer): Generator<readonly [string, Buffer]> {
  const BLOCK = 512
  for (let at = 0; at < tar.length && tar[at] !== 0;) {
    const name = tar.toString('utf8', at, tar.indexOf(0, at))
    const size = Number.parseInt(tar.toString('latin1', at + 124, at + 136), 8)
    const isFile = tar[at + 156] === '0'.charCodeAt(0)
    at += BLOCK
    if (isFile) yield [name, tar.subarray(at, at + size)]
    at += Math.ceil(size / BLOCK) * BLOCK
  }
}

/**
 * Installs the extensions, and loads their libraries and PL/pgSQL. Call it before the memory is copied: if a library were loaded later, emscripten would still
 * list it after a restart, but the memory would lack it.
 */
export function loadExtensions(module: PostgresModule): void {
  const files = outsideHandlers(() =>
    ARCHIVES.map((name) => path.join(path.dirname(mainFile()), `${name}.tar.gz`))
      .filter((archive) => existsSync(archive))
      .flatMap((archive) => [...filesIn(gunzipSync(readFileSync(archive)))]),
  )
  for (const [name, content] of files) {
    module.FS.mkdirTree(path.posix.dirname(`${INSTALLATION}/${name}`))
    module.FS.writeFile(`${INSTALLATION}/${name}`, content)
  }
  const NOW = 2
  const stack = module.stackSave()
  for (const name of [
    'lib/postgresql/plpgsql.so',
    ...files.map(([one]) => one).filter((one) => one.endsWith('.so')),
  ])
    if (module._dlopen(module.stringToUTF8OnStack(`${INSTALLATION}/${name}`), NOW) === 0)
      throw new Error(`PGlite cannot load ${name}`)
  module.stackRestore(stack)
}
