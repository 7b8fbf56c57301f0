import { dirname, resolve } from 'node:path'
import {
  exampleIn,
  isExample,
  privateFileIn,
  type Variables,
  variablesIn,
  withoutSecrets,
} from './env-files.js'
import { isFile, readText } from './files.js'
import type { Start } from './programs.js'

/** The variables of a program, as its files give them. */
export interface Given {
  readonly variables: Variables
  /** The private file from which it gets further variables when it runs. */
  readonly envFile: string | undefined
  /** The variables of that file, without their secrets. */
  readonly hidden: Variables
}

/** Finds and reads the files with variables. */
export class VariableFiles {
  readonly read = new Set<string>()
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

  /** Returns the values for references in the compose file. */
  forCompose(): Variables {
    const folders = new Set([this.root, ...this.composeFiles.map((file) => dirname(file))])
    return this.merged([...folders].flatMap((folder) => this.filesIn(folder)))
  }

  of({ call, service, image }: Start): Given {
    const own = this.filesIn(call.folder)
    const named = [...(service?.envFiles ?? []), ...call.envFiles].flatMap((file) =>
      [file, `${file}.example`, ...this.filesIn(dirname(file))].filter(isFile),
    )
    const files = [...new Set([...(own.length > 0 ? own : this.filesIn(this.root)), ...named])]
    const open = new Map([
      ...this.merged(files.filter(isExample)),
      ...(service?.environment ?? []),
      ...call.env,
    ])
    const envFile = [...named, ...files].find((file) => !isExample(file))
    const hidden = new Map(
      [...this.merged(envFile === undefined ? [] : [envFile])].filter(([name]) => !open.has(name)),
    )
    const variables = new Map([...(image?.environment ?? []), ...hidden, ...open])
    return { variables, hidden, envFile: hidden.size > 0 ? envFile : undefined }
  }

  private filesIn(folder: string): string[] {
    if (this.chosen !== undefined) return [resolve(this.chosen)]
    return [privateFileIn(folder), exampleIn(folder, this.hosts)].filter((file) => file !== undefined)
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
