/** Gives programs the paths and constants of Linux on other hosts. */
import os from 'node:os'
import url from 'node:url'
import util from 'node:util'
import { SYSTEM_ERRORS } from '../../machine/errors.js'
import { ERROR_NUMBERS, FILE_CONSTANTS, IS_LIKE_HOST, SIGNAL_NUMBERS } from '../../machine/linux.js'
import { current } from '../incarnation.js'
import { libuvBinding } from '../tcp/internals.js'

const OF_LINUX: Readonly<Record<string, object | undefined>> = {
  'node:constants': { ...FILE_CONSTANTS, ...ERROR_NUMBERS, ...SIGNAL_NUMBERS },
  'node:fs': { constants: FILE_CONSTANTS },
  'node:fs/promises': { constants: FILE_CONSTANTS },
  'node:os': {
    EOL: '\n',
    devNull: '/dev/null',
    constants: { ...os.constants, errno: ERROR_NUMBERS, signals: SIGNAL_NUMBERS },
  },
  'node:url': {
    fileURLToPath: (file: string, options?: object) =>
      url.fileURLToPath(file, { windows: false, ...options }),
    pathToFileURL: (file: string, options?: object) =>
      url.pathToFileURL(file, { windows: false, ...options }),
  },
  'node:util': { getSystemErrorMap: () => new Map(SYSTEM_ERRORS) },
}

/** Returns the properties in which a program's copy of a module differs from that of the host. */
export const propertiesOfLinux = (module: string): PropertyDescriptorMap =>
  IS_LIKE_HOST ? {} : Object.getOwnPropertyDescriptors(OF_LINUX[module] ?? {})

/** Lets Node find the names of the numbers that simulated sockets return. */
export function routeErrorNames(): void {
  if (process.platform === 'linux') return
  const ofHost = util.getSystemErrorMap()
  Object.defineProperty(libuvBinding(), 'errmap', {
    get: () => (current() === null ? ofHost : SYSTEM_ERRORS),
  })
}
