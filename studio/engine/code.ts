import type { Env, Process, ProcessFactory, Scenario } from 'seedbed'
import type { Lab, Lesson } from 'seedbed/lab'
import { modules } from 'studio:modules'
import { IMPORTS } from '../../src/tools/lab/advice.js'
import type { LabFiles, LessonFiles, SourceFile } from '../../src/tools/lab/page-data.js'
import { newGlobals, type RunModule, solutionModule } from '../../src/tools/lab/solution-module.js'
import { isAsyncCode } from '../../src/tools/lab/instrument.js'
import { Steps } from '../../src/tools/lab/steps.js'
import type { ScenarioOrigin } from '../../src/tools/report/picture/link.js'

type Exports = { default?: unknown } & Record<string, unknown>
type Module = { exports: Exports }

/** The limits of a student's solution. */
interface Limits {
  readonly steps: Steps
  readonly imports: readonly string[]
}

/**
 * Sucrase takes every namespace for types. This turns those with values into blocks whose exports go to the namespace, as the command's
 * compiler does.
 *
 * @param compiled - the code without namespaces
 */
function withNamespaces(text: string, compiled: string): string {
  return text.replaceAll(
    /^[ \t]*(export +)?namespace +(\w+)\s*\{/gm,
    (all, exported: string | undefined, name: string) => {
      if (!new RegExp(`\\b${name}\\b`).test(compiled) && exported === undefined) return all
      // A namespace may extend a class, a function or an enum.
      const isDeclared = new RegExp(`\\b(class|function|const|let) +${name}\\b`).test(compiled)
      const declared = isDeclared ? '' : `var ${name} = ${name} ?? {};`
      const lines = all.replaceAll(/[^\n]/g, '')
      return `;${declared}${exported ? `exports.${name} = ${name};` : ''}${lines}{const exports = ${name};`
    },
  )
}

/** The code begins on the first line, so that errors name the lines of the editor. Indirect eval hides the variables of this module. */
const evaluate = (expression: string, file: string): unknown =>
  // oxlint-disable-next-line no-eval -- the editor runs the code of its user
  (0, eval)(`${expression}\n//# sourceURL=${encodeURI(file)}`)

/** Returns whether stack traces name the files of evaluated code. Those of WebKit do not. */
export const hasFileNamesInStacks = (): boolean =>
  String(evaluate('new Error("probe").stack', 'stack-probe.ts')).includes('stack-probe.ts:')

function plainModule(code: string, file: string): RunModule {
  const run = evaluate(`(function (module, exports, require) {(function () {${code}\n})()})`, file)
  return (module, require) => (run as (...given: unknown[]) => void)(module, module.exports, require)
}

/**
 * Compiles a TypeScript module and those that it imports. Types are removed, not checked. Each call of the result runs them anew.
 *
 * @throws Error if a module cannot be parsed, or imports something else than these files and this package
 */
async function loaderOf(
  files: readonly SourceFile[],
  first: number,
  limits?: Limits,
): Promise<() => Exports> {
  const { transform } = await import('sucrase')
  const entries = new Map<string, unknown>()
  const compiled = new Map<number, RunModule>()
  let Buffer: unknown
  // The loop adds items to the set that it reads.
  const needed = new Set([first])
  for (const position of needed) {
    const { name: filePath, text, imports } = files[position]
    const compile = (source: string): string =>
      transform(source, { transforms: ['typescript', 'imports'], disableESTransforms: true, filePath }).code
    let code = compile(text)
    if (text.includes('namespace')) code = compile(withNamespaces(text, code))
    for (const [, name] of code.matchAll(/\brequire\(['"]([^'"]*)['"]\)/g)) {
      if (Object.hasOwn(imports, name)) needed.add(imports[name])
      // As in the command, a solution is refused only when it loads such a module.
      else if (limits?.imports.includes(name) === false) continue
      else if (Object.hasOwn(modules, name)) entries.set(name, await modules[name]())
      // A lab imports the solution of its staff only for its self-test.
      else if (files.length === 1 || !name.startsWith('.'))
        throw new Error(`"${name}" cannot be imported here. ${allowed}`)
    }
    if (limits === undefined) compiled.set(position, plainModule(code, filePath))
    else {
      compiled.set(
        position,
        solutionModule(code, limits.steps.createCounter(encodeURI(filePath)), (all) =>
          evaluate(all, filePath),
        ),
      )
      limits.steps.hasAsyncCode ||= isAsyncCode(code)
      if (code.includes('Buffer')) ({ Buffer } = await import('buffer'))
    }
  }
  const load = (position: number, loaded: Map<number, Module>, globals: object): Exports => {
    if (loaded.has(position)) return loaded.get(position)!.exports
    const module = { exports: {} }
    loaded.set(position, module)
    const { name: file, imports } = files[position]
    const require = (name: string): unknown => {
      if (entries.has(name) || Object.hasOwn(imports, name))
        return entries.get(name) ?? load(imports[name], loaded, globals)
      if (limits && !name.startsWith('.'))
        throw new Error(`${file} imports ${name}; the lab allows ${limits.imports.join(', ')}`)
      throw new Error(`${file} imports ${name}, which does not exist`)
    }
    compiled.get(position)!(module, require, globals)
    return module.exports
  }
  return () => load(first, new Map(), newGlobals(Buffer))
}

const allowed = `A module of the editor can import these: ${Object.keys(modules).join(', ')}.`

/** Returns the default export, or else another one, that has a field. */
const withField = <T>(exports: Exports, field: keyof T): T | undefined =>
  [exports.default, ...Object.values(exports)].find((value) => field in Object(value)) as T | undefined

/** Returns the lesson or the scenario that a module exports. @throws Error if there is none */
export async function compile(
  text: string,
  { files, exported }: ScenarioOrigin = { files: [{ name: 'scenario.ts', text, imports: {} }] },
): Promise<{ readonly scenario: Scenario; readonly lesson: Lesson | undefined }> {
  const exports = (await loaderOf(files.with(0, { ...files[0], text }), 0))()
  const named = Object.values(exports)

    .find((one) => (one as Partial<Scenario> | null)?.name === exported)
  const wanted =
    exported === undefined ? undefined : withField<Scenario>({ default: exports[exported], named }, 'options')
  if (wanted !== undefined) return { scenario: wanted, lesson: undefined }
  const lesson = withField<Lesson>(exports, 'play')
  // In CommonJS, the exports may be the scenario itself.
  const scenario = lesson?.scenario ?? withField<Scenario>({ ...exports, exports }, 'options')
  if (scenario === undefined)
    throw new Error('the module exports no scenario: write export default scenario({ … })')
  return { scenario, lesson }
}

/** @throws Error if the module no longer exports the lesson */
export async function compileLesson({ files, exported }: LessonFiles): Promise<Lesson> {
  const lesson = (await loaderOf(files, 0))()[exported]
  if ('play' in Object(lesson)) return lesson as Lesson
  throw new Error(`${files[0].name} exports no lesson named "${exported}"`)
}

export interface Solved {
  readonly lab: Lab
  readonly server: ProcessFactory
  readonly steps: Steps
  /** The names of the files of the solution. */
  readonly names: readonly string[]
}

/** Loads a lab and a solution. As in `seedbed lab`, each server gets its own modules, and its steps are limited. @throws Error */
export async function compileLab(given: LabFiles): Promise<Solved> {
  const { alignBuiltIns } = await import('../../src/tools/lab/newer-built-ins.js')
  alignBuiltIns()
  const lab = withField<Lab>((await loaderOf(given.files, given.lab))(), 'stages')!
  const steps = new Steps()
  const load = await loaderOf(given.files, given.solution, { steps, imports: lab.imports ?? IMPORTS })
  const classOf = (): new (env: Env) => Process => {
    const exports = load()
    const found = [exports[lab.solution], exports.default, exports].find((one) => typeof one === 'function')
    if (found === undefined) throw new Error(`the lab "${lab.name}" needs "export class ${lab.solution}"`)
    return found as new (env: Env) => Process
  }
  classOf()
  const names = given.files.slice(given.solution, given.lab).map(({ name }) => name)
  return { lab, steps, names, server: steps.counted((env) => new (classOf())(env)) }
}
