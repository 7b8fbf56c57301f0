import { dirname, join, resolve } from 'node:path'
import { parse } from 'dotenv'
import { parseComposeEnv } from '../../engine/input/index.js'
import type { Service } from './compose.js'
import type { Environment } from './compose-model.js'
import {
  exampleIn,
  isExample,
  privateFileIn,
  type Variables,
  variablesIn,
  withoutSecrets,
} from './env-files.js'
import { isFile, readText } from './files.js'
import { PrivateValues } from './private-values.js'
import type { Start } from './programs.js'
import { type Listing, listOf } from './rules.js'

export const FOLDERS_OF_VARIABLES: readonly Listing[] = [
  {
    name: 'folder-of-settings',
    reason: 'A package without files of variables may have them in a folder.',
    list: 'config configs env envs',
  },
]

/** The variables of a program, as its files give them. Private values are masked. */
export interface Given {
  readonly variables: Variables
  /** The private files from which it gets further variables when it runs. */
  readonly envFiles: readonly string[]
  /** The variables of these files. */
  readonly hidden: Variables
  /** The variables that contain private values, with references such as `${NAME}` in their place. */
  readonly referring: Variables
}

/** Finds and reads the files with variables. */
export class VariableFiles implements Environment {
  readonly read = new Set<string>()
  readonly unset = new Set<string>()
  readonly privates = new PrivateValues()
  private readonly hosts: readonly string[]

  constructor(
    private readonly root: string,
    private readonly chosen: string | undefined,
    private readonly composeFiles: readonly string[],
  ) {
    this.hosts = composeFiles.flatMap((file) =>
      [...readText(file).matchAll(/^\s+([\w-]+):\s*$/gm)].map(([, name]) => name),
    )
  }

  /** Returns the variables that the scripts of packages can read. */
  forScripts(): Variables {
    const folders = new Set([this.root, ...this.composeFiles.map((file) => dirname(file))])
    return this.merged([...folders].flatMap((folder) => this.filesIn(folder)))
  }

  /** Compose reads `.env` only. Without it, the files from which a developer would make it apply. */
  variablesAt(folder: string, named: readonly string[]): Variables {
    const own = named.length > 0 ? named : this.chosen === undefined ? [join(folder, '.env')] : []
    const others = [...new Set([this.root, folder])].flatMap((one) => this.filesIn(one))
    const examples = this.merged(others.filter(isExample))
    const variables = new Map<string, string>()
    for (const file of own.some(isFile) ? own.filter(isFile) : others)
      for (const [name, value] of this.ofCompose(file, new Map(), variables)) {
        variables.set(name, value)
        if (!isExample(file) && examples.get(name) !== value) this.privates.add(name, value, file)
      }
    return variables
  }

  published(name: string, value: string): string {
    return this.privates.reference(name, value)
  }

  of({ call, service, image }: Start): Given {
    const own = this.filesIn(call.folder)
    const listed = [...(service?.envFiles ?? []), ...call.envFiles]
    const near = listed.flatMap((file) =>
      [file, `${file}.example`, ...this.filesIn(dirname(file))].filter(isFile),
    )
    const files = [...new Set([...(own.length > 0 ? own : this.filesIn(this.root)), ...near])]
    const named = listed.filter((file) => isFile(file) && !isExample(file))
    const envFiles =
      named.length > 0 ? named : [...near, ...files].filter((file) => !isExample(file)).slice(0, 1)
    const examples = this.merged([
      ...files.filter(isExample),
      ...listed.filter((file) => isFile(file) && isExample(file)),
    ])
    const hide = (all: Variables = new Map()): Variables =>
      new Map([...all].map(([name, value]) => [name, this.privates.hidden(value, service?.uses ?? [])]))
    const stated = new Map([...(service?.published ?? []), ...hide(call.env)])
    // An example wins over a private file, unless a command or the compose file names that file.
    const isOpen = (name: string, value: string): boolean =>
      stated.has(name) || (examples.has(name) && (named.length === 0 || examples.get(name) === value))
    const { real, misread } = this.privateValues(envFiles, service)
    const hidden = withoutSecrets(new Map([...real].filter(([name, value]) => !isOpen(name, value))))
    const written = new Map([
      ...hide(image?.environment),
      ...hidden,
      ...[...examples].filter(([name]) => !hidden.has(name)),
      ...stated,
    ])
    for (const [name, file] of misread)
      if (hidden.has(name) && this.privates.add(name, real.get(name)!, file)) written.set(name, `\${${name}}`)
    const variables = new Map([...written].map(([name, text]) => [name, this.privates.masked(text)]))
    const referring = new Map([...written].filter(([name, text]) => variables.get(name) !== text))
    return { variables, hidden, referring, envFiles: hidden.size > 0 ? envFiles : [] }
  }

  /** Returns the real variables of a service's container. */
  ofContainer(service: Service): Variables {
    return new Map([
      ...this.privateValues(service.envFiles.filter(isFile), service).real,
      ...service.environment,
    ])
  }

  /** Returns the values in private files, and the files of those that Compose reads differently from dotenv. */
  private privateValues(
    files: readonly string[],
    service: Service | undefined,
  ): { real: Variables; misread: Variables } {
    const real = new Map<string, string>()
    const misread = new Map<string, string>()
    for (const file of files) {
      const plain = parse(readText(file))
      const isOfCompose = service?.envFiles.includes(file) === true
      const own = isOfCompose
        ? this.ofCompose(
            file,
            new Map([...service.environment, ...this.variablesAt(dirname(this.composeFiles[0]), [])]),
            real,
          )
        : variablesIn(file)
      this.read.add(file)
      for (const [name, value] of own) {
        real.set(name, value)
        misread.delete(name)
        if (isOfCompose && plain[name] !== value) misread.set(name, file)
      }
    }
    return { real, misread }
  }

  private ofCompose(file: string, outer: Variables, earlier: Variables): Variables {
    this.read.add(file)
    // This refuses invalid lines.
    const ofDotenv = variablesIn(file, new Map([...earlier, ...outer]))
    return isExample(file) ? ofDotenv : parseComposeEnv(readText(file), (name) => outer.get(name), earlier)
  }

  private filesIn(folder: string): string[] {
    if (this.chosen !== undefined) return [resolve(this.chosen)]
    const found = ['.', ...listOf(FOLDERS_OF_VARIABLES).split(' ')]
      .map((name) => join(folder, name))
      .map((one) => [privateFileIn(one), exampleIn(one, this.hosts)].filter((file) => file !== undefined))
    return found.find((files) => files.length > 0) ?? []
  }

  private merged(files: readonly string[]): Variables {
    return new Map(
      files.flatMap((file) => {
        this.read.add(file)
        return [...(isExample(file) ? variablesIn(file) : withoutSecrets(variablesIn(file)))]
      }),
    )
  }
}
