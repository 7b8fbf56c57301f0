// Runs the default campaign on six flaws as ordinary classes, and on their repairs. If it misses a flaw, it runs the original with `Env` too.
//   npm run bench -- member-flaws [FLAW…]
import 'seedbed/node'
import type { Parameters, Scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cpuSeconds } from '../../cpu-seconds.js'
import { ports } from './scenarios.js'

/** Returns the verdict of a campaign and its cells: the result, the number of runs and the CPU seconds. */
async function judge(
  scenario: Scenario,
  parameters: Parameters,
): Promise<{ verdict: string; cells: string }> {
  const begun = cpuSeconds()
  const { verdict, findings, reasons, result } = await judgeCampaign(scenario, {
    parameters,
    seeds: 'auto',
    workers: 1,
    shrink: 0,
  })
  const found = findings.map(({ seeds: [seed], violation }) => `seed ${seed}, ${violation.check}`)
  if (verdict !== 'pass' && (parameters.fixed === true || found.length === 0))
    for (const { message } of reasons) console.error(`${scenario.name}: ${message}`)
  return {
    verdict,
    cells: `${[verdict, ...found].join(': ')} | ${result.runs} | ${(cpuSeconds() - begun).toFixed(1)}`,
  }
}

const named = process.argv.slice(2)
console.log(
  '| flaw | found | result | runs | CPU s | repair | runs | CPU s |\n|---|---|---|---|---|---|---|---|',
)
for (const { original, ported } of ports) {
  if (named.length > 0 && !named.includes(ported.name)) continue
  const flaw = await judge(ported, { fixed: false })
  const repair = await judge(ported, { fixed: true })
  console.log(
    `| ${ported.name} | ${flaw.verdict === 'fail' ? 'yes' : 'no'} | ${flaw.cells} | ${repair.cells} |`,
  )
  if (flaw.verdict === 'fail') continue
  const { verdict, cells } = await judge(original.scenario, original.parameters)
  console.log(`| ${ported.name} with Env | ${verdict === 'fail' ? 'yes' : 'no'} | ${cells} | | | |`)
}
