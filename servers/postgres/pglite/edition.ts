import { Admission } from '../admission.js'
import type { Edition } from '../edition.js'
import { isAsynchronous } from '../edition.js'
import { Backend } from './backend.js'
import { PgliteDatabase } from './database.js'
import { checkVersion, isInstalled, pgliteVersion } from './package.js'
import { Server } from './server.js'
import { templateOf } from './template.js'

/** Returns PostgreSQL compiled to WebAssembly, if the project has the package. */
export function pgliteEdition(): Edition | undefined {
  if (!isInstalled()) return undefined
  return {
    name: `PGlite ${pgliteVersion()}`,
    prepare(statements) {
      checkVersion(pgliteVersion())
      const template = templateOf(statements)
      const scripts = statements.map(({ sql }) => sql)
      return async (incarnation, options) => {
        const { port, settings } = options
        const given = Object.entries(settings).map(([name, value]) => `${name}=${value}`)
        const database = await PgliteDatabase.start(incarnation, { template, settings: given })
        const backend = new Backend(database, scripts)
        const server = new Server(
          incarnation,
          database,
          backend,
          new Admission(options),
          isAsynchronous(options),
        )
        database.clients = server
        server.listen(port, database.recovery)
        return database
      }
    },
  }
}
