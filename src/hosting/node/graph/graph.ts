import type fs from 'node:fs'
import path from 'node:path/posix'
import { nodeError } from '../../machine/errors.js'
import { reportUse } from '../../../tools/system/used-files.js'
import { type Body, compile, type Compiled, compileText, type Importer } from './compile.js'
import { isTypeScript, textOf } from './packages.js'
import { isOfNode, resolve } from './resolve.js'
import { type Module, moduleClassFor, namespaceOf } from './module-class.js'
import { wasmModuleOf } from './wasm-module.js'
import { onHost, urlOfPath } from '../../../tools/system/paths.js'
import type { By } from './search.js'
import { type GivenModule, toGivenModule } from './given-module.js'
import { guardImport } from './guarded-imports.js'
import type { Replacements } from './replacements.js'

/** An ES module may export the result of `require` under this name. */
const FOR_REQUIRE = 'module.exports'

/** The program to which a graph belongs. */
interface Host {
  /** Returns the program's copy of one of Node's modules. */
  readonly builtin: (name: string) => unknown
  /** Returns the error for a file with native code. */
  readonly refuseNative: (file: string, parent: string | undefined) => Error
  /** Returns the exports that replace a module whose loading has thrown. Without them, its importer gets the error. */
  readonly inPlaceOf: (file: string, parent: string | undefined) => object | undefined
  /** Returns the exports that a program gets of a loaded module, if they are not its own. */
  readonly faster?: (file: string, exports: unknown) => object | undefined
  readonly replacements?: Replacements | undefined
  /** Called with each error of compiling or resolving. The program may catch it afterwards. */
  readonly onError?: (error: unknown) => void
  /** Returns the folders of its variable NODE_PATH. */
  readonly nodePath: () => readonly string[]
}

/** The additions with which a member of a cluster loads modules. */
export interface MemberHooks {
  /** Returns the file for an import. `search` is the usual resolution. */
  find(from: string, id: string, by: By, search: (by: By) => string): string
  /** Called for each import that `replace` leaves unchanged. */
  didResolve(from: string, id: string, file: string): void
  /** Calls `load`, which runs a module and its imports. */
  aroundLoad(file: string, load: () => void): void
  /** Called for a file that `replace` names, or whose code a loader of the member has changed. */
  didReplace?(file: string): void
  /** Called before the code of a module runs. Returns the array in which that marks the regions that it reaches. */
  willRun(file: string, importer: Importer): Uint8Array | undefined
  /** Adds fields to a module's `import.meta`. */
  extendMeta(meta: ImportMeta): void
}

/** The loaded modules of one incarnation of a program. The next incarnation loads them again. Paths are those of the machine. */
export class Graph {
  /** The exports of ES modules, which `import` returns unchanged. `__esModule` cannot identify them, because CommonJS modules may have it too. */
  private readonly esmExports = new WeakSet<object>()
  private readonly namespaces = new Map<unknown, object>()
  /** Modules with a top-level `await` that have been started. */
  private readonly waiting = new Map<string, Promise<unknown>>()
  /** The import for which each of these modules is waiting. */
  private readonly waitsFor = new Map<string, string>()
  /** The results of `waits` so far. */
  private readonly isAsync = new Map<string, boolean>()
  private readonly own
  private main: Module | undefined
  private isPreloading = false
  private nodePath: readonly string[]
  /** The JSON files that exist only on the simulated disk. */
  private readonly written = new Set<string>()
  /** The modules without a file. Their names begin with `node:`, so that nothing tries to read them. */
  private readonly given = new Map<string, GivenModule>()

  hooks: MemberHooks | undefined

  constructor(private readonly host: Host) {
    this.nodePath = host.nodePath()
    this.own = moduleClassFor({
      load: (file, parent) => this.required(file, parent),
      run: (module, file, code) => this.run(module, file, code),
      refuseNative: host.refuseNative,
      find: (from, id) => this.find(from, id, 'require'),
      main: () => this.main,
      jsonOf: (file) => (this.written.has(file) ? this.fs.readFileSync(file, 'utf8') : textOf(file)),
      readNodePath: () => void (this.nodePath = host.nodePath()),
    })
  }

  get modules(): Readonly<Record<string, Module | undefined>> {
    return this.own.Module._cache
  }

  /** The number of loaded modules. */
  get size(): number {
    return Object.keys(this.own.Module._cache).length
  }

  /** Runs a program from its first file. Returns its exports, or a promise of them if it is an ES module. */
  start(file: string): unknown {
    if (!this.isEsm(file)) return this.load(file)
    // Node runs an ES module in the callback of a promise, so its promises come before its ticks.
    return Promise.resolve().then(() => (this.waits(file) ? this.importLater(file) : this.load(file)))
  }

  /** Returns the file that code outside the graph imports by a name. That code counts as the main module. */
  resolveEntry(from: string, id: string, by: By): string {
    this.main ??= new this.own.Module(from)
    return this.find(from, id, by)
  }

  /** Adds a module with these exports, and returns the name that stands for its file. */
  define(exports: object): string {
    const name = `node:given/${this.given.size}`
    this.given.set(name, toGivenModule(exports))
    return name
  }

  /** Runs a module before the program's first file, as `node --require` does. */
  preload(file: string): void {
    this.isPreloading = true
    try {
      this.load(file)
    } finally {
      this.isPreloading = false
    }
  }

  /** Returns the exports of a module. Runs it on the first call. */
  load(file: string, parent?: Module): unknown {
    const { Module } = this.own
    if (file === 'node:module') return Module
    if (isOfNode(file)) return this.given.get(file)?.exports ?? this.host.builtin(file)
    const known = Module._cache[file]
    if (known !== undefined) return known.exports
    const module = this.moduleFor(file, parent)
    try {
      if (this.hooks === undefined) module.load(file)
      else this.hooks.aroundLoad(file, () => module.load(file))
    } catch (error) {
      delete Module._cache[file]
      const exports = this.host.inPlaceOf(file, parent?.filename)
      if (exports === undefined) throw error
      this.esmExports.add(exports)
      Module._cache[file] = Object.assign(module, { exports, loaded: true })
    }
    const faster = this.host.faster?.(file, module.exports)
    if (faster !== undefined) this.esmExports.add((module.exports = faster))
    return module.exports
  }

  /** Returns the file of a module, or of its replacement. */
  private find(from: string, id: string, by: By = 'import'): string {
    let file: string | undefined
    const search = (): string =>
      (file ??=
        this.hooks?.find(from, id, by, (kind) => this.search(from, id, kind)) ?? this.search(from, id, by))
    const replacement = this.host.replacements?.find(from, id, by, search, this.main?.filename ?? from)
    if (typeof replacement === 'string') this.hooks?.didReplace?.(replacement)
    if (replacement !== undefined)
      return typeof replacement === 'string' ? replacement : this.define(replacement)
    this.hooks?.didResolve(from, id, search())
    guardImport(from, id, search(), this.hooks !== undefined)
    return search()
  }

  private search(from: string, id: string, by: By): string {
    try {
      return resolve(from, id, by, this.nodePath)
    } catch (error) {
      this.host.onError?.(error)
      // A set-up step may have written the configuration of the next one.
      const file = path.resolve(path.dirname(from), id)
      if (!/^\.{0,2}\/.*\.json$/.test(id) || !this.fs.existsSync(file)) throw error
      this.written.add(file)
      return file
    }
  }

  private compile(file: string): Compiled {
    try {
      return compile(file, this.hooks !== undefined)
    } catch (error) {
      this.host.onError?.(error)
      throw error
    }
  }

  private get fs(): typeof fs {
    return this.host.builtin('node:fs') as typeof fs
  }

  /** Returns the result of `require`. */
  private required(name: string, parent: Module | undefined): unknown {
    const file = path.isAbsolute(name) || isOfNode(name) ? name : `node:${name}`
    if (this.waits(file)) {
      const message = `require() cannot be used on an ESM graph with top-level await. Use import() instead. To see where the top-level await comes from, use --experimental-print-required-tla.`
      throw nodeError(Error, 'ERR_REQUIRE_ASYNC_MODULE', message)
    }
    const exports = this.load(file, parent) as Record<string, unknown>
    return this.esmExports.has(exports) && FOR_REQUIRE in exports ? exports[FOR_REQUIRE] : exports
  }

  private run(module: Module, file: string, code?: string): unknown {
    const changed = code !== undefined && code !== textOf(file)
    if (changed) this.hooks?.didReplace?.(file)
    const compiled = changed ? compileText(file, code) : this.compile(file)
    return this.call(compiled.run, compiled, module)
  }

  private call(body: Body, { kind, imports }: Compiled, module: Module): unknown {
    const { filename } = module
    const exports = module.exports as object
    if (kind === 'esm') Object.defineProperty(exports, '__esModule', { value: true })
    const importer = (async (id: unknown) =>
      this.importLater(this.find(filename, String(id)), module)) as Importer
    importer.sourceNow = (id) => wasmModuleOf(onHost(this.find(filename, id)))
    importer.source = async (id) => importer.sourceNow(String(id))
    let meta: ImportMeta | undefined
    if (kind === 'esm') {
      Object.defineProperty(importer, 'meta', {
        get: () => (meta ??= this.createMeta(module)),
      })
      importer.now = (index) => this.imported(module, ...imports[index])
      importer.later = async (index) => {
        await this.waitFor(filename, this.find(filename, imports[index][0]))
        return importer.now(index)
      }
    }
    const reached = this.hooks?.willRun(filename, importer)
    const target = isTypeScript(filename) ? likeTsc(exports) : exports
    return body.call(
      exports,
      target,
      this.own.requireOf(module),
      module,
      filename,
      module.path,
      importer,
      reached,
    )
  }

  private createMeta(module: Module): ImportMeta {
    const meta = metaOf(module.filename, module === this.main)
    this.hooks?.extendMeta(meta)
    return meta
  }

  /** Returns whether a file is an ES module. File types for which a program has registered its own loader never are. */
  private isEsm(file: string): boolean {
    const kind = path.extname(file)
    return (kind === '.js' || !(kind in this.own.Module._extensions)) && this.compile(file).kind === 'esm'
  }

  /**
   * Returns the result of an `import` statement.
   *
   * @throws SyntaxError when the module does not export one of the names
   */
  private imported(parent: Module, id: string, names: readonly string[]): object {
    const file = this.find(parent.filename, id)
    const namespace = this.namespace(file, parent)
    for (const name of names) {
      if (name in namespace) continue
      // In an import cycle, some modules have not run yet.
      if (!isOfNode(file) && this.own.Module._cache[file]?.loaded !== true) break
      const isEsm = this.esmExports.has(namespace)
      // Node finds the exports of a CommonJS module in its text, even if the code has not assigned them.
      if (!isEsm && !isOfNode(file) && textOf(file).includes(name)) continue
      throw missingExport(id, file, name, isEsm)
    }
    return namespace
  }

  private namespace(file: string, parent: Module | undefined): object {
    if (this.given.has(file)) return this.given.get(file)!.namespace
    const exports = this.load(file, parent) as { readonly __esModule?: unknown } | undefined
    if (this.esmExports.has(exports!) || (isTypeScript(file) && exports?.__esModule === true)) return exports!
    let namespace = this.namespaces.get(exports)
    if (namespace === undefined) this.namespaces.set(exports, (namespace = namespaceOf(exports)))
    return namespace
  }

  /** Returns the result of `import()`. */
  async importLater(file: string, parent = this.main): Promise<object> {
    if (this.waits(file)) await this.loadWaiting(file)
    return this.namespace(file, parent)
  }

  /** Runs a module that has a top-level `await` or imports such a module. */
  private loadWaiting(file: string): Promise<unknown> {
    const known = this.waiting.get(file)
    if (known !== undefined) return known
    const module = this.moduleFor(file, this.main)
    const compiled = this.compile(file)
    const done = (this.call(compiled.toWait!(), compiled, module) as Promise<void>).then(
      () => (module.loaded = true),
    )
    this.waiting.set(file, done)
    return done
  }

  /** Waits until an import of a module has run. Modules in an import cycle do not wait for each other. */
  private async waitFor(from: string, file: string): Promise<void> {
    if (!this.waits(file)) return
    for (let next: string | undefined = file; next !== undefined; next = this.waitsFor.get(next))
      if (next === from) return
    this.waitsFor.set(from, file)
    await this.loadWaiting(file)
    this.waitsFor.delete(from)
  }

  /** Returns whether a module or one of its imports has a top-level `await`. */
  private waits(file: string): boolean {
    const known = this.isAsync.get(file)
    if (known !== undefined) return known
    const seen = new Set<string>()
    const reachesAwait = (one: string): boolean => {
      if (seen.has(one) || this.isAsync.get(one) === false || isOfNode(one) || !this.isEsm(one)) return false
      seen.add(one)
      const { awaits, imports } = this.compile(one)
      return awaits || imports.some(([id]) => reachesAwait(this.find(one, id)))
    }
    const waits = reachesAwait(file)
    if (!waits) for (const one of seen) this.isAsync.set(one, false)
    this.isAsync.set(file, waits)
    return waits
  }

  private moduleFor(file: string, parent: Module | undefined): Module {
    const { Module } = this.own
    const module = new Module(file, parent)
    reportUse({ path: file })
    if (this.main === undefined && !this.isPreloading) {
      this.main = module
      module.id = '.'
      if (!this.isEsm(file))
        Object.assign(this.host.builtin('node:process') as object, { mainModule: module })
    }
    Module._cache[file] = module
    if (this.isEsm(file)) this.esmExports.add(module.exports as object)
    return module
  }
}

/**
 * Returns a view of the exports of a TypeScript file, through which they are defined as tsc does it: they can be assigned, and are undefined
 * until the module has set them. The metadata of decorators reads them that early in import cycles, which entities of ORMs often have.
 */
function likeTsc(exports: object): object {
  return new Proxy(exports, {
    defineProperty(_, name, property: { readonly get?: () => unknown }) {
      const read = property.get
      if (read === undefined) return Reflect.defineProperty(exports, name, property)
      const get = (): unknown => {
        try {
          return read.call(exports)
        } catch (error) {
          if (error instanceof ReferenceError) return undefined
          throw error
        }
      }
      const set = (value: unknown): unknown => Object.defineProperty(exports, name, { value, writable: true })
      return Reflect.defineProperty(exports, name, { set, configurable: true, ...property, get })
    },
  })
}

/** Returns the `import.meta` of a module, including `main`, which newer versions of Node have. */
function metaOf(filename: string, main: boolean): ImportMeta {
  const url = urlOfPath(filename)
  const find = (id: string): string => {
    if (/^(\.{0,2}\/|\w+:)/.test(id)) return new URL(id, url).href
    const file = resolve(filename, id, 'import')
    return isOfNode(file) ? file : urlOfPath(file)
  }
  return { dirname: path.dirname(filename), filename, main, resolve: find, url } as ImportMeta
}

/** Returns Node's error for a name that a module does not export. */
function missingExport(id: string, file: string, name: string, isEsm: boolean): SyntaxError {
  const text =
    isEsm || isOfNode(file)
      ? `The requested module '${id}' does not provide an export named '${name}'`
      : `Named export '${name}' not found. The requested module '${id}' is a CommonJS module, which may not support all module.exports as named exports.
CommonJS modules can always be imported via the default export, for example using:

import pkg from '${id}';
const { ${name} } = pkg;
`
  return new SyntaxError(text)
}
