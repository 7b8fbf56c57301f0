import { existsSync } from 'node:fs'
import path from 'node:path'
import { InputError } from 'seedbed'
import { type Installation, Installations } from 'seedbed/server'
import { installCommand } from '../../src/hosting/server/internal.js'

/** An installed MariaDB or MySQL. */
export interface Edition extends Installation {
  /** Such as `MariaDB 10.11.19`. */
  readonly name: string
  readonly isMariaDb: boolean
}

const VARIABLE = 'SEEDBED_MYSQL'
const USUAL = ['/usr/sbin', '/usr/libexec', '/usr/local/mysql']

/** The variable may name either server, so `editions` reads it. */
const search = { variable: '', folders: (inPath: readonly string[]) => [...inPath, ...USUAL] }
const mariadb = new Installations({ ...search, name: 'MariaDB', programs: ['mariadbd'], oldest: 10 })
const mysql = new Installations({ ...search, name: 'MySQL or MariaDB', programs: ['mysqld'], oldest: 8 })

/** MariaDB also installs itself as `mysqld`. */
const hasMariaDb = (folder: string): boolean =>
  ['mariadbd', 'bin/mariadbd'].some((file) => existsSync(path.join(folder, file)))

function editionOf(installation: Installation): Edition {
  const isMariaDb = hasMariaDb(installation.folder)
  return { ...installation, isMariaDb, name: `${isMariaDb ? 'MariaDB' : 'MySQL'} ${installation.version}` }
}

const inFolder = (field: string, folder: string): Edition =>
  editionOf((hasMariaDb(folder) ? mariadb : mysql).inFolder(field, folder))

/**
 * Returns the installed servers that the option `server` allows, the preferred one first. There are none on other systems than Linux.
 *
 * @throws InputError when the option or `SEEDBED_MYSQL` names a folder without a server
 */
export function editions(server: true | number | string = true): Edition[] {
  if (process.platform !== 'linux') return []
  if (typeof server === 'string' && server !== 'mariadb' && server !== 'mysql')
    return [inFolder('mysql.server', server)]
  const selected = process.env[VARIABLE]
  if (selected === 'none') return []
  return [
    ...(selected ? [inFolder(VARIABLE, selected)] : []),
    ...Array.from(mariadb.all(), editionOf),
    ...Array.from(mysql.all(), editionOf).filter(({ isMariaDb }) => !isMariaDb),
  ].filter(
    ({ isMariaDb, version }) =>
      server === true || server === (isMariaDb ? 'mariadb' : 'mysql') || server === Number.parseInt(version),
  )
}

/** Returns the error for a machine without the server that the option `server` asks for. */
export function missing(server: true | number | string): InputError {
  if (process.platform !== 'linux')
    return new InputError(
      'mysql',
      `found the system ${process.platform}; expected Linux, whose /proc shows when the threads of the server wait. Run seedbed in a container`,
    )
  const ofMariaDb = 'MariaDB 10 or later'
  const ofMySql = 'MySQL 8 or later'
  const what = { mariadb: ofMariaDb, mysql: ofMySql, true: `${ofMariaDb}, and no ${ofMySql},` }[
    String(server)
  ]
  const command = installCommand({
    apt: server === true || server === 'mariadb' ? 'mariadb-server-core mariadb-client-core' : undefined,
    conda: server === 'mariadb' ? undefined : `mysql-server${typeof server === 'number' ? `=${server}` : ''}`,
  })
  return new InputError(
    'mysql.server',
    `no ${what ?? `MariaDB or MySQL ${server}`} was found: ${command}. ${VARIABLE} can name the folder that contains mariadbd or mysqld`,
  )
}
