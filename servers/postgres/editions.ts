import { InputError } from 'seedbed'
import { type Installation, shown } from 'seedbed/server'
import { installCommand, SetupFindings } from '../../src/hosting/server/internal.js'
import type { Edition } from './edition.js'
import { installations } from './installed/installation.js'
import { installedEdition } from './installed/node.js'
import { pgliteEdition } from './pglite/edition.js'

const PGLITE =
  'With the option `server: false`, PGlite runs SQL, migrations and crashes: npm install --save-dev @electric-sql/pglite. It has no replicas, and its transactions never overlap, so it finds no lock waits, deadlocks or races between them'

/** Returns the error for a machine without the server that the option `server` asks for. */
function missing(server: unknown): InputError {
  const version = typeof server === 'number' ? server : undefined
  const command = installCommand({
    // Debian and Ubuntu have only one version.
    apt: version === undefined ? 'postgresql' : undefined,
    brew: `postgresql@${version ?? 17}`,
    conda: version === undefined ? 'postgresql' : `postgresql=${version}`,
  })
  const problem = `no PostgreSQL ${version ?? '12 or later'} was found: ${command}. SEEDBED_POSTGRES can name the folder that contains postgres and initdb`
  return new InputError('postgres.server', server === undefined ? `${problem}. ${PGLITE}` : problem)
}

/**
 * Returns the editions of PostgreSQL that this machine has, the preferred one first.
 *
 * @param server - the option `server` of `postgres`
 * @throws InputError when there is none
 */
export function editions(server: unknown): readonly Edition[] {
  const pglite = server === undefined || server === false ? pgliteEdition() : undefined
  const found = [...Array.from(servers(server), installedEdition), ...(pglite === undefined ? [] : [pglite])]
  if (found.length > 0) return found
  if (server === false)
    throw new InputError(
      'postgres',
      'requires a package that is not installed: npm install --save-dev @electric-sql/pglite',
    )
  throw missing(server)
}

/** Adds the gap of a node that runs PGlite, although the scenario has not chosen it. */
export function reportFallback(env: Parameters<typeof SetupFindings.of>[0]): void {
  const command = installCommand({ apt: 'postgresql', brew: 'postgresql@17', conda: 'postgresql' })
  SetupFindings.of(env).addGap({
    code: 'pglite-not-chosen',
    subject: env.id,
    message: `${env.id} ran PGlite instead of PostgreSQL. Its transactions never overlap, so no race between them was tested. Choose PGlite with postgres({ server: false }), or use PostgreSQL: ${command}`,
  })
}

function servers(server: unknown): Iterable<Installation> {
  switch (typeof server) {
    case 'undefined':
      return installations.all()
    case 'boolean':
      return server ? installations.all() : []
    case 'number':
      return [...installations.all()].filter(({ version }) => Number.parseInt(version) === server)
    case 'string':
      return [installations.inFolder('postgres.server', server)]
    default:
      throw new InputError(
        'postgres.server',
        `found ${shown(server)}; expected true, false, a major version such as 17, or a folder`,
      )
  }
}
