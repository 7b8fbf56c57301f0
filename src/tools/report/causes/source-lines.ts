import type { Trace } from '../../../engine/trace/index.js'
import type { Step, Steps } from './steps.js'

/** A line of the user's code. */
export interface SourceLine {
  /** The name of the file, without its folder. */
  readonly file: string
  readonly line: number
}

/** Returns a function that finds the source line of a step. It returns undefined if no line was observed. */
export function findSourceLines(trace: Trace, run: Steps): (step: Step) => SourceLine | undefined {
  const lines = new Map<Step | undefined, () => string | undefined>()
  if (trace.gaps.length === 0)
    for (const [id, [first]] of trace.processes.lines)
      if (!lines.has(run.stepOf(id))) lines.set(run.stepOf(id), first)
  return (step) => {
    const [, file, line] = /^(.*):(\d+)$/.exec(lines.get(step)?.() ?? '') ?? []
    return file === undefined ? undefined : { file, line: Number(line) }
  }
}
