import { describe, expect, it } from 'vitest'
import { callers, run, scenario, seconds, type Scenario } from 'seedbed'
import {
  answersEveryRequest,
  client,
  programs,
  staysUp,
  stub,
  visitors,
  type ProgramOptions,
} from 'seedbed/node'

const file = '../node/programs/service-moods.cjs'

const service = (mood: string, options: ProgramOptions = {}): Scenario =>
  scenario({
    name: mood,
    servers: programs({ service: { file, args: [mood], ...options } }),
    clients: visitors(['http://service/'], { count: 1, requests: 3 }),
    duration: seconds(2),
    checks: [staysUp(), answersEveryRequest()],
  })

async function violations(of: Scenario): Promise<string[]> {
  return (await run(of, { seed: 1 })).violations.map(({ check, message }) => `${check}: ${message}`)
}

describe('a program', () => {
  it('that answers all requests passes', async () => {
    expect(await violations(service('answers'))).toEqual([])
  })

  it('that does not answer a request is reported with the request', async () => {
    expect(await violations(service('hangs'))).toEqual([
      expect.stringMatching(
        /^answers-every-request: service was up all the time but has not answered GET http:\/\/service\/ for 60 s, since \d+ ms$/,
      ),
    ])
  })

  it('that ends after each start is in a restart loop', async () => {
    expect(await violations(service('ends', { mayFail: true }))).toEqual([
      'stays-up: service has ended 3 times in a row after the faults were over, the last time with: exit with code 4',
    ])
  })

  it('with an uncaught error violates no-uncaught-errors, or is restarted if it may fail', async () => {
    expect(await violations(service('throws'))).toEqual([
      'no-uncaught-errors: service threw TypeError: nobody catches this at service-moods.cjs:15',
    ])
    expect(await violations(service('throws', { mayFail: true }))).toEqual([
      expect.stringMatching(/^stays-up: .* the last time with: nobody catches this$/),
    ])
  })

  it('in TypeScript reports errors with the lines of the source', async () => {
    const typed = scenario({
      name: 'typed',
      servers: programs({ service: '../node/programs/service-typed.ts' }),
      clients: visitors(['http://service/'], { count: 1, requests: 1 }),
      duration: seconds(1),
      checks: [],
    })
    const [violation] = await violations(typed)
    expect(violation).toMatch(
      /^no-uncaught-errors: service threw TypeError: .*said.* at service-typed\.ts:18$/,
    )
  })

  it('is located relative to the calling file', () => {
    expect(() => programs({ shop: './no-such-file.js' })).toThrow(
      /^programs\.shop: there is no file .*no-such-file\.js$/,
    )
    expect(() => programs({ shop: file }, { arg: [] } as never)).toThrow('did you mean "args"?')
  })
})

describe('a stub', () => {
  const mail = stub(
    {
      'GET /mails/:id': ({ params, query }) => ({ id: params.id, as: query.as }),
      'POST /mails': { status: 202, headers: { 'x-kept': 'yes' } },
    },
    { port: 2525 },
  )
  const ask = client(async ([method, path]: [string, string]) => {
    const reply = await fetch(`http://mail:2525${path}`, {
      method,
      ...(method === 'POST' && { body: '{"to":"me"}' }),
    })
    return [reply.status, reply.headers.get('x-kept'), await reply.text()]
  })

  it('answers by route, and records the requests', async () => {
    const asked = [
      ['GET', '/mails/7?as=text'],
      ['POST', '/mails'],
      ['GET', '/elsewhere'],
    ]
    let requests: unknown
    const seen = {
      name: 'seen',
      monitor: () => ({
        changed({ process }: { process: { exports?: { requests: unknown } } | null }) {
          requests = process?.exports?.requests ?? requests
          return undefined
        },
      }),
    }
    const of = scenario({
      name: 'mails',
      servers: programs({ mail }),
      clients: callers(ask, { count: 1, requests: 3, request: ({ n }) => asked[(n - 1) % 3] }),
      duration: seconds(1),
      checks: [seen],
    })
    const { history } = await run(of, { seed: 1 })
    expect(history.slice(0, 3).map(({ output }) => output)).toEqual([
      [200, null, '{"id":"7","as":"text"}'],
      [202, 'yes', ''],
      [404, null, '{"error":"the stub has no such route"}'],
    ])
    expect(requests).toMatchObject([{ params: { id: '7' } }, { method: 'POST', body: { to: 'me' } }, {}, {}])
  })

  it('rejects invalid routes', () => {
    expect(() => stub({ '/mails': 1 })).toThrow(
      'stub must be called with routes such as "GET /users/:id", but got "/mails"',
    )
  })
})

it('a stub may answer later', async () => {
  const cards = stub({
    'GET /': async () => {
      await new Promise((resolve) => setTimeout(resolve, 300))
      return { authorized: true }
    },
  })
  const { history } = await run(
    scenario({
      name: 'slow-stub',
      servers: programs({ cards }),
      clients: callers(
        client(async () => (await fetch('http://cards/')).json()),
        { count: 1, requests: 1, request: () => 'card' },
      ),
      duration: 1000,
      checks: [],
    }),
    { seed: 1 },
  )
  const [{ invoked, completed, output }] = history
  expect(output).toEqual({ authorized: true })
  expect(completed! - invoked).toBeGreaterThan(300)
})
