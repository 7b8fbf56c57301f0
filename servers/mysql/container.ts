/** Takes the product, the version and the settings of MySQL or MariaDB from a container, for `seedbed init`. */
import {
  argumentsOf,
  type Container,
  type Project,
  settingsAmong,
  settingsInText,
  settingsOfVariables,
} from '../common/container.js'
import { type Edition, editions } from './installation.js'

/** The settings that decide the results of statements, and that both products have. */
const APPLIED =
  /^(transaction_(isolation|read_only)|sql_mode|max_(connections|user_connections|allowed_packet|prepared_stmt_count)|character_set_server|collation_server|lower_case_table_names|(innodb_lock_|lock_)?wait_timeout|autocommit|auto_increment_(increment|offset)|innodb_(autoinc_lock_mode|strict_mode)|explicit_defaults_for_timestamp|group_concat_max_len|div_precision_increment|default_storage_engine|default_time_zone)$/
const ONLY_MARIADB = /^(innodb_snapshot_isolation|max_statement_time)$|uca1400|nopad/
const ONLY_MYSQL = /^(max_execution_time|sql_require_primary_key)$|_0900_|TIME_TRUNCATE_FRACTIONAL/i

/** The variables of Bitnami's images, without `MYSQL_` or `MARIADB_`. */
const VARIABLES = {
  TZ: 'default_time_zone',
  CHARACTER_SET: 'character_set_server',
  COLLATE: 'collation_server',
  SQL_MODE: 'sql_mode',
}

/** The places from which the images read settings, in their order. */
const FILES = [
  '/etc/my.cnf',
  '/etc/my.cnf.d',
  '/etc/mysql',
  '/opt/bitnami/mysql/conf',
  '/opt/bitnami/mariadb/conf',
]
const OF_SERVER = /^(mysqld|server|mariadbd?)(-[\d.]+)?\]/

export function optionsOfContainer(project: Project): object {
  const { container } = project
  if (container === undefined) return {}
  const { server, edition } = productOf(container, project)
  const args = argumentsOf(container)
  const named = args.flatMap((word) => /^--defaults-(?:extra-)?file=(.*)/.exec(word)?.[1] ?? [])
  const given = [
    ...settingsOfVariables(container, /^(MYSQL|MARIADB)_/, VARIABLES),
    ...[...FILES, ...named].flatMap((path) => settingsInFiles(container, path)),
    ...args.flatMap((word, i): [string, string][] => {
      const [, name, value] = /^--(?!defaults-)([\w-]+)(?:=(.*))?$/s.exec(word) ?? []
      return name === undefined
        ? []
        : [[name, value ?? (/^[^-]/.test(args[i + 1] ?? '') ? args[i + 1] : 'on')]]
    }),
  ].map(([name, value]) => [name.replace(/^loose[-_]/, ''), usable(value)] as const)
  const [own, other] = edition?.isMariaDb === false ? [ONLY_MYSQL, ONLY_MARIADB] : [ONLY_MARIADB, ONLY_MYSQL]
  // The simulated server has no tables of named time zones.
  const applies = (name: string, value: string): boolean =>
    (APPLIED.test(name) || own.test(name)) &&
    !other.test(value) &&
    (name !== 'default_time_zone' || /^[+-]\d/.test(value))
  return { ...(server && { server }), ...settingsAmong(given, applies, project) }
}

/** MySQL 8 refuses the mode `NO_AUTO_CREATE_USER` of version 5.7, which concerns only `GRANT`. */
const usable = (value: string): string =>
  value === 'UTC'
    ? '+00:00'
    : value.replace(/^(["'])(.*)\1$/, '$2').replace(/NO_AUTO_CREATE_USER,|,?NO_AUTO_CREATE_USER/i, '')

const settingsInFiles = (container: Container, path: string): [string, string][] =>
  container
    .filesAt(path)
    .filter((file) => file.path === path || file.path.endsWith('.cnf'))
    .flatMap((file) => file.text().split(/^[ \t]*\[/m))
    .filter((section) => OF_SERVER.test(section))
    .flatMap((section) => settingsInText(section.replace(/.*/, '')))

/** Returns the option `server` that comes nearest to an image, and the server that then runs. */
function productOf(
  { image, tag }: Container,
  { note }: Project,
): { server?: string | number; edition?: Edition } {
  const [product, name] = image === 'mariadb' ? ['mariadb', 'MariaDB'] : ['mysql', 'MySQL']
  const [version, major] = /^(\d+)(?:\.\d+)?/.exec(tag) ?? ['']
  const all = editions(product)
  const exact = all.find((one) => Number.parseInt(one.version) === Number(major))
  const edition = exact ?? all.at(0) ?? editions().at(0)
  const server =
    exact !== undefined && exact !== all[0] ? Number(major) : all.length > 0 ? product : undefined
  if (server === undefined || (version !== '' && !`${edition!.version}.`.startsWith(`${version}.`)))
    note(
      `its image has ${`${name} ${version}`.trim()}, which is not installed${edition === undefined ? '' : `, so ${edition.name} runs`}` +
        (server === undefined ? `. Install it, and add server: '${product}'` : ''),
    )
  return { server, edition }
}
