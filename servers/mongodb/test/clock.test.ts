import { expect, it } from 'vitest'
import { run, scenario, seconds } from 'seedbed'
import { mongodb } from 'seedbed/mongodb'
import { programs } from 'seedbed/node'

it('uses the time of the node for $$NOW in a filter', async () => {
  let found: unknown
  const of = scenario({
    name: 'clock',
    servers: programs({ app: './programs/expired.cjs', db: mongodb({ server: false }) }),
    duration: seconds(2),
    checks: [
      {
        name: 'reads',
        monitor: ({ nodes: [app] }) => ({
          end() {
            found = { ...(app.process as { exports: object }).exports }
            return { verdict: 'pass' }
          },
        }),
      },
    ],
  })
  expect((await run(of, { seed: 1 })).violations).toEqual([])
  expect(found).toEqual({ expired: ['an hour ago'], day: '2030-01-02T00:00:00.000Z' })
})
