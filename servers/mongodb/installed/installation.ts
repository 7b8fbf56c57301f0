import { InputError } from 'seedbed'
import { type Installation, Installations } from 'seedbed/server'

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
  throw new InputError(
    'mongodb.server',
    `no MongoDB ${server === true ? 'server' : server} was found: install version 8 or later (such as micromamba install -c conda-forge mongodb) or set SEEDBED_MONGODB to the folder that contains mongod`,
  )
}
