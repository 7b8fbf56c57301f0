import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { nemesis, run, scenario } from 'seedbed'
import { inProduction, programs, visitors } from 'seedbed/node'
import { CampaignSeeds } from '../../../src/tools/campaign/campaign-seeds.js'
import { runCampaign } from '../../../src/tools/campaign/pipeline.js'
import { createCampaignJob } from '../../../src/tools/campaign/options.js'

it('with --bail, the standard outages follow the seeds, and their first failure ends the campaign', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-bail-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const serve = (name: string, handler: string) => {
    const file = join(folder, `${name}.cjs`)
    writeFileSync(
      file,
      `const http = require('node:http')\nhttp.createServer((_, out) => ${handler}).listen(80)`,
    )
    return { file }
  }
  const of = scenario({
    name: 'bail',
    servers: programs({
      app: serve('app', "http.get('http://stock', (reply) => reply.pipe(out))"),
      stock: serve('stock', "out.end('7')"),
    }),
    clients: visitors(['http://app/']),
    faults: nemesis(),
    faultModel: inProduction,
    duration: 1000,
    checks: [],
  })
  let from = 0
  while ((await run(of, { seed: from, quiet: true })).verdict !== 'pass') from++
  const order: string[] = []
  const listener = { onRun: () => order.push('seed'), onOutage: () => order.push('outage') }
  const job = await createCampaignJob(of, { from, seeds: 1, outages: true, shrink: 0 }, undefined, listener)
  const outcome = await runCampaign(await CampaignSeeds.of({ ...job, stopsAt: 'any' }))
  await job.source.close()
  expect(order.slice(0, 2)).toEqual(['seed', 'outage'])
  expect(outcome.reasons.map(({ kind }) => kind)).toEqual(['outage'])
  expect(outcome.outages.at(-1)!.failed).toBeDefined()
  expect(outcome.worst?.story).toBeDefined()
})
