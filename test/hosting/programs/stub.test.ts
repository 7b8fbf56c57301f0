import { expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { programs, stub, visitors } from 'seedbed/node'

async function received(answer: object): Promise<unknown> {
  const asking = scenario({
    name: 'stub',
    servers: programs({ orders: stub({ 'GET /': answer }) }),
    clients: visitors(['http://orders/'], { count: 1, requests: 1 }),
    faults: [],
    duration: 1000,
    checks: [],
  })
  return (await run(asking, { seed: 0 })).history[0].output
}

it.each([
  { id: 7, status: 1 },
  { id: 7, status: 404 },
  { status: 0, body: 'text' },
  { status: 200.5 },
  { status: 200, headers: 'none' },
])('a stub sends %j as the body', async (body) => {
  expect(await received(body)).toMatchObject({ status: 200, body: JSON.stringify(body) })
})

it('a stub sends a status, headers and a body as a response', async () => {
  expect(await received({ status: 201, headers: {}, body: { status: 404 } })).toMatchObject({
    status: 201,
    body: '{"status":404}',
  })
})
