/** Finds and builds the programs that a test starts. */
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { loadGo } from '../load.js'
import type { GoModule } from '../module.js'
import { projectOfGo } from '../sources.js'
import { ONLY_OWN_PROGRAMS } from './overlay.js'

/** The folder of the module as processes see it. The tester of MIT 6.5840 looks for `src` in its working directory. */
const MODULE = '/seedbed/src'
export const TEST_PROGRAM = '/seedbed/main.test'

/** Returns the names in a folder, or none if it is no folder. */
function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

const hasMain = (file: string): boolean =>
  /(?<!_test)\.go$/.test(file) && /^func main\(/m.test(readFileSync(file, 'utf8'))

export class Commands {
  /** The folder of the tested package as processes see it. */
  readonly folder: string
  private readonly project: string
  private readonly known = new Map<string, GoModule | string>()

  constructor(
    folder: string,
    readonly test: GoModule,
    private readonly tags: string,
  ) {
    this.project = projectOfGo(folder)
    this.folder = path.posix.join(MODULE, ...path.relative(this.project, folder).split(path.sep))
    this.known.set(TEST_PROGRAM, test)
  }

  /** Returns the program at an absolute path, or the reason why there is none. */
  at(file: string): GoModule | string {
    if (!this.known.has(file))
      this.known.set(
        file,
        outsideHandlers(() => this.build(file)),
      )
    return this.known.get(file)!
  }

  private build(file: string): GoModule | string {
    const { dir, base } = path.posix.parse(file.replace(/\.exe$/, ''))
    const source = [`${dir}/${base}.go`, `${dir}/${base}`, ...(dir.endsWith(`/${base}`) ? [dir] : [])]
      .flatMap((one) => this.realPathOf(one) ?? [])
      .find((one) => hasMain(one) || namesIn(one).some((name) => hasMain(path.join(one, name))))
    if (source === undefined) return ONLY_OWN_PROGRAMS
    try {
      return loadGo('', source, { tags: this.tags, processes: true, shared: true, isChild: true })
    } catch (error) {
      if (error instanceof InputError) return error.message
      throw error
    }
  }

  /** Returns the real path of a file of the module. Names must match exactly, even on a disk that ignores case. */
  private realPathOf(file: string): string | undefined {
    let found = this.project
    for (const name of path.posix.relative(MODULE, file).split('/').filter(Boolean)) {
      if (!namesIn(found).includes(name)) return undefined
      found = path.join(found, name)
    }
    return found
  }
}
