import { at, run, scenario, type ScenarioOptions } from 'seedbed'
import { programs } from 'seedbed/node'
import { describe, expect, it } from 'vitest'

/** Returns what the client and the server have logged. The client asks at 100 and at 600 ms. */
async function logs(faults: ScenarioOptions['faults'], env = {}): Promise<string[]> {
  const file = '../node/programs/two-requests.cjs'
  const servers = programs({ server: { file, args: ['serve'] }, client: file }, { env })
  const of = scenario({ name: 'two', servers, faults, duration: 20_000, checks: [] })
  const { trace, violations } = await run(of, { seed: 1, trace: true })
  expect(violations).toEqual([])
  return [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => String(payload))
}

const node = 'server'

describe('faults of connections', () => {
  it('close-connections: both ends read the end, and the server stays up', async () => {
    const all = await logs(at(400).fault('close-connections', { node }))
    expect(all).toEqual(['served', '200', 'server: end', 'client: end', 'served', '200'])
  })

  it('close-connections: spares a connection that waits for its answer', async () => {
    expect(await logs(at(190).fault('close-connections', { node }))).toEqual([
      'served',
      '200',
      'served',
      '200',
    ])
  })

  it.each([
    ['close', 'client: end'],
    ['reset', 'client: ECONNRESET'],
  ] as const)('cut-answers by %s: the request is carried out, and its answer is lost', async (by, end) => {
    const all = await logs(at(0).fault('cut-answers', { node, by, nth: 2 }))
    expect(all.filter((line) => !line.startsWith('server:'))).toEqual(['served', '200', 'served', end])
  })

  it('silence-connections: nothing arrives, also after the end of the fault', async () => {
    expect(await logs(at(400).fault('silence-connections', { node }).until(450))).toEqual(['served', '200'])
  })

  it('silence-connections: keep-alive ends an idle connection', async () => {
    const all = await logs(at(1000).fault('silence-connections', { node }), { KEEP_ALIVE: '1000' })
    expect(all.at(-1)).toBe('client: ETIMEDOUT')
  })

  it('silence-connections: waits for a connection if none is open', async () => {
    expect(await logs(at(10).fault('silence-connections', { node }))).toEqual([])
  })

  it.each([
    [429, '429 {"message":"Too Many Requests"}'],
    ['page', '502 <html>'],
  ] as const)('http-error %s: the server does not see the request', async (answer, text) => {
    const all = await logs(at(0).fault('http-error', { node, answer }).until(400))
    expect(all.filter((line) => !line.includes(': end'))).toEqual([text, 'served', '200'])
  })

  it('strike only the connections of the named client', async () => {
    const fault = at(0).fault('cut-answers', { node, by: 'reset', client: 'server' })
    expect(await logs(fault)).toEqual(['served', '200', 'served', '200'])
    await expect(logs(at(0).fault('close-connections', { node, client: 'nobody' }))).rejects.toThrow(
      /client.*"nobody"/,
    )
  })
})
