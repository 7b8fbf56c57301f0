import type { Env, Process, ProcessFactory, Scenario } from 'seedbed'
import type { Lab, Lesson } from 'seedbed/lab'
import { modules } from 'studio:modules'
import type { LabFiles } from '../../src/tools/lab/lab-files.js'

type Exports = { default?: unknown } & Record<string, unknown>
type Module = { exports: Exports }
type Compiled = (require: (name: string) => unknown, exports: Exports, module: Module) => void

/**
 * Compiles TypeScript modules. Types are removed, not checked. Each call of the result runs a module and its imports anew.
 *
 * @throws Error if a module cannot be parsed, or imports something else than these files and this package
 */
async function loaderOf(files: LabFiles['files']): Promise<(position: number) => Exports> {
  const { transform } = await import('sucrase')
  const entries = new Map<string, unknown>()
  const compiled: Compiled[] = []
  for (const { name: filePath, text, imports } of files) {
    const { code } = transform(text, {
      transforms: ['typescript', 'imports'],
      disableESTransforms: true,
      filePath,
    })
    for (const [, name] of code.matchAll(/\brequire\(['"]([^'"]*)['"]\)/g)) {
      // A lab imports the solution of its staff only for its self-test.
      if (Object.hasOwn(imports, name) || (files.length > 1 && name.startsWith('.'))) continue
      if (!Object.hasOwn(modules, name)) throw new Error(`"${name}" cannot be imported here. ${allowed}`)
      entries.set(name, await modules[name]())
    }
    // The code begins on the first line, so that errors name the lines of the editor. Indirect eval hides the variables of this module.
    compiled.push(
      // oxlint-disable-next-line no-eval -- the editor runs the code of its user
      (0, eval)(
        `(function (require, exports, module) {(function () {${code}\n})()})\n//# sourceURL=${encodeURI(filePath)}`,
      ) as Compiled,
    )
  }
  const load = (position: number, loaded = new Map<number, Module>()): Exports => {
    if (loaded.has(position)) return loaded.get(position)!.exports
    const module = { exports: {} }
    loaded.set(position, module)
    const { name: file, imports } = files[position]
    const require = (name: string): unknown => {
      if (entries.has(name) || Object.hasOwn(imports, name))
        return entries.get(name) ?? load(imports[name], loaded)
      throw new Error(`${file} imports ${name}, which does not exist`)
    }
    compiled[position](require, module.exports, module)
    return module.exports
  }
  return load
}

const allowed = `A module of the editor can import these: ${Object.keys(modules).join(', ')}.`

/** Returns the default export, or else another one, that has a field. */
const withField = <T>(exports: Exports, field: keyof T): T | undefined =>
  [exports.default, ...Object.values(exports)].find((value) => field in Object(value)) as T | undefined

/** Returns the lesson or the scenario that a module exports. @throws Error if there is none */
export async function compile(
  text: string,
): Promise<{ readonly scenario: Scenario; readonly lesson: Lesson | undefined }> {
  const exports = (await loaderOf([{ name: 'scenario.ts', text, imports: {} }]))(0)
  const lesson = withField<Lesson>(exports, 'play')
  const scenario = lesson?.scenario ?? withField<Scenario>(exports, 'options')
  if (scenario === undefined)
    throw new Error('the module exports no scenario: write export default scenario({ … })')
  return { scenario, lesson }
}

/** Loads a lab and a solution. As in `seedbed lab`, each server gets its own modules. @throws Error */
export async function compileLab(
  given: LabFiles,
): Promise<{ readonly lab: Lab; readonly server: ProcessFactory }> {
  const load = await loaderOf(given.files)
  const lab = withField<Lab>(load(given.lab), 'stages')!
  const classOf = (): new (env: Env) => Process => {
    const exports = load(given.solution)
    const found = [exports[lab.solution], exports.default, exports].find((one) => typeof one === 'function')
    if (found === undefined) throw new Error(`the lab "${lab.name}" needs "export class ${lab.solution}"`)
    return found as new (env: Env) => Process
  }
  classOf()
  return { lab, server: (env: Env) => new (classOf())(env) }
}
