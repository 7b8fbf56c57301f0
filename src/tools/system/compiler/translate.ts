/** Compiles a file with swc, as its `tsconfig.json` says. Scenarios and programs share this step, and link their modules in their own ways. */
import type * as Swc from '@swc/core'
import { composed, laidOut, type Moved } from './layout.js'
import { withEnumTypes, withoutNullTypes } from './metadata.js'
import { transformSync } from './swc.js'
import type { CompilerOptions } from './tsconfig.js'

/** A file that is being compiled. */
export interface Unit {
  readonly file: string
  readonly options: CompilerOptions | undefined
  /** The text of the file and a source map, if the code comes from another compiler. */
  readonly origin?: { readonly text: string; readonly map: string }
}

export const isTypeScript = (file: string): boolean => /\.(?:[cm]?ts|tsx)$/.test(file)

/** Returns JavaScript that is on the lines of the source. @throws the error of swc */
export function translate(
  { file, options, origin }: Unit,
  source: string,
  format: Pick<Swc.Options, 'module' | 'isModule'>,
): { code: string; moved: Moved } {
  const language = languageOf(file, options)
  const ignoresNull = language.transform?.decoratorMetadata === true && options?.strictNullChecks !== true
  const output = transformSync(ignoresNull ? withoutNullTypes(source, language) : source, {
    swcrc: false,
    configFile: false,
    inputSourceMap: false,
    sourceMaps: true,
    inlineSourcesContent: false,
    isModule: true,
    minify: true,
    ...format,
    jsc: { ...language, minify: { compress: false, mangle: false, format: { comments: false } } },
  })
  const mappings = mappingsIn(output.map!)
  const { code, moved } =
    origin === undefined
      ? laidOut(output.code, mappings, source)
      : laidOut(output.code, composed(output.code, mappings, mappingsIn(origin.map)), origin.text)
  return { code: withEnumTypes(code), moved }
}

const mappingsIn = (map: string): string => (JSON.parse(map) as { mappings: string }).mappings

/** The settings of TypeScript files that have no `tsconfig.json`. */
const DEFAULTS: CompilerOptions = {
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  useDefineForClassFields: true,
}

/** Translates the options of a `tsconfig.json`. */
function languageOf(file: string, options = DEFAULTS): Swc.JscConfig {
  const hasJsx = file.endsWith('x')
  const isClassic = options.jsx === 'react'
  const react: Swc.ReactConfig = isClassic
    ? { runtime: 'classic', pragma: options.jsxFactory, pragmaFrag: options.jsxFragmentFactory }
    : { runtime: 'automatic', importSource: options.jsxImportSource }
  if (!isTypeScript(file))
    return {
      target: 'esnext',
      parser: { syntax: 'ecmascript', jsx: hasJsx, explicitResourceManagement: true },
      transform: { react },
    }
  const isLegacy = options.experimentalDecorators === true
  return {
    // Newer syntax, such as `using`, is translated for Node 20.
    target: 'es2022',
    parser: { syntax: 'typescript', tsx: hasJsx, decorators: true },
    transform: {
      react,
      legacyDecorator: isLegacy,
      decoratorMetadata: isLegacy && options.emitDecoratorMetadata === true,
      ...(!isLegacy && { decoratorVersion: '2023-11' }),
      // The reader of `tsconfig.json` has set it for targets from ES2022.
      useDefineForClassFields: options.useDefineForClassFields ?? (options.target === undefined && !isLegacy),
      verbatimModuleSyntax: options.verbatimModuleSyntax === true,
    },
  }
}
