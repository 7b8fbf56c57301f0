/** Takes the version and the settings of PostgreSQL from a container, for `seedbed init`. */
import { posix } from 'node:path'
import {
  argumentsOf,
  type Container,
  type Project,
  settingsAmong,
  settingsInText,
  settingsOfVariables,
} from '../common/container.js'
import { installations } from './installed/installation.js'

/** The settings that decide the results of statements, and that every supported version has. */
const APPLIED =
  /^(default_transaction_\w+|max_(connections|prepared_transactions|(pred_)?locks_per_\w+)|superuser_reserved_connections|(statement|lock|deadlock|transaction|idle_(in_transaction_)?session)_timeout|synchronous_commit|timezone|(date|interval)style|search_path|standard_conforming_strings|bytea_output|row_security|extra_float_digits|transform_null_equals|array_nulls|default_text_search_config|enable_(seq|index|indexonly|bitmap)scan)$/

/** The variables of Bitnami's image, without `POSTGRESQL_`. */
const VARIABLES = {
  TZ: 'timezone',
  TIMEZONE: 'timezone',
  MAX_CONNECTIONS: 'max_connections',
  DEFAULT_TRANSACTION_ISOLATION: 'default_transaction_isolation',
  STATEMENT_TIMEOUT: 'statement_timeout',
  SYNCHRONOUS_COMMIT_MODE: 'synchronous_commit',
}

const USUAL_FILES = [
  '/var/lib/postgresql/data/postgresql.conf',
  ...['/bitnami', '/opt/bitnami'].flatMap((root) =>
    ['postgresql.conf', 'conf.d'].map((name) => `${root}/postgresql/conf/${name}`),
  ),
]

export function optionsOfContainer(project: Project): object {
  const { container } = project
  if (container === undefined) return {}
  const ofCommand = settingsInArguments(argumentsOf(container))
  const named = ofCommand.findLast(([name]) => /^config[-_]file$/.test(name))?.[1]
  if (named !== undefined && container.filesAt(named).length === 0)
    project.note(`its settings in ${named} are not used, because the project has no such file`)
  const given = [
    ...settingsOfVariables(container, /^POSTGRES(QL)?_/, VARIABLES),
    ...(named === undefined ? USUAL_FILES : [named]).flatMap((path) => settingsInFiles(container, path, 0)),
    ...ofCommand.filter(([name]) => !/^config[-_]file$/.test(name)),
  ]
  if (/locale|lc-collate|encoding/.test(container.environment.POSTGRES_INITDB_ARGS ?? ''))
    project.note('POSTGRES_INITDB_ARGS is not used: the database has UTF-8 and the collation C')
  return { ...versionOf(container, project), ...settingsAmong(given, (name) => APPLIED.test(name), project) }
}

function settingsInArguments(args: readonly string[]): [string, string][] {
  return args.flatMap((word, i) => {
    const text =
      args[i - 1] === '-c'
        ? word
        : args[i - 1] === '-N'
          ? `max_connections=${word}`
          : /^-[-c] *(.+)/s.exec(word)?.[1]
    const [name, value] = text?.trim().split(/=(.*)/s) ?? []
    return value === undefined ? [] : [[name, value]]
  })
}

function settingsInFiles(container: Container, path: string, depth: number): [string, string][] {
  return container
    .filesAt(path)
    .filter((file) => file.path === path || file.path.endsWith('.conf'))
    .flatMap((file) =>
      settingsInText(file.text()).flatMap(([name, value]): [string, string][] => {
        if (!name.startsWith('include')) return [[name, value]]
        return depth > 5 ? [] : settingsInFiles(container, posix.resolve(file.path, '..', value), depth + 1)
      }),
    )
}

function versionOf({ image, tag }: Container, { note }: Project): { server?: number } {
  // The tags of extensions begin with their own version.
  const major = Number((/pg(\d+)/.exec(tag) ?? (image.startsWith('post') ? /^(\d+)/.exec(tag) : null))?.[1])
  if (Number.isNaN(major)) return {}
  const versions = Array.from(installations.all(), ({ version }) => Number.parseInt(version))
  if (versions.includes(major)) return { server: major }
  const used = versions.length === 0 ? 'PGlite' : `PostgreSQL ${versions[0]}`
  note(
    `its image has PostgreSQL ${major}, which is not installed, so ${used} runs${major < 12 ? '' : `. Install it, and add server: ${major}`}`,
  )
  return {}
}
