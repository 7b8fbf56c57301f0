import { InputError } from 'seedbed'
import { type Installation, Installations } from 'seedbed/server'
import { installCommand } from '../../../src/hosting/server/internal.js'

/** The installed servers, best first: the folder in `SEEDBED_MONGODB`, then `PATH`. */
export const installations = new Installations({
  name: 'MongoDB',
  programs: ['mongod'],
  variable: 'SEEDBED_MONGODB',
  // The gate has not been compared with older versions.
  oldest: 8,
})

/**
 * Returns the installations that the option `server` allows, the preferred one first.
 *
 * @throws InputError when it asks for one, and there is none
 */
export function installationsFor(server: true | number | string | undefined): readonly Installation[] {
  if (typeof server === 'string') return [installations.inFolder('mongodb.server', server)]
  const found = [...installations.all()].filter(
    ({ version }) => typeof server !== 'number' || Number.parseInt(version) === server,
  )
  if (found.length > 0 || server === undefined) return found
  const version = server === true ? undefined : server
  const command = installCommand({
    brew: `mongodb/brew/mongodb-community@${version ?? 8}.0`,
    conda: `mongodb=${version ?? 8}`,
  })
  throw new InputError(
    'mongodb.server',
    `no MongoDB ${version ?? '8 or later'} was found: ${command}. SEEDBED_MONGODB can name the folder that contains mongod. Without the option server, the built-in server runs`,
  )
}
