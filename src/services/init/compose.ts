import { dirname, join, resolve } from 'node:path'
import { quote } from 'shell-quote'
import { parseComposeEnv, isObject } from '../../engine/input/index.js'
import type { Fields } from './compose-document.js'
import { Assigned, type Environment, modelOf } from './compose-model.js'
import type { Build, Mount } from './dockerfile.js'
import type { Variables } from './env-files.js'
import { fieldsOf, firstFile, isFile, namesIn, readText, stringsIn } from './files.js'
import { hasWord, wordsIn } from './rules.js'

/** A service of a compose file. Paths are absolute. */
export interface Service {
  readonly name: string
  /** Its other host names. */
  readonly aliases: readonly string[]
  readonly image: string
  readonly build?: Build & { readonly dockerfile: string }
  readonly entrypoint: string | undefined
  readonly command: string | undefined
  readonly workingDir: string | undefined
  readonly environment: Variables
  /** The same variables, with references such as `${NAME}` in place of private values. */
  readonly published: Variables
  /** The variables of the project to which it refers. */
  readonly uses: readonly string[]
  readonly envFiles: readonly string[]
  readonly ports: readonly { readonly published: number; readonly target: number }[]
  /** The source of a volume with a name is empty. */
  readonly volumes: readonly { readonly source: string; readonly target: string }[]
  readonly secrets: readonly Mount[]
  readonly configs: readonly Mount[]
  /** Whether it starts only with a profile that is not chosen. */
  readonly isOptional: boolean
}

/** The names that Compose looks for, in its order. */
const STANDARD = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml']
const OVERRIDES = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
])

/** Returns the compose files that apply by default: those of `COMPOSE_FILE` in `.env`, the standard one and its override, or else one for development. */
export function composeFilesIn(root: string): string[] {
  const own = parseComposeEnv(isFile(join(root, '.env')) ? readText(join(root, '.env')) : '')
  const named =
    own
      .get('COMPOSE_FILE')
      ?.split(own.get('COMPOSE_PATH_SEPARATOR') || /[:;]/)
      .filter(Boolean) ?? []
  if (named.length > 0) return named.map((file) => resolve(root, file))
  for (const folder of [root, join(root, 'docker'), join(root, '.docker')]) {
    const standard = firstFile(folder, STANDARD)
    if (standard !== undefined) return [standard, firstFile(folder, OVERRIDES) ?? []].flat()
    const others = namesIn(folder).filter((name) => /^(docker-)?compose[.-].*\.ya?ml$/.test(name))
    const other = others.find((name) => hasWord(wordsIn(name), 'dev develop development local')) ?? others[0]
    if (other !== undefined) return [join(folder, other)]
  }
  return []
}

/**
 * Reads compose files. Later ones override earlier ones.
 *
 * @throws InputError when a file is invalid
 */
export function servicesIn(files: readonly string[], environment: Environment): Service[] {
  if (files.length === 0) return []
  const folder = dirname(files[0])
  const model = modelOf(files, environment)
  const profiles = (environment.variablesAt(folder, []).get('COMPOSE_PROFILES') ?? '').split(/ *, */)
  return Object.entries(fieldsOf(model.services)).map(([name, given]) => {
    const own = stringsIn(fieldsOf(given).profiles)
    const isOptional = own.length > 0 && !profiles.some((one) => one === '*' || own.includes(one))
    return { ...serviceOf(name, fieldsOf(given), model), isOptional }
  })
}

const textOf = (value: unknown): string | undefined => stringsIn(value)[0]
const commandOf = (value: unknown): string | undefined =>
  Array.isArray(value) ? quote(stringsIn(value)) : textOf(value)

const variablesOf = (pairs: unknown, form: keyof Assigned = 'value'): Variables =>
  new Map(
    Object.entries(fieldsOf(pairs)).flatMap(([name, one]) =>
      one instanceof Assigned ? [[name, one[form]]] : [],
    ),
  )

function serviceOf(name: string, fields: Fields, model: Fields): Omit<Service, 'isOptional'> {
  const mounts = (kind: 'secrets' | 'configs'): Mount[] =>
    Object.entries(fieldsOf(fields[kind])).map(([target, source]) => {
      const { file, content } = fieldsOf(fieldsOf(model[kind])[source as string])
      return {
        target,
        source: textOf(file) ?? '',
        ...(content instanceof Assigned && { text: content.value, published: content.published }),
      }
    })
  return {
    name,
    aliases: [
      ...stringsIn([fields.container_name, fields.hostname]),
      ...Object.values(fieldsOf(fields.networks)).flatMap((network) => stringsIn(fieldsOf(network).aliases)),
    ],
    image: textOf(fields.image) ?? '',
    ...(isObject(fields.build) && { build: buildOf(fields.build) }),
    entrypoint: commandOf(fields.entrypoint),
    command: commandOf(fields.command),
    workingDir: textOf(fields.working_dir),
    environment: variablesOf(fields.environment),
    published: variablesOf(fields.environment, 'published'),
    uses: stringsIn(fields.uses),
    envFiles: [...new Set(stringsIn(fields.env_file))],
    ports: [fields.ports ?? []].flat().flatMap(portsOf),
    volumes: Object.entries(fieldsOf(fields.volumes)).map(([target, source]) => ({
      source: source as string,
      target,
    })),
    secrets: mounts('secrets'),
    configs: mounts('configs'),
  }
}

function buildOf(build: Fields): Service['build'] {
  const context = textOf(build.context)!
  return {
    context,
    dockerfile: resolve(context, textOf(build.dockerfile) || 'Dockerfile'),
    inline: textOf(build.dockerfile_inline),
    target: textOf(build.target) || undefined,
    args: variablesOf(build.args),
  }
}

/** The largest number of ports that are taken from a range. */
const MAX_PORTS = 1000

function portsOf(given: unknown): Service['ports'] {
  const { published = '', target } = fieldsOf(given)
  const [inner = '', outer = ''] =
    typeof given === 'string' ? given.split(':').reverse() : stringsIn([target, published ?? ''])
  const [first, last = first] = inner.split('-').map((part) => Number.parseInt(part))
  const length = first > 0 ? Math.min(MAX_PORTS, last - first + 1) : 0
  return Array.from({ length }, (_, i) => ({
    published: (Number.parseInt(outer) || first) + i,
    target: first + i,
  }))
}
