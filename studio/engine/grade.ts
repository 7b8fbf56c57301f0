/** Judges the properties of a solution, as `seedbed lab` does. */
import { judge, type Judgement, propertiesOf } from 'seedbed/lab'
import { withAdvice } from '../../src/tools/lab/advice.js'
import type { LabFiles } from '../../src/tools/lab/page-data.js'
import { compileLab, hasFileNamesInStacks, type Solved } from './code.js'
import { hideEngineFrames, lineIn, syntaxErrorOf } from './code-errors.js'
import { outputOf } from './live/output.js'
import type { CodeError, Grade } from './requests.js'
import { withStrayErrors } from './stray-errors.js'
import { findMethodLine } from '../../src/tools/lab/method-line.js'

/** A solution, and the results that are known so far. */
export interface Graded extends Solved {
  readonly results: Map<string, Judgement>
}

const shrunk = new WeakSet<Judgement>()

let last: { readonly key: string; readonly graded: Graded } | undefined

/** @throws Error if the solution cannot be loaded */
export async function gradedOf(files: LabFiles): Promise<Graded> {
  hideEngineFrames()
  const key = JSON.stringify(files)
  if (last?.key !== key) last = { key, graded: { ...(await compileLab(files)), results: new Map() } }
  return last.graded
}

/** @param shrink - whether to remove the faults that a failure does not need */
export async function judged(
  { lab, server, steps, names, results }: Graded,
  name: string,
  shrink = false,
): Promise<Judgement> {
  const known = results.get(name)
  if (known !== undefined && !(shrink && known.verdict === 'fail' && !shrunk.has(known))) return known
  steps.beginProperty()
  const property = propertiesOf(lab).find((one) => one.name === name)!
  const onShrinking = (runs: number): void => {
    // The runs of shrinking must not use up the steps of the property.
    steps.renew()
    if (runs % 10 === 0) postMessage({ progress: `removing what the failure does not need: run ${runs}` })
  }
  const judgement = await withStrayErrors(names, () => judge(property, server, { shrink, onShrinking }))
  results.set(name, withAdvice(judgement, lab))
  if (shrink) shrunk.add(results.get(name)!)
  return results.get(name)!
}

/** Loads a solution, and returns the error that prevents this. */
export async function loadErrorOf(files: LabFiles): Promise<CodeError | undefined> {
  try {
    await gradedOf(files)
    return undefined
  } catch (error) {
    const { message = String(error), stack = '' } = Object(error) as Partial<Error>
    return (await syntaxErrorOf(files)) ?? { message, line: lineIn(stack, files) }
  }
}

export async function gradeOf(files: LabFiles, name: string): Promise<Grade> {
  const graded = await gradedOf(files)
  const judgement = await judged(graded, name)
  const { verdict, message, property, method, helpers = [], change, result, thrown } = judgement
  // The output needs a further run, which most solutions can do without.
  const mayPrint = /\bconsole\b|\blog\s*\(/.test(files.files[files.solution].text)
  graded.steps.renew()
  const { name: file, text } = files.files[files.solution]
  const methodLine = method === undefined ? undefined : findMethodLine(text, method)
  const withPlace = (one: string): string => {
    const line = findMethodLine(text, one)
    return line === undefined ? one : `${one} (${file}:${line})`
  }
  return {
    verdict,
    message,
    method: method && withPlace(method),
    methodLine,
    helpers: thrown === undefined && helpers.length > 0 ? helpers.map(withPlace).join(', ') : undefined,
    change: change?.replace(/\S+$/, withPlace),
    rule: property.rule,
    isProvisional: verdict === 'pass' && !hasFileNamesInStacks(),
    hasRun: result !== undefined,
    line: lineIn(`${thrown} ${message}`, files),
    // The verdict stands even if that run fails.
    output: mayPrint ? await outputOf(judgement, graded.server).catch(() => undefined) : undefined,
  }
}
