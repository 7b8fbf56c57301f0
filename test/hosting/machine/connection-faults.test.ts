import { at, run, scenario, type ScenarioOptions } from 'seedbed'
import { programs } from 'seedbed/node'
import { describe, expect, it } from 'vitest'

/** Returns what the client and the server have logged. The client asks at 100 and at 600 ms. */
async function logs(faults: ScenarioOptions['faults'], env = {}, seed = 1): Promise<string[]> {
  const file = '../node/programs/two-requests.cjs'
  const servers = programs({ server: { file, args: ['serve'] }, client: file }, { env })
  const of = scenario({ name: 'two', servers, faults, duration: 20_000, checks: [] })
  const { trace, violations } = await run(of, { seed, trace: true })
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

  it('cut-answers: with `delivers`, the connection ends after the answer', async () => {
    const all = await logs(at(0).fault('cut-answers', { node, by: 'close', delivers: 'all' }))
    expect(all.filter((line) => !line.startsWith('server:'))).toEqual([
      'served',
      'client: end',
      '200',
      'served',
      '200',
    ])
  })

  it('cut-answers by silence: only keep-alive tells the client', async () => {
    const all = await logs(at(0).fault('cut-answers', { node, by: 'silence', nth: 2 }), {
      KEEP_ALIVE: '1000',
    })
    expect(all).toEqual(['served', '200', 'served', 'server: ECONNRESET', 'client: ETIMEDOUT'])
  })

  it('cut-answers of new connections: spares one that is in use', async () => {
    const cut = { node, by: 'reset', connections: 'new' } as const
    expect(await logs(at(400).fault('cut-answers', cut))).toEqual(['served', '200', 'served', '200'])
    expect(await logs(at(0).fault('cut-answers', cut))).toContain('client: ECONNRESET')
  })

  it.each([
    ['close', ['client: end']],
    ['silence', []],
  ] as const)('http-error with a cut by %s: half of the body arrives', async (cut, end) => {
    const all = await logs(at(0).fault('http-error', { node, answer: 429, cut }).until(400))
    const ofClient = all.filter((line) => !line.startsWith('server:'))
    expect(ofClient.slice(0, end.length + 1)).toEqual([...end, '429 {"message":"Too'])
  })

  it('http-error with a cut by reset: half of the body arrives, unless the reset overtakes it', async () => {
    const fault = at(0).fault('http-error', { node, answer: 429, cut: 'reset' }).until(400)
    const runs = []
    for (let seed = 0; seed < 6; seed++) runs.push(await logs(fault, {}, seed))
    expect(runs.every((all) => all.includes('client: ECONNRESET'))).toBe(true)
    expect(runs.flat()).toContain('429 {"message":"Too')
  })

  it('strike the connections of each named client', async () => {
    const faults = ['server', 'client'].map((client) =>
      at(0).fault('cut-answers', { node, by: 'reset', client }),
    )
    expect(await logs(faults)).toContain('client: ECONNRESET')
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
