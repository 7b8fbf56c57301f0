/** Selects the line of the user's code that a test runner shows below a failure. */
import { existsSync, readFileSync } from 'node:fs'
import { isAbsolute, relative, resolve } from 'node:path'
import type { RunResult, Scenario } from 'seedbed'
import { parseStackFrame, formatFrameLocation, truncate } from '../../engine/input/index.js'
import { explainRun } from '../report/causes/explanation.js'
import { findSourceFrames } from '../report/causes/source-lines.js'

/**
 * Returns the stack frame to show for a violation: where the error was thrown, else the violating step, else the check's definition.
 *
 * @param result - a run with a trace
 */
export function findCodeFrame(result: RunResult, scenario: Scenario): string | undefined {
  const explanation = explainRun(result)
  if (explanation === undefined) return undefined
  const { violation, trace, run, past } = explanation
  const thrown = findFrameAt(violation.place, result.trace!.processes.errorStack)
  if (thrown !== undefined) return thrown
  const last = past.ends.at(-1)
  // A check such as linearizability blames the client that received a wrong response. Show the code that sent that response instead.
  const steps = violation.at === undefined ? [last?.received?.sender, last] : [last]
  const findFrame = findSourceFrames(trace, run)
  const observed = steps.map((step) => step && findFrame(step)).find(Boolean)
  const { origin } =
    scenario.options(result.parameters).checks.find(({ name }) => name === violation.check) ?? {}
  return observed ?? findFrameAt(origin?.place, origin?.stack)
}

/** Returns the full stack frame for `file:line`. Test runners need its directory and column. */
function findFrameAt(place: string | undefined, stack = ''): string | undefined {
  for (const text of stack.split('\n')) {
    const frame = parseStackFrame(text)
    if (frame === undefined || formatFrameLocation(frame) !== place) continue
    // The stacks of programs have paths that are relative to the working directory.
    return isAbsolute(frame.path) ? text : text.replace(frame.path, () => resolve(frame.path))
  }
  return undefined
}

/** The registries of the modules that vitest has evaluated: since version 4, and before. */
interface VitestModules {
  readonly evaluatedModules?: { getModulesByFile(file: string): unknown }
  readonly moduleCache?: { has(file: string): boolean }
}

/** The number of lines to show before and after the line of a frame. */
const CONTEXT_LINES = 2

/**
 * Adds the code of a stack frame to an error, if vitest would skip that frame. It shows only the code of modules that it has loaded
 * itself, and so not that of a program or of `loadModule`.
 */
export function attachCodeFrame(error: Error, text: string | undefined): void {
  const modules = Reflect.get(globalThis, '__vitest_worker__') as VitestModules | undefined
  const { path, line } = parseStackFrame(text ?? '') ?? {}
  if (modules === undefined || path === undefined || !existsSync(path)) return
  if (modules.evaluatedModules?.getModulesByFile(path) || modules.moduleCache?.has(path)) return
  const at = Number(line)
  const code = readFileSync(path, 'utf8')
    .split(/\r?\n/)
    .map(
      (source, i) => `${i + 1 === at ? '  >' : '   '}${String(i + 1).padStart(4)}| ${truncate(source, 160)}`,
    )
    .slice(Math.max(0, at - 1 - CONTEXT_LINES), at + CONTEXT_LINES)
  const value = [` ❯ ${relative('.', path)}:${line}`, ...code].join('\n')
  Object.defineProperty(error, 'frame', { value, writable: true, configurable: true })
}
