import { expect, it } from 'vitest'
import { type Env, type Plan, run, scenario } from 'seedbed'
import { failureOf, shrink } from 'seedbed/search'

it('shrink() removes an operation even if that delays the violation beyond the current plan duration', async () => {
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
