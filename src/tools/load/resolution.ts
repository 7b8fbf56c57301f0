/** Resolves the imports of compiled modules with the conditions of Node and of their project. jiti has no option for that. */
import { isBuiltin } from 'node:module'
import { types } from 'node:util'
import type { Jiti } from 'jiti'
import type { Tsconfig } from '../system/compiler/tsconfig.js'
import { nodeConditions } from '../system/conditions.js'
import { isOfPackage } from '../system/loops.js'

type Resolve = (id: string, options: { conditions: string[]; try: true }) => string | undefined

const KEY = 'seedbed.resolution'
const projects = new Map<string, Tsconfig | undefined>()

/** Returns code that begins by replacing the functions with which it loads other modules. */
export function withResolution(file: string, code: string, project: Tsconfig | undefined): string {
  if (!hasOwnRules(project) && !/(?<!exports)\.default\b|\bdefault:/.test(code)) return code
  projects.set(file, project)
  Object.defineProperty(globalThis, Symbol.for(KEY), { value: loadersOf, writable: true })
  // The module may declare its own `Symbol`.
  const start = `[require,jitiImport,jitiESMResolve]=globalThis[globalThis.Symbol.for("${KEY}")](require,__filename);`
  const isStrict = /^(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*["']use strict["']/.test(code)
  return `${isStrict ? '"use strict";' : ''}${start}${code}`
}

function hasOwnRules(project: Tsconfig | undefined): boolean {
  const { customConditions, paths, baseUrl } = project?.options ?? {}
  return nodeConditions().length > 0 || (customConditions ?? paths ?? baseUrl) !== undefined
}

/** Adds the default export of a CommonJS module. jiti leaves it out from the second import on. */
function withDefault(exports: unknown): unknown {
  const fields = Object(exports) as object
  if (types.isModuleNamespaceObject(fields) || '__esModule' in fields || 'default' in fields) return exports
  return new Proxy(fields, {
    get: (_, key): unknown => (key === 'default' ? exports : Reflect.get(fields, key)),
  })
}

function loadersOf(jiti: Jiti, file: string): unknown[] {
  const project = projects.get(file)
  const ofNode = ['node', ...nodeConditions()]
  const located = (given: string | URL, kind: 'import' | 'require'): string => {
    const id = String(given)
    if (!hasOwnRules(project)) return id
    if (/^(?:\.|\w+:)/.test(id) || id in jiti.options.virtualModules! || isBuiltin(id)) return id
    const find = (name: string, more: readonly string[] = []): string | undefined =>
      (jiti.resolve as Resolve)(name, { conditions: [...ofNode, kind, ...more], try: true })
    const byTypeScript = [...(project?.aliases(id) ?? []), id].map((name) =>
      find(name, project?.options.customConditions),
    )
    // In installed packages and declarations, TypeScript only looks for types.
    return (
      byTypeScript.find((path) => path && !isOfPackage(path) && !/\.d\.[cm]?ts$/.test(path)) ?? find(id) ?? id
    )
  }
  return [
    Object.assign((id: string): unknown => jiti(located(id, 'require')), jiti, {
      resolve: (id: string, options?: object) => jiti.resolve(options ? id : located(id, 'require'), options),
    }),
    (id: string) => jiti.import(located(id, 'import')).then(withDefault),
    (id: string, parent?: string) => jiti.esmResolve(parent ? id : located(id, 'import'), parent),
  ]
}
