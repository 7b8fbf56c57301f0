/**
 * Applies the plug-ins of `nest-cli.json`, as `nest build` does. Those for Swagger and GraphQL are transformers of TypeScript, which add the fields of
 * classes to their metadata. They need the types of the whole project, so the project's own compiler runs them.
 */
import fs from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import type * as Ts from 'typescript'
import { reportUse } from '../../../tools/system/used-files.js'
import { hashOf } from './cache.js'
import { isInstalled, packageOf, sourceOf } from './packages.js'
import type { Emitted } from './transform.js'

// The original function, because the loader reads real files.
const { existsSync } = fs

interface Settings {
  readonly root?: string
  readonly compilerOptions?: {
    readonly plugins?: readonly (string | { readonly name: string; readonly options?: object })[]
    readonly tsConfigPath?: string
    readonly builder?:
      | string
      | { readonly type?: string; readonly options?: { readonly configPath?: string } }
  }
  readonly projects?: Readonly<Record<string, Settings>>
}

type Options = NonNullable<Settings['compilerOptions']>
type Hook = (options: object, program: Ts.Program) => Ts.TransformerFactory<Ts.SourceFile>

const settings = new Map<string, Settings>()
const builds = new Map<string, NestBuild>()

/** Returns the build with plug-ins to which a TypeScript file belongs, if there is one. */
export function nestBuildOf(file: string): NestBuild | undefined {
  if (isInstalled(file)) return undefined
  const { folder } = packageOf(path.dirname(file))
  const config = path.join(folder, 'nest-cli.json')
  if (!settings.has(folder))
    settings.set(folder, existsSync(config) ? (JSON.parse(sourceOf(config)) as Settings) : {})
  const { compilerOptions, projects = {} } = settings.get(folder)!
  const own = Object.values(projects).find(
    ({ root }) => root && file.startsWith(path.join(folder, root, '/')),
  )
  const options = { ...compilerOptions, ...own?.compilerOptions }
  const { plugins = [], builder } = options
  // With swc, the project itself loads a generated file with the metadata.
  if (plugins.length === 0 || (typeof builder === 'object' ? builder.type : builder) === 'swc')
    return undefined
  reportUse({ path: config })
  const key = JSON.stringify([folder, options])
  if (!builds.has(key)) builds.set(key, new NestBuild(folder, options))
  return builds.get(key)!.has(file) ? builds.get(key) : undefined
}

class NestBuild {
  /** Changes with anything that can change the result for a file. */
  readonly hash: string
  private readonly require: NodeJS.Require
  private readonly ts: typeof Ts
  private readonly config: Ts.ParsedCommandLine
  private readonly plugins: readonly { readonly file: string; readonly options: object }[]
  private program: Ts.Program | undefined

  constructor(folder: string, { plugins = [], tsConfigPath, builder }: Options) {
    const config = path.join(folder, 'nest-cli.json')
    this.require = createRequire(config)
    const installed = (...names: string[]): string => {
      for (const name of names) {
        try {
          return this.require.resolve(name)
        } catch {
          continue
        }
      }
      throw new Error(`the plug-ins of ${config} need the package ${names.at(-1)}, which is not installed`)
    }
    const ts = (this.ts = this.require(installed('typescript')) as typeof Ts)
    this.plugins = plugins
      .map((one) => (typeof one === 'string' ? { name: one } : one))
      .map(({ name, options = {} }) => ({ file: installed(`${name}/plugin`, name), options }))
    const named = tsConfigPath ?? (typeof builder === 'object' ? builder.options?.configPath : undefined)
    const usual = existsSync(path.join(folder, 'tsconfig.build.json'))
      ? 'tsconfig.build.json'
      : 'tsconfig.json'
    this.config = ts.getParsedCommandLineOfConfigFile(path.join(folder, named ?? usual), EMITS_CODE, {
      ...ts.sys,
      onUnRecoverableConfigFileDiagnostic({ messageText }) {
        throw new Error(`${config}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`)
      },
    })!
    const manifests = this.plugins.map(({ file }) =>
      path.join(packageOf(path.dirname(file)).folder, 'package.json'),
    )
    const inputs = [...this.config.fileNames, ...this.plugins.map(({ file }) => file), ...manifests].filter(
      existsSync,
    )
    this.hash = hashOf(JSON.stringify([ts.version, this.config.options, this.plugins, inputs.map(sourceOf)]))
  }

  has(file: string): boolean {
    return this.config.fileNames.includes(file.replaceAll(path.sep, '/'))
  }

  /** Returns undefined for a file that no plug-in changes. */
  emit(file: string): Emitted | undefined {
    const { ts, config } = this
    const program = (this.program ??= ts.createProgram(config.fileNames, config.options))
    const hooks = (name: 'before' | 'after'): Ts.TransformerFactory<Ts.SourceFile>[] =>
      this.plugins.flatMap(
        ({ file: plugin, options }) =>
          (this.require(plugin) as Record<string, Hook | undefined>)[name]?.(options, program) ?? [],
      )
    const source = program.getSourceFile(file)!
    const before = hooks('before')
    const after = hooks('after')
    // Emitting checks the types of the file, which takes much longer than the plug-ins.
    if (ts.transform(source, [...before, ...after], config.options).transformed[0] === source)
      return undefined
    const emitted = { code: '', map: '' }
    const write = (name: string, text: string): void =>
      void (emitted[name.endsWith('.map') ? 'map' : 'code'] = text)
    program.emit(source, write, undefined, false, { before: hooks('before'), after: hooks('after') })
    return emitted
  }
}

/** The options with which the compiler emits only code and its source map, whatever the errors. */
const EMITS_CODE: Ts.CompilerOptions = {
  sourceMap: true,
  inlineSourceMap: false,
  declaration: false,
  declarationMap: false,
  composite: false,
  incremental: false,
  noEmit: false,
  noEmitOnError: false,
  emitDeclarationOnly: false,
}
