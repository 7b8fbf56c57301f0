/** Combines compose files by the rules of the Compose Specification: `include`, `extends`, and later files that override earlier ones. */
import { homedir } from 'node:os'
import { basename, dirname, posix, resolve } from 'node:path'
import { interpolateVariables, isObject, formatValue } from '../../engine/input/index.js'
import { mapValues } from '../requests/index.js'
import { ComposeDocument, type Fields } from './compose-document.js'
import type { Variables } from './env-files.js'
import { fieldsOf, stringsIn } from './files.js'

/** The values for references such as `${PORT}`. */
export interface Environment {
  /** Returns the variables of the project in a folder, or those of these files instead. */
  variablesAt(folder: string, files: readonly string[]): Variables
  /** Returns the text that may stand for a value in a scenario. */
  published(name: string, value: string): string
  /** Receives the names that have neither a value nor a default. */
  readonly unset: Set<string>
}

/** The value of a variable of a service, or the content of a config. */
export class Assigned {
  /** @param published - the value with references in place of its private parts */
  constructor(
    readonly value: string,
    readonly published: string,
  ) {}
}

/** Lists that a later file replaces. It extends all others. */
const REPLACED = ['command', 'entrypoint', 'test']

const isMap = (value: unknown): value is Fields => isObject(value) && !(value instanceof Assigned)
const listOf = (value: unknown): unknown[] => [value ?? []].flat()
const textOf = (value: unknown): string | undefined => stringsIn(value)[0]

function merged(base: unknown, own: unknown, key = ''): unknown {
  if (REPLACED.includes(key)) return own
  if (own === null) return base ?? null
  if (Array.isArray(base) && Array.isArray(own)) return [...listOf(base), ...listOf(own)]
  if (!isMap(base) || !isMap(own)) return own
  // A service may be named `test`.
  return { ...base, ...mapValues(own, (one, name) => merged(base[name], one, isMap(one) ? '' : name)) }
}

function without(value: unknown, [key, ...rest]: readonly string[]): unknown {
  if (!isMap(value) || !(key in value)) return value
  const { [key]: inner, ...others } = value
  return rest.length === 0 ? others : { ...value, [key]: without(inner, rest) }
}

const overridden = (base: unknown, own: unknown, cleared: readonly (readonly string[])[]): Fields =>
  fieldsOf(merged(cleared.reduce(without, base), own))

/**
 * Returns `services`, `secrets` and `configs`. Paths are absolute. Lists of pairs have become maps, and so have the lists of mounts, by their targets.
 * `uses` lists the variables to which a service refers.
 *
 * @throws InputError when a file is invalid
 */
export function modelOf(files: readonly string[], environment: Environment): Fields {
  const folder = dirname(files[0])
  const variables = new Map([['PWD', folder], ...environment.variablesAt(folder, [])])
  return combined(files, { folder, variables, inherited: variables, environment, above: [] })
}

interface Project {
  /** The folder to which paths are relative. */
  readonly folder: string
  readonly variables: Variables
  /** The variables for names without a value. They are those of the outermost project. */
  readonly inherited: Variables
  readonly environment: Environment
  /** The files that include it. */
  readonly above: readonly string[]
}

function combined(files: readonly string[], project: Project): Fields {
  const documents = files.map((file) => new ComposeDocument(file))
  const given = documents.flatMap(({ top }) => stringsIn(top.name)).at(-1) ?? basename(project.folder)
  const name = interpolateVariables(given, (one) => project.variables.get(one))!
    .toLowerCase()
    .replace(/[^\w-]/g, '')
  const variables = new Map([['COMPOSE_PROJECT_NAME', name], ...project.variables])
  const model = documents.reduce<Fields>(
    (all, document, i) =>
      overridden(all, new Part(document, { ...project, variables }).model(i === 0), document.cleared),
    {},
  )
  const services = mapValues(fieldsOf(model.services), (one) =>
    isMap(fieldsOf(one).build) ? merged({ build: { context: project.folder } }, one) : one,
  )
  return { ...model, services }
}

/** One file of a project. */
class Part {
  private uses: string[] = []

  constructor(
    private readonly document: ComposeDocument,
    private readonly project: Project,
  ) {}

  model(isFirst: boolean): Fields {
    const { document } = this
    const { top, file } = document
    if (this.project.above.includes(file)) document.refuse(['include'], 'the file includes itself')
    if (isFirst && top.services === undefined && top.include === undefined)
      document.refuse([], 'expected a map with the key "services"')
    if (!isObject(top.services ?? {})) document.refuse(['services'], 'expected a map of services by name')
    const services = mapValues(fieldsOf(top.services), (_, name) => this.service(name, []))
    const files = (all: unknown): Fields =>
      mapValues(fieldsOf(all), (one) => {
        const path = textOf(this.filled(fieldsOf(one).file))
        const content = textOf(fieldsOf(one).content)
        return { ...(path && { file: this.path(path) }), ...(content && { content: this.assigned(content) }) }
      })
    const own = { services, secrets: files(top.secrets), configs: files(top.configs) }
    const included = listOf(this.filled(top.include)).map((one) => this.included(one))
    return overridden(
      included.reduce<unknown>((all, one) => merged(all, one), {}),
      own,
      document.cleared,
    )
  }

  private included(given: unknown): Fields {
    const { path = given, project_directory: directory, env_file: envFiles } = fieldsOf(given)
    const { variables, environment, above } = this.project
    const paths = (value: unknown): string[] => stringsIn(value).map((one) => this.path(one))
    const files = paths(path)
    if (files.length === 0) this.document.refuse(['include'], 'expected a list of files')
    const [folder = dirname(files[0])] = paths(directory)
    const all = new Map([...environment.variablesAt(folder, paths(envFiles)), ...variables])
    return combined(files, { ...this.project, folder, variables: all, above: [...above, this.document.file] })
  }

  /** @param extending - the services that extend this one */
  private service(name: string, extending: readonly string[]): Fields {
    const { document } = this
    const given = fieldsOf(document.top.services)[name]
    const id = `${document.file} ${name}`
    if (!isObject(given) && (given !== null || extending.length > 0))
      document.refuse(
        ['services', name],
        `expected the service ${formatValue(name)} with an image or a build`,
      )
    if (extending.includes(id))
      document.refuse(['services', name, 'extends'], `${formatValue(name)} extends itself`)
    const { extends: parent, ...own } = this.normalised(name, fieldsOf(given))
    const base = textOf(fieldsOf(parent).service ?? parent)
    if (base === undefined) return own
    const [file] = stringsIn(fieldsOf(parent).file).map((one) => this.path(one))
    const other =
      file === undefined
        ? this
        : new Part(new ComposeDocument(file), { ...this.project, folder: dirname(file) })
    const cleared = document.cleared.filter(([key, service]) => key === 'services' && service === name)
    return overridden(
      other.service(base, [...extending, id]),
      own,
      cleared.map((path) => path.slice(2)).filter(({ length }) => length > 0),
    )
  }

  private normalised(name: string, given: Fields): Fields {
    const uses = (this.uses = [])
    const fields = fieldsOf(this.filled(given))
    const byTarget = (list: unknown, entryOf: (one: unknown) => readonly [string, unknown]): Fields =>
      Object.fromEntries(listOf(list).map(entryOf))
    const mounted = (folder: string) => (one: unknown) => {
      const source = textOf(fieldsOf(one).source ?? one) ?? ''
      return [posix.resolve(folder, textOf(fieldsOf(one).target) ?? source), source] as const
    }
    const { build, networks } = fields
    return {
      ...fields,
      ...(typeof build === 'string' && { build: { context: this.path(build) } }),
      ...(isObject(build) && { build: this.build(name, build, fieldsOf(given.build).args) }),
      environment: this.pairs(given.environment, ['services', name, 'environment']),
      env_file: listOf(fields.env_file).flatMap((one) =>
        stringsIn(fieldsOf(one).path ?? one).map((file) => this.path(file)),
      ),
      networks: Array.isArray(networks) ? {} : (networks ?? {}),
      volumes: byTarget(fields.volumes, (one) => this.volume(one)),
      secrets: byTarget(fields.secrets, mounted('/run/secrets')),
      configs: byTarget(fields.configs, mounted('/')),
      uses,
    }
  }

  private build(service: string, build: Fields, args: unknown): Fields {
    const context = textOf(build.context)
    const own = this.pairs(args, ['services', service, 'build', 'args'])
    return { ...build, ...(context && { context: this.path(context) }), args: own }
  }

  /** Returns the target of a volume, and its path on the host. A volume with a name has none. */
  private volume(given: unknown): readonly [string, string] {
    const { source, target } = fieldsOf(given)
    const parts =
      typeof given === 'string' ? given.replace(/^[a-z]:(?=\\)/i, '').split(':') : stringsIn([source, target])
    const [outer, inner] = parts.length === 1 ? ['', parts[0]] : parts
    const isPath = /^[./~\\]/.test(outer) || fieldsOf(given).type === 'bind'
    return [posix.resolve('/', inner ?? ''), isPath ? this.path(outer) : '']
  }

  /** Reads a list of `NAME=value`, or a map. A name without a value takes that of the project, and is otherwise `false`. */
  private pairs(given: unknown, keys: readonly string[]): Fields {
    const refuse = (): never =>
      this.document.refuse(keys, 'expected a list of NAME=value, or a map of NAME: value')
    const assigned = (text: string): Assigned => this.assigned(text)
    const inherited = (name: string): Assigned | false =>
      this.project.inherited.has(name) && assigned(`\${${name}}`)
    if (typeof given === 'string') refuse()
    if (!Array.isArray(given))
      return mapValues(fieldsOf(given), (one, name) =>
        one === null ? inherited(name) : typeof one === 'string' ? assigned(one) : refuse(),
      )
    return Object.fromEntries(
      listOf(given).map((one) => {
        const { value, published } = typeof one === 'string' ? assigned(one) : refuse()
        const [name, own] = value.split(/=(.*)/s)
        return [
          name,
          own === undefined ? inherited(name) : new Assigned(own, published.split(/=(.*)/s)[1] ?? ''),
        ]
      }),
    )
  }

  private assigned(text: string): Assigned {
    const { variables, environment } = this.project
    const lookUp = (name: string): string | undefined =>
      variables.get(name) && environment.published(name, variables.get(name)!)
    return new Assigned(this.filled(text) as string, interpolateVariables(text, lookUp)!)
  }

  /** Returns a value in which all references are replaced. */
  private filled(value: unknown): unknown {
    const { variables, environment } = this.project
    const lookUp = (name: string): string | undefined => (this.uses.push(name), variables.get(name))
    if (typeof value === 'string')
      return interpolateVariables(value, lookUp, (name) => environment.unset.add(name))
    if (Array.isArray(value)) return value.map((one) => this.filled(one))
    return isObject(value) ? mapValues(value, (one) => this.filled(one)) : value
  }

  private path(written: string): string {
    return resolve(this.project.folder, written.replaceAll('\\', '/').replace(/^~(?=\/|$)/, homedir))
  }
}
