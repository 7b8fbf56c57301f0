import nodeModule from 'node:module'
import path from 'node:path/posix'
import { propertiesOf } from '../stand-ins/unreviewed.js'
import { packageFolders, textOf } from './packages.js'
import { onHost, onMachine, pathOfUrl } from '../../../tools/system/paths.js'

/** A CommonJS `module` object of a program. */
export interface Module {
  id: string
  path: string
  exports: unknown
  filename: string
  loaded: boolean
  children: Module[]
  paths: readonly string[]
  readonly parent: Module | null
  require(id: string): unknown
  load(file: string): void
  _compile(code: string, file: string): unknown
}

const realRequire = nodeModule.createRequire(import.meta.url) as (id: unknown) => unknown

type Loader = (module: Module, file: string) => void

/** The result of `require('node:module')`. Packages replace parts of it to observe or change how modules are loaded. */
interface ModuleClass {
  new (id?: string, parent?: Module): Module
  readonly prototype: Module
  _cache: Record<string, Module | undefined>
  _extensions: Record<string, Loader | undefined>
  _load(id: string, parent?: Module, isMain?: boolean): unknown
  _resolveFilename(id: string, parent?: Module, isMain?: boolean, options?: ResolveOptions): string
}

interface ResolveOptions {
  readonly paths?: readonly string[]
}

/** The functions of the module graph that a module class uses. */
interface Loading {
  /** Returns the result of `require` for a resolved file. Runs the file on the first call. */
  load(file: string, parent: Module | undefined): unknown
  /** Runs a module: its file, or code that a program has compiled from it. */
  run(module: Module, file: string, code?: string): unknown
  refuseNative(file: string, parent: string | undefined): Error
  /** Returns the file that a module requires by a name. */
  find(from: string, id: string): string
  main(): Module | undefined
  /** Returns the text of a JSON file. */
  jsonOf(file: string): string
  /** Reads the variable NODE_PATH again. */
  readNodePath(): void
}

const pathsOf = (folder: string): string[] => packageFolders(onHost(folder)).map((one) => onMachine(one))

const isPrefixed = /^node:/

/** The `require` function of a module. */
type Require = (id: string) => unknown

/** Creates the `Module` class of one program. Changes to it do not affect other programs. */
export function moduleClassFor(loading: Loading): {
  readonly Module: ModuleClass
  readonly requireOf: (module: Module) => Require
} {
  const Module = function (this: Module, id = '', parent?: Module) {
    this.id = id
    this.path = path.dirname(id)
    this.exports = {}
    this.filename = id
    this.loaded = false
    this.children = []
    this.paths = pathsOf(this.path)
    Object.defineProperty(this, 'parent', { value: parent ?? null, writable: true, configurable: true })
    parent?.children.push(this)
  } as unknown as ModuleClass

  const methods: ThisType<Module> & Omit<Module, keyof Fields> = {
    require(id) {
      // Node's own function throws the error.
      if (typeof id !== 'string' || id === '') return realRequire(id)
      return Module._load(id, this, false)
    },
    load(file) {
      const loader = Module._extensions[path.extname(file)] ?? Module._extensions['.js']!
      loader(this, file)
      this.loaded = true
    },
    _compile(code, file) {
      return loading.run(this, file, code)
    },
  }
  Object.defineProperties(Module.prototype, Object.getOwnPropertyDescriptors(methods))

  const requireOf = (module: Module): Require => {
    const find = (id: string, options?: ResolveOptions): string =>
      Module._resolveFilename(id, module, false, options)
    return Object.assign((id: string) => module.require(id), {
      resolve: Object.assign(find, { paths: () => module.paths }),
      main: loading.main(),
      extensions: Module._extensions,
      cache: Module._cache,
    })
  }

  const own: Partial<ModuleClass> & Record<string, unknown> = {
    Module,
    _cache: Object.create(null) as ModuleClass['_cache'],
    _extensions: {
      '.js'(module, file) {
        // Packages that compile code at load time replace `_compile` of single modules.
        if (module._compile === methods._compile) loading.run(module, file)
        else module._compile(textOf(file), file)
      },
      '.json': (module, file) => void (module.exports = JSON.parse(loading.jsonOf(file)) as unknown),
      '.node'(module, file) {
        throw loading.refuseNative(file, module.parent?.filename)
      },
    },
    _nodeModulePaths: (folder: string) => pathsOf(path.resolve(folder)),
    _initPaths: () => loading.readNodePath(),
    _preloadModules(ids: unknown) {
      for (const id of Array.isArray(ids) ? ids : []) Module._load(String(id))
    },
    _load: (id, parent) => loading.load(Module._resolveFilename(id, parent, false), parent),
    _resolveFilename(id, parent, _isMain, options) {
      const froms = options?.paths?.map((folder) => path.resolve(folder, 'from.js')) ?? [
        parent?.filename ?? '',
      ]
      const file = firstOf(froms, (from) => loading.find(from === '' ? path.resolve('from.js') : from, id))
      return isPrefixed.test(id) ? file : file.replace(isPrefixed, '')
    },
    createRequire(from: string | URL) {
      const file = String(from).startsWith('file:') ? pathOfUrl(from) : String(from)
      // Node's own function throws the error.
      if (!path.isAbsolute(file)) return nodeModule.createRequire(from)
      // As in Node, a final slash names a folder.
      return requireOf(new Module(file.endsWith(path.sep) ? `${file}noop.js` : file))
    },
  }
  Object.defineProperties(Module, { ...inheritedProperties(), ...Object.getOwnPropertyDescriptors(own) })
  Object.defineProperty(Module, 'name', { value: 'Module' })
  return { Module, requireOf }
}

let inherited: { readonly names: string; readonly properties: PropertyDescriptorMap } | undefined

function inheritedProperties(): PropertyDescriptorMap {
  const names = Object.keys(nodeModule).join()
  if (inherited?.names === names) return inherited.properties
  const properties = propertiesOf('node:module', nodeModule)
  for (const name of ['length', 'name', 'prototype']) delete properties[name]
  inherited = { names, properties }
  return properties
}

type Fields = Pick<
  Module,
  'id' | 'path' | 'exports' | 'filename' | 'loaded' | 'children' | 'paths' | 'parent'
>

/** Returns the result of the first call that does not throw. */
function firstOf<T>(all: readonly string[], find: (one: string) => T): T {
  for (const one of all.slice(0, -1)) {
    try {
      return find(one)
    } catch {
      continue
    }
  }
  return find(all.at(-1)!)
}

/**
 * Returns the result of `import` for a CommonJS module: its exports as `default`, and each property by name. Properties are read on access,
 * because reading some properties of Node's modules prints a warning.
 */
export function namespaceOf(exports: unknown): object {
  const namespace = Object.create(null, {
    // Compiled modules check for this property.
    __esModule: { value: true },
    [Symbol.toStringTag]: { value: 'Module' },
    default: { value: exports, enumerable: true, configurable: true },
    'module.exports': { value: exports },
  }) as object
  if ((typeof exports !== 'object' && typeof exports !== 'function') || exports === null) return namespace
  for (const name of Object.keys(exports)) {
    if (name in namespace) continue
    Object.defineProperty(namespace, name, {
      get: () => (exports as Record<string, unknown>)[name],
      enumerable: true,
      configurable: true,
    })
  }
  return namespace
}
