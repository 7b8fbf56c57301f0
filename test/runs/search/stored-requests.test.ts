import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { callers, ensure, run, scenario } from 'seedbed'
import { failureOf, parseFailure, replay } from 'seedbed/search'
import { expect, it } from 'vitest'
import { decodeRequests } from '../../../src/runs/search/stored-requests.js'
import { compressResult, decompressResult } from '../../../src/tools/cli/queue/jobs.js'
import { writeFailure } from '../../../src/tools/files/failure-files.js'
import { fromHash, toHash } from '../../../src/tools/report/picture/link.js'

class Server {
  served = 0
  serve() {
    return ++this.served
  }
}

it.each([[Buffer.from([1, 2])], [Uint8Array.of(3)], [7n], [NaN], [-Infinity], [[undefined]], ['~u']])(
  'a stored request keeps the value %s',
  async (value) => {
    const request = () => ({ f: 'put', text: '~B', value })
    const system = scenario({
      name: 'values',
      servers: { count: 1, process: Server },
      clients: callers(['n1'], { count: 1, requests: 1, request }),
      duration: 100,
      checks: [ensure('idle', ({ n1 }) => n1.served === 0 || 'served')],
    })
    const failure = failureOf(await run(system, { seed: 0, trace: true }), 'values')
    const file = join(mkdtempSync(join(tmpdir(), 'seedbed-requests-')), 'failure.json')
    writeFailure(file, failure, { name: 'values' })
    const copies = [
      parseFailure(JSON.stringify(failure)),
      parseFailure(readFileSync(file, 'utf8')),
      decompressResult<{ failure: typeof failure }>(compressResult({ failure })).failure,
    ]
    const subject = { scenario: 'values', seed: 0, plan: failure.plan }
    const linked = await fromHash(await toHash({ subject, changes: [] }))
    expect(linked.subject.plan!.operations[0].input).toStrictEqual(request())
    for (const copy of copies) expect(copy.plan.operations[0].input).toStrictEqual(request())
    expect(await replay(copies[1], system)).toMatchObject({ reproduced: true, sameDigest: true })
  },
)

it('an invalid tag in a stored request is an input error', () => {
  const operations = [{ id: 1, client: 'c1', at: 0, input: '~x', encoded: true as const }]
  expect(() => decodeRequests({ operations })).toThrow(/plan.operations\[0\].input.*invalid tag/)
})
