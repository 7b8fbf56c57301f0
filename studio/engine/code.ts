import type { Env, Process, ProcessFactory, Scenario } from 'seedbed'
import type { Lab, Lesson } from 'seedbed/lab'
import { modules } from 'studio:modules'
import { IMPORTS } from '../../src/tools/lab/advice.js'
import type { LabFiles, LessonFiles, SourceFile } from '../../src/tools/lab/page-data.js'
import { countingSteps, isAsyncCode, STEP, Steps } from '../../src/tools/lab/steps.js'

type Exports = { default?: unknown } & Record<string, unknown>
type Module = { exports: Exports }
type Compiled = (
  require: (name: string) => unknown,
  exports: Exports,
  module: Module,
  step: unknown,
  globals: object,
) => void

/** The limits of a student's solution. */
interface Limits {
  readonly steps: Steps
  readonly imports: readonly string[]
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
  const compiled = new Map<number, Compiled>()
  // The loop adds items to the set that it reads.
  const needed = new Set([first])
  for (const position of needed) {
    const { name: filePath, text, imports } = files[position]
    const { code } = transform(text, {
      transforms: ['typescript', 'imports'],
      disableESTransforms: true,
      filePath,
    })
    for (const [, name] of code.matchAll(/\brequire\(['"]([^'"]*)['"]\)/g)) {
      if (Object.hasOwn(imports, name)) needed.add(imports[name])
      else if (limits?.imports.includes(name) === false)
        throw new Error(`${filePath} imports ${name}; the lab allows ${limits.imports.join(', ')}`)
      else if (Object.hasOwn(modules, name)) entries.set(name, await modules[name]())
      // A lab imports the solution of its staff only for its self-test.
      else if (files.length === 1 || !name.startsWith('.'))
        throw new Error(`"${name}" cannot be imported here. ${allowed}`)
    }
    if (limits) limits.steps.hasAsyncCode ||= isAsyncCode(code)
    // The code begins on the first line, so that errors name the lines of the editor. Indirect eval hides the variables of this module.
    const wrapped = `(function (require, exports, module, ${STEP}, globalThis) {(function () {${limits ? countingSteps(code) : code}\n})()})`
    // oxlint-disable-next-line no-eval -- the editor runs the code of its user
    compiled.set(position, (0, eval)(`${wrapped}\n//# sourceURL=${encodeURI(filePath)}`) as Compiled)
  }
  const load = (position: number, loaded: Map<number, Module>, globals: object): Exports => {
    if (loaded.has(position)) return loaded.get(position)!.exports
    const module = { exports: {} }
    loaded.set(position, module)
    const { name: file, imports } = files[position]
    const require = (name: string): unknown => {
      if (entries.has(name) || Object.hasOwn(imports, name))
        return entries.get(name) ?? load(imports[name], loaded, globals)
      throw new Error(`${file} imports ${name}, which does not exist`)
    }
    compiled.get(position)!(require, module.exports, module, limits?.steps.take, globals)
    return module.exports
  }
  return () => load(first, new Map(), limits ? (Object.create(globalThis) as object) : globalThis)
}

const allowed = `A module of the editor can import these: ${Object.keys(modules).join(', ')}.`

/** Returns the default export, or else another one, that has a field. */
const withField = <T>(exports: Exports, field: keyof T): T | undefined =>
  [exports.default, ...Object.values(exports)].find((value) => field in Object(value)) as T | undefined

/** Returns the lesson or the scenario that a module exports. @throws Error if there is none */
export async function compile(
  text: string,
): Promise<{ readonly scenario: Scenario; readonly lesson: Lesson | undefined }> {
  const exports = (await loaderOf([{ name: 'scenario.ts', text, imports: {} }], 0))()
  const lesson = withField<Lesson>(exports, 'play')
  const scenario = lesson?.scenario ?? withField<Scenario>(exports, 'options')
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
}

/** Loads a lab and a solution. As in `seedbed lab`, each server gets its own modules, and its steps are limited. @throws Error */
export async function compileLab(given: LabFiles): Promise<Solved> {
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
  return { lab, steps, server: steps.counted((env) => new (classOf())(env)) }
}
