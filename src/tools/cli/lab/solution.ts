import { InputError, findThrowLocation, appendLocation } from '../../../engine/input/index.js'
import type { Env, Process, ProcessFactory } from 'seedbed'
import type { Lab } from 'seedbed/lab'
import { realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, relative, resolve, sep } from 'node:path'
import { compileFunction } from 'node:vm'
import { errorText } from '../../files/error-text.js'
import { statOf } from '../../files/write-whole.js'
import { compile, readSourceText } from './compile.js'
import { IMPORTS } from '../../lab/advice.js'
import { alignBuiltIns } from '../../lab/newer-built-ins.js'
import { newGlobals, type RunModule, solutionModule } from '../../lab/solution-module.js'
import { isAsyncCode } from '../../lab/instrument.js'
import { findMethodLine } from '../../lab/method-line.js'
import { Steps } from '../../lab/steps.js'
import { parseCopyNumber } from './solution-file.js'

const IMPORT_SUFFIXES = ['', '.ts', '.mts', '.js', '.mjs', '.cjs', '/index.ts', '/index.js']

/** Resolves an import path to a file by trying the usual extensions. */
export function resolveImport(path: string): string | undefined {
  return [...IMPORT_SUFFIXES.map((ending) => path + ending), path.replace(/\.js$/, '.ts')].find((one) =>
    statOf(one)?.isFile(),
  )
}

/** The modules and global variables of one server. */
interface ServerModules {
  readonly modules: Map<string, { exports: Record<string, unknown> }>
  readonly globals: object
}

/**
 * The file of a student with the files that it imports. Each server gets its own modules when it starts, as on a machine of its own, so that variables
 * outside of the class are neither shared nor survive a crash.
 */
export class Solution {
  readonly steps = new Steps()
  /** Creates servers of this solution. */
  readonly server: ProcessFactory = this.steps.counted((env) => new (this.load())(env))
  private readonly compiled = new Map<string, RunModule>()
  private readonly path: string
  private readonly folder: string
  private readonly installed: NodeJS.Require

  /**
   * @param lab - the lab, the path of its `lab.ts`, from which packages are imported, and the entries of this package
   * @param siblings - the files that it may import by their uploaded names, if its folder has those of other students; otherwise false
   * @throws InputError when the file cannot be loaded, does not export the class, or imports something that the lab does not allow
   */
  constructor(
    path: string,
    private readonly lab: Lab & { readonly path: string; readonly entries: Record<string, unknown> },
    private readonly siblings: Readonly<Record<string, string>> | false,
  ) {
    if (statOf(path)?.isFile() !== true) throw new InputError('', `there is no file ${path}`)
    alignBuiltIns()
    this.path = realpathSync(path)
    this.folder = dirname(this.path)
    this.installed = createRequire(resolve(lab.path))
    try {
      this.load()
    } catch (error) {
      // An operating system error is not the student's fault.
      if (error instanceof InputError || 'syscall' in Object(error)) throw error
      const what = `${this.nameOf(this.path)} cannot be loaded: ${errorText(error)}`
      throw new InputError('', appendLocation(what, findThrowLocation(error)))
    }
  }

  /** Returns `file:line` of a method; undefined if it is not found. */
  placeOf(method: string): string | undefined {
    for (const path of this.compiled.keys()) {
      const line = findMethodLine(readSourceText(path), method)
      if (line !== undefined) return `${this.nameOf(path)}:${line}`
    }
    return undefined
  }

  private nameOf(path: string): string {
    return relative(this.folder, path)
  }

  private load(): new (env: Env) => Process {
    const { lab, path } = this
    const exports = this.instance(path, { modules: new Map(), globals: newGlobals(Buffer) })
    const found = [exports[lab.solution], exports.default, exports].find((one) => typeof one === 'function')
    if (found !== undefined) return found as new (env: Env) => Process
    const names = Object.keys(exports).join(', ') || 'nothing'
    const needs = `the lab "${lab.name}" needs "export class ${lab.solution}"`
    throw new InputError('', `${this.nameOf(path)} exports ${names}; ${needs}`)
  }

  /** Returns a module's exports. Each module is evaluated once per server. */
  private instance(path: string, machine: ServerModules): Record<string, unknown> {
    const { modules, globals } = machine
    const known = modules.get(path)
    if (known !== undefined) return known.exports
    const module = { exports: {} }
    modules.set(path, module)
    const require = (name: string): unknown => this.imported(name, path, machine)
    this.compile(path)(module, require, globals)
    return module.exports
  }

  private imported(name: string, from: string, machine: ServerModules): unknown {
    const refuse = (reason: string): never => {
      throw new InputError('', `${this.nameOf(from)} imports ${name}${reason}`)
    }
    if (/^\.{1,2}\//.test(name)) {
      if (this.siblings) {
        const file = `${name.slice(2).replace(/\.[cm]?[jt]s$/, '')}.ts`
        const isMeant = (uploaded: string): boolean =>
          !file.includes('/') && parseCopyNumber(uploaded, file) !== undefined
        const own = Object.entries(this.siblings).findLast(([uploaded]) => isMeant(uploaded))?.[1]
        return this.instance(
          realpathSync(own ?? refuse('; a submission with several files must be a folder')),
          machine,
        )
      }
      const path = this.fileOf(resolve(dirname(from), name))
      return this.instance(path ?? refuse(', which is not in the folder of the solution'), machine)
    }
    const allowed = this.lab.imports ?? IMPORTS
    if (!allowed.includes(name))
      refuse(`; the lab allows ${[...allowed, 'files of the solution'].join(', ')}`)
    // Use the ES modules that the simulation has loaded. `require` would load the CommonJS build, whose classes are distinct.
    return /^seedbed($|\/)/.test(name) ? this.lab.entries[name] : this.installed(name)
  }

  private fileOf(path: string): string | undefined {
    const file = resolveImport(path)
    const real = file === undefined ? undefined : realpathSync(file)
    return real?.startsWith(this.folder + sep) === true ? real : undefined
  }

  private compile(path: string): RunModule {
    let module = this.compiled.get(path)
    if (module === undefined) {
      const code = compile(path, this.nameOf(path))
      const evaluate = (expression: string): unknown =>
        (compileFunction(`return ${expression}`, [], { filename: path }) as () => unknown)()
      module = solutionModule(code, this.steps.createCounter(path), evaluate)
      this.steps.hasAsyncCode ||= isAsyncCode(code)
      this.compiled.set(path, module)
    }
    return module
  }
}
