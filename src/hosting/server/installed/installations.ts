import { execFileSync } from 'node:child_process'
import { existsSync, realpathSync } from 'node:fs'
import path from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'

/** An installed server. @public */
export interface Installation {
  /** The folder that contains its programs. */
  readonly folder: string
  /** The path of its first program. */
  readonly program: string
  /** Such as `15.18`. */
  readonly version: string
}

/** Options of `Installations`. @public */
export interface InstallationsOptions {
  /** The name of the server in errors, such as `PostgreSQL`. */
  readonly name: string
  /** The programs that one folder must contain. The first one prints the version when it gets `--version`. */
  readonly programs: readonly string[]
  /** The environment variable in which users name a folder, such as `SEEDBED_POSTGRES`. Its value `none` hides all installations. */
  readonly variable: string
  /** The oldest major version that is supported. Default: any. */
  readonly oldest?: number
  /** Returns the folders to search, best first. It gets those of `PATH`, which are the default. */
  readonly folders?: (inPath: readonly string[]) => Iterable<string>
}

/** The longest real time for printing a version, ms. */
const VERSION_MS = 30_000

/** Finds the installations of a server on this machine. There are none on Windows, which lacks the signals and sockets that gates need. @public */
export class Installations {
  private readonly known = new Map<string, Installation | undefined>()

  constructor(private readonly options: InstallationsOptions) {}

  /**
   * Returns the installations, best first. The folder in the environment variable comes before all others.
   *
   * @throws InputError when the variable names a folder without a supported server
   */
  *all(): Generator<Installation> {
    const { variable, folders = (inPath) => inPath } = this.options
    const { [variable]: selected, PATH = '' } = process.env
    if (process.platform === 'win32' || selected === 'none') return
    const seen = new Set<string>()
    if (selected) {
      const found = this.inFolder(variable, selected)
      seen.add(found.folder)
      yield found
    }
    for (const folder of folders(PATH.split(path.delimiter).filter(Boolean))) {
      const found = this.find(folder)
      if (found === undefined || this.isTooOld(found) || seen.has(found.folder)) continue
      seen.add(found.folder)
      yield found
    }
  }

  /**
   * Returns the installation in a folder or its `bin`.
   *
   * @param field - the option that names the folder, for errors
   * @throws InputError when there is none, or when its version is too old
   */
  inFolder(field: string, folder: string): Installation {
    const { name, programs, oldest } = this.options
    const found = this.find(folder)
    if (found === undefined)
      throw new InputError(
        field,
        `there is no ${name} server in ${folder}: it must contain ${programs.join(' and ')}, built for this machine`,
      )
    if (this.isTooOld(found))
      throw new InputError(field, `found ${name} ${found.version} in ${folder}; expected ${oldest} or later`)
    return found
  }

  private isTooOld({ version }: Installation): boolean {
    return Number.parseInt(version) < (this.options.oldest ?? 0)
  }

  private find(folder: string): Installation | undefined {
    if (!this.known.has(folder))
      this.known.set(
        folder,
        outsideHandlers(() => inspect(folder, this.options.programs)),
      )
    return this.known.get(folder)
  }
}

function inspect(folder: string, programs: readonly string[]): Installation | undefined {
  const bin = [folder, path.join(folder, 'bin')].find((one) =>
    programs.every((name) => existsSync(path.join(one, name))),
  )
  if (bin === undefined) return undefined
  // A link may lead into the installation, or to a file with another name that serves as several programs.
  const target = path.dirname(realpathSync(path.join(bin, programs[0])))
  const real = programs.every((name) => existsSync(path.join(target, name))) ? target : realpathSync(bin)
  const program = path.join(real, programs[0])
  try {
    const output = execFileSync(program, ['--version'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: VERSION_MS,
      killSignal: 'SIGKILL',
    })
    // Some servers print their own path first, which may contain numbers.
    const version = /\d+(\.\d+)*/.exec(output.replace(program, ''))?.[0]
    return version === undefined ? undefined : { folder: real, program, version }
  } catch {
    return undefined
  }
}
