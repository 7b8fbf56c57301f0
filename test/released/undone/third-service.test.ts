import { expect, it } from 'vitest'
import type { Env } from 'seedbed'
import type { RealNode } from 'seedbed/real'
import { localNodes } from '../../tools/real/nodes.js'

const service = (env: Env) => ({
  serve: (request: string) => (request === 'count' ? env.peers.length : env.id),
})
const patient = { timeout: 60_000 }
const reaches = (from: RealNode, to: string) =>
  expect.poll(() => from.call(to, 'name', { timeout: 500 }), patient).toBe(to)
const REFUSAL = 'the process counts a, b, c, but its folder was written with a, b'

/** Starts a, whose folder was written with a and b, with a third server in its list. */
async function grown() {
  const nodes = await localNodes()
  await (await nodes.start('a', service)).stop()
  return { ...nodes, a: await nodes.start('a', service, { servers: nodes.ports }) }
}

it('independent services go on when a third is added', async () => {
  const { start, ports, a } = await grown()
  await reaches(await start('b', service), 'a')
  await reaches(await start('c', service, { servers: ports }), 'a')
  await reaches(a, 'c')
})

it('a server ends when it reads the changed list', async () => {
  const { a } = await grown()
  await expect(a.call('a', 'count', patient)).rejects.toThrow('has stopped')
  await expect(a.stopped).rejects.toThrow(REFUSAL)
})

it('a node is refused as soon as it counts another list', async () => {
  const { start, ports, logs } = await grown()
  const c = await start('c', service, { servers: ports })
  await reaches(c, 'a')
  await c.call('c', 'count', patient)
  await expect(c.call('a', 'name', { timeout: 100 })).rejects.toThrow('no reply')
  await expect.poll(() => logs.join(), patient).toContain('refuses c: it counts a, b, c')
})

it('a server that has counted does not start with another list, until it takes the advice', async () => {
  const { start, ports: servers } = await localNodes()
  const a = await start('a', service)
  await a.call('a', 'count', patient)
  await a.stop()
  await expect(start('a', service, { servers })).rejects.toThrow('firstMembers = ["a","b"]')
  await start('a', (env: Env) => ({ ...service(env), firstMembers: ['a', 'b'] }), { servers })
})
