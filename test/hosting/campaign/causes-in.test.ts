import { join } from 'node:path'
import { expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { programs, syncDevices } from 'seedbed/node'
import { causesIn } from '../../../src/hosting/campaign/findings/causes-in.js'
import { findingsOf, isAccepted } from '../../../src/hosting/campaign/findings/findings.js'
import { project } from '../node/modules-project.js'

const files = {
  'relay.cjs': `require('net').createServer().listen(7000)`,
  'device.cjs': `exports.change = exports.read = () => []
    if (require('os').hostname() === process.env.FAILS) throw new Error('broken')`,
}

async function failureAt(folder: string, FAILS: string, seed: number) {
  const of = scenario({
    name: 'devices',
    servers: programs({ relay: join(folder, 'relay.cjs') }),
    ...syncDevices(join(folder, 'device.cjs'), { idleRate: 1, env: { FAILS } }),
  })
  const result = await run(of, { seed, trace: true })
  return { seed, violations: result.violations, causes: await causesIn(result, of) }
}

it('devices count as one program, and an accepted id with the name of one still matches it', async () => {
  const folder = project(files)
  const runs = [await failureAt(folder, 'c1', 0), await failureAt(folder, 'c3', 1)]
  const idsWith = (accepted: string[]) => findingsOf(runs, [], accepted).map(({ ids }) => [...ids])
  expect(idsWith([])).toEqual([[expect.stringContaining('no-uncaught-errors: c* threw Error: broken')]])
  const [[id]] = idsWith([])
  const named = id.replace('c*', 'c1')
  expect(runs.map((one) => isAccepted(one, [id]))).toEqual([true, true])
  expect(runs.map((one) => isAccepted(one, [named]))).toEqual([true, false])
  expect(idsWith([named])).toEqual([[named], [id]])
})
