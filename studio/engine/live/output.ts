import { type ProcessFactory, run, type RunResult } from 'seedbed'
import type { Judgement, Property } from 'seedbed/lab'
import { crashingAfter } from '../../../src/tools/lab/conversation.js'
import { formatLogPayload } from '../../../src/tools/report/text/log-text.js'

/** The browser stores the output with the score sheet, so it must be small. */
const MAX_LINES = 40
const MAX_CHARACTERS = 200

/** Repeats the failing run of a property, or else its first one, and returns the last lines that the servers have printed. */
export async function outputOf(judgement: Judgement, server: ProcessFactory): Promise<string | undefined> {
  const trace = (await repeated(judgement, server)).trace!
  const { printed, grader } = trace.processes
  const lines: string[] = []
  for (const { id, at, kind, node, payload } of trace) {
    const logged = kind === 'log' && node !== undefined ? [{ node, text: formatLogPayload(payload) }] : []
    for (const { node: from, text } of [...logged, ...(printed.get(id + 1) ?? [])]) {
      const shown = text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text
      if (!grader.includes(from)) lines.push(`${Math.floor(at)} ms  ${from}  ${shown}`)
    }
  }
  const earlier = lines.length - MAX_LINES
  return (
    [...(earlier > 0 ? [`… earlier lines: ${earlier}`] : []), ...lines.slice(-MAX_LINES)].join('\n') ||
    undefined
  )
}

async function repeated(
  { property, scenario, result }: Judgement,
  server: ProcessFactory,
): Promise<RunResult> {
  if (scenario && result)
    return run(scenario, { seed: result.seed, plan: result.plan, quiet: true, trace: true })
  let test: Property['test'] = property.test
  while (typeof test !== 'function') test = test[0].test
  const options = { seed: 0, strategy: 'random', quiet: true, trace: true }
  const first = test(server)
  const ran = await run(first, options)
  // The first run of a conversation with a crash only measures its steps.
  const whole = crashingAfter(first, Infinity)?.(server)
  return whole ? run(whole, options) : ran
}
