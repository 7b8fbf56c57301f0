import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { type Check, type Env, nemesis, type Plan, run, scenario } from 'seedbed'
import { inProduction, programs, visitors } from 'seedbed/node'
import { failureOf, recordFailure, shrink } from 'seedbed/search'

const folder = mkdtempSync(join(tmpdir(), 'seedbed-shrink-'))
afterAll(() => rmSync(folder, { recursive: true }))

it('a plan of programs loses most faults and requests in a dozen runs', async () => {
  const file = join(folder, 'app.cjs')
  writeFileSync(file, `require('http').createServer((req, res) => res.end(req.url)).listen(3000)`)
  const fewAnswers: Check = {
    name: 'few-answers',
    monitor: () => ({
      end: ({ history }) =>
        history.some(({ process, outcome }) => process === 'c2' && outcome === 'ok')
          ? { verdict: 'fail', message: 'a guest was served' }
          : { verdict: 'pass' },
    }),
  }
  const guests = scenario({
    name: 'guests',
    servers: programs({ app: file, other: file }),
    clients: visitors(['http://app:3000/{id}'], { count: 4, requests: 10 }),
    faults: nemesis({ only: ['exit'], nodes: ['other'] }),
    faultModel: inProduction,
    duration: 5_000,
    checks: [fewAnswers],
  })
  const { before, after } = (await shrink(await recordFailure(guests, { seed: 0 }), guests, { runs: 15 }))!
  expect(before.faults).toBeGreaterThan(0)
  expect([before.operations, after.faults]).toEqual([40, 0])
  expect(after.operations).toBeLessThanOrEqual(3)
})

it('a part is removed although the violation then comes after the shortened run', async () => {
  // The first request takes 50 ms longer, unless an earlier one has filled the cache. Only the second request is answered wrongly.
  const client = (env: Env & { ok(value: unknown): void }) => ({
    isWarm: false,
    async invoke(input: string) {
      if (!this.isWarm && input === 'wrong') await env.sleep(50)
      this.isWarm = true
      env.ok(input)
    },
  })
  const cached = scenario({
    name: 'cached',
    servers: { count: 1, process: class {} },
    clients: { count: 1, process: client, workload: { draw: () => [], probe: () => 'right' } },
    duration: 1_000,
    defaultChecks: false,
    checks: [
      {
        name: 'right',
        monitor: () => ({
          end: ({ history }) =>
            history.some(({ output }) => output === 'wrong')
              ? { verdict: 'fail', message: 'bad answer' }
              : { verdict: 'pass' },
        }),
      },
    ],
  })
  const operations = ['right', 'wrong'].map((input, i) => ({ id: i + 1, client: 'c1', at: 10, input }))
  const plan: Plan = { faults: [], operations, duration: 20 }
  const failure = failureOf(await run(cached, { seed: 0, plan, trace: true }), 'cached')
  const shrunk = (await shrink(failure, cached))!
  expect(shrunk.failure.plan.operations.map(({ input }) => input)).toEqual(['wrong'])
})
