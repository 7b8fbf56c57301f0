import { run, type RunResult } from 'seedbed'
import { toMermaid, toPerfetto, toShiViz, toSvg } from 'seedbed/report'
import type { ScenarioAndMutant, RunInput } from '../../campaign/rerun-with-states.js'
import { writeVerbatim } from '../../files/write-whole.js'
import { tryWrite } from '../files/unwritten.js'
import { getExportFormat } from '../options.js'

const formats = {
  SVG: { what: 'figure', text: toSvg },
  Mermaid: { what: 'sequence diagram for Mermaid', text: toMermaid },
  ShiViz: { what: 'log for ShiViz', text: toShiViz },
  Perfetto: {
    what: 'trace for Perfetto',
    text: (result: RunResult) => `${JSON.stringify(toPerfetto(result))}\n`,
  },
}

/**
 * Runs a plan again and writes it for other tools, each file in the format of its name.
 *
 * @returns lines that name the files. If a file cannot be written, the command reports this at the end
 */
export async function writeExports(
  paths: readonly string[],
  { scenario, mutant }: ScenarioAndMutant,
  { seed, parameters, plan }: RunInput,
): Promise<string[]> {
  // An empty state window suffices: exports need only the roles, which are recorded for the whole run.
  const states = { from: Infinity, to: Infinity }
  const options = { seed, parameters, plan, outsideModel: true, quiet: true, trace: true, states }
  const result = await run(scenario, { ...options, ...(mutant && { mutant }) })
  return paths.flatMap((path) => {
    const { what, text } = formats[getExportFormat(path)!]
    return tryWrite('--export', path, () => writeVerbatim(path, text(result))) ? [`${what}: ${path}`] : []
  })
}
