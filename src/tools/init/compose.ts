import { dirname, join, resolve } from 'node:path'
import { quote } from 'shell-quote'
import { type Document, isNode, parseDocument, visit } from 'yaml'
import { isObject, shown } from '../../engine/input/index.js'
import { interpolated, type Variables } from './env-files.js'
import { fieldsOf, firstFile, invalid, isFile, lineAt, namesIn, stringsIn, readText } from './files.js'
import { hasWord, wordsIn } from './rules.js'

/** A service of a compose file. Paths are absolute. */
export interface Service {
  readonly name: string
  /** Its other host names. */
  readonly aliases: readonly string[]
  readonly image: string
  readonly build?: { readonly context: string; readonly dockerfile: string; readonly target?: string }
  readonly entrypoint: string | undefined
  readonly command: string | undefined
  readonly workingDir: string | undefined
  readonly environment: Variables
  readonly envFiles: readonly string[]
  readonly ports: readonly { readonly published: number; readonly target: number }[]
  readonly volumes: readonly { readonly source: string; readonly target: string }[]
  readonly healthCheck: string
  /** Whether it starts only with a profile. */
  readonly isOptional: boolean
}

type Fields = Readonly<Record<string, unknown>>

const STANDARD = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

/** Returns the compose files that apply by default: the standard one and its override, or else one for development. */
export function composeFilesIn(root: string): string[] {
  for (const folder of [root, join(root, 'docker'), join(root, '.docker')]) {
    const standard = firstFile(folder, STANDARD)
    if (standard !== undefined) return [standard, standard.replace(/\.\w+$/, '.override$&')].filter(isFile)
    const others = namesIn(folder).filter((name) => /^(docker-)?compose[.-].*\.ya?ml$/.test(name))
    const other = others.find((name) => hasWord(wordsIn(name), 'dev develop development local')) ?? others[0]
    if (other !== undefined) return [join(folder, other)]
  }
  return []
}

/**
 * Reads compose files. Later ones override earlier ones.
 *
 * @param variables - the values of references such as `${PORT}`
 * @throws InputError when a file is invalid
 */
export function servicesIn(files: readonly string[], variables: Variables): Service[] {
  const all = new Map<string, Service>()
  for (const file of files)
    for (const service of new ComposeFile(file, variables, []).services())
      all.set(service.name, merged(all.get(service.name), service))
  return [...all.values()]
}

function merged(base: Service | undefined, own: Service): Service {
  if (base === undefined) return own
  const given = Object.entries(own).filter(([, value]) => value !== undefined && value !== '')
  return {
    ...base,
    ...Object.fromEntries(given),
    environment: new Map([...base.environment, ...own.environment]),
    aliases: [...base.aliases, ...own.aliases],
    envFiles: [...base.envFiles, ...own.envFiles],
    ports: [...base.ports, ...own.ports],
    volumes: [...base.volumes, ...own.volumes],
  }
}

/** Traces of copying from a web page, for which the parser would name another cause. */
const PASTED: readonly (readonly [RegExp, string])[] = [
  [/^ *(?:-|[\w<.-]+:)?\u00A0/m, 'found a no-break space; replace it with an ordinary space'],
  [/^```/m, 'found the ``` of Markdown; delete this line'],
]

class ComposeFile {
  private readonly text: string
  private readonly document: Document
  private readonly top: Fields

  /** @param above - the files that include this one, and the services that extend one of its services */
  constructor(
    private readonly file: string,
    private readonly variables: Variables,
    private readonly above: readonly string[],
  ) {
    const text = (this.text = readText(file))
    for (const [pattern, cause] of PASTED)
      if (pattern.test(text)) throw invalid(file, lineAt(text, text.search(pattern)), cause)
    const document = (this.document = parseDocument(text, {
      merge: true,
      prettyErrors: false,
      logLevel: 'error',
    }))
    const [error] = document.errors
    if (error !== undefined)
      throw invalid(file, lineAt(text, error.pos[0]), `this is not valid YAML: ${error.message}`)
    visit(document, {
      Alias(_key, node) {
        if (node.resolve(document) === undefined)
          throw invalid(
            file,
            lineAt(text, node.range![0]),
            `there is no anchor &${node.source} before this line`,
          )
      },
      Scalar(_key, node) {
        if (node.value === null || typeof node.value === 'symbol') return
        // A version such as 1.10 must not become a number.
        const written = typeof node.value === 'string' ? node.value : node.source!
        node.value = interpolated(written, (name) => variables.get(name))
        if (node.value === undefined)
          throw invalid(
            file,
            lineAt(text, node.range![0]),
            'expected ${NAME} or ${NAME:-default}; write $$ for a dollar sign',
          )
      },
    })
    let top: unknown
    try {
      top = document.toJS({ maxAliasCount: 10_000 })
    } catch (problem) {
      this.refuse([], (problem as Error).message)
    }
    if (!isObject(top)) this.refuse([], 'expected a map with the key "services"')
    this.top = top
  }

  services(): Service[] {
    const { top, file, above } = this
    if (above.includes(file)) this.refuse(['include'], 'the file includes itself')
    const included = [top.include ?? []].flat().flatMap((one) => stringsIn(fieldsOf(one).path ?? one))
    if (top.services === undefined && included.length === 0)
      this.refuse([], 'expected a map with the key "services"')
    if (!isObject(top.services ?? {})) this.refuse(['services'], 'expected a map of services by name')
    return [
      ...included.flatMap((one) =>
        new ComposeFile(this.path(one), this.variables, [...above, file]).services(),
      ),
      ...Object.keys(fieldsOf(top.services)).map((name) => this.service(name, [])),
    ]
  }

  /** @param extending - the services that extend this one */
  private service(name: string, extending: readonly string[]): Service {
    const fields = fieldsOf(this.top.services)[name]
    const id = `${this.file} ${name}`
    if (!isObject(fields))
      this.refuse(['services', name], `expected the service ${shown(name)} with an image or a build`)
    if (extending.includes(id)) this.refuse(['services', name, 'extends'], `${shown(name)} extends itself`)
    const own = this.ownService(name, fields)
    const [base] = stringsIn(fieldsOf(fields.extends).service ?? fields.extends)
    if (base === undefined) return own
    const [file] = stringsIn(fieldsOf(fields.extends).file)
    const other = file === undefined ? this : new ComposeFile(this.path(file), this.variables, [])
    return merged({ ...other.service(base, [...extending, id]), aliases: [] }, own)
  }

  private ownService(name: string, fields: Fields): Service {
    const text = (value: unknown): string | undefined => stringsIn(value)[0]
    const list = (value: unknown): unknown[] => [value ?? []].flat()
    const command = (value: unknown): string | undefined =>
      Array.isArray(value) ? quote(stringsIn(value)) : text(value)
    const build = typeof fields.build === 'string' ? { context: fields.build } : fieldsOf(fields.build)
    const context = this.path(text(build.context) ?? '.')
    const target = text(build.target)
    return {
      name,
      aliases: [
        ...stringsIn([fields.container_name, fields.hostname]),
        ...Object.values(fieldsOf(fields.networks)).flatMap((network) =>
          stringsIn(fieldsOf(network).aliases),
        ),
      ],
      image: text(fields.image) ?? '',
      ...(fields.build !== undefined && {
        build: {
          context,
          dockerfile: resolve(context, text(build.dockerfile) ?? 'Dockerfile'),
          ...(target && { target }),
        },
      }),
      entrypoint: command(fields.entrypoint),
      command: command(fields.command),
      workingDir: text(fields.working_dir),
      environment: this.environment(name, fields.environment ?? []),
      envFiles: list(fields.env_file).flatMap((one) =>
        stringsIn(fieldsOf(one).path ?? one).map((file) => this.path(file)),
      ),
      ports: list(fields.ports).flatMap((one) => {
        const parts =
          typeof one === 'string'
            ? one.split(':')
            : stringsIn([fieldsOf(one).published, fieldsOf(one).target])
        const [inner, outer = inner] = parts.reverse().map((part) => Number.parseInt(part))
        return inner > 0 ? [{ published: outer || inner, target: inner }] : []
      }),
      volumes: list(fields.volumes).flatMap((one) => {
        const [source, inner] =
          typeof one === 'string' ? one.split(':') : stringsIn([fieldsOf(one).source, fieldsOf(one).target])
        return inner === undefined ? [] : [{ source: this.path(source), target: inner }]
      }),
      healthCheck: stringsIn(fieldsOf(fields.healthcheck).test).join(' '),
      isOptional: list(fields.profiles).length > 0,
    }
  }

  private environment(service: string, given: unknown): Variables {
    const refuse = (): never =>
      this.refuse(
        ['services', service, 'environment'],
        'expected a list of NAME=value, or a map of NAME: value',
      )
    if (typeof given !== 'object') refuse()
    const pairs = Array.isArray(given)
      ? given.map((one: unknown) =>
          typeof one === 'string' ? /^([^=]*)(?:=(.*))?$/s.exec(one)!.slice(1) : refuse(),
        )
      : Object.entries(fieldsOf(given))
    return new Map(
      pairs.flatMap(([name, written]) => {
        // A name without a value takes that of the shell.
        const value = written ?? this.variables.get(name)
        return value === undefined ? [] : [[name, typeof value === 'string' ? value : refuse()] as const]
      }),
    )
  }

  private path(written: string): string {
    return resolve(dirname(this.file), written.replaceAll('\\', '/'))
  }

  /** Throws an error with the line of a field, or of the nearest field above it. */
  private refuse(keys: readonly string[], cause: string): never {
    const node = this.document.getIn(keys, true)
    if (!isNode(node) && keys.length > 0) this.refuse(keys.slice(0, -1), cause)
    throw invalid(this.file, lineAt(this.text, (isNode(node) && node.range?.[0]) || 0), cause)
  }
}
