import { describe, expect, it } from 'vitest'
import { callers, nemesis, run, scenario, type Scenario, type ScenarioOptions } from 'seedbed'
import { client, type ProgramFile, programs, smokeTest, staysUp, stub, visitors } from 'seedbed/node'
import { rabbitmq } from 'seedbed/amqp'
import { redis } from 'seedbed/redis'
import { campaign, failureOf, parseFailure, replay, type RunSummary, seedRunner } from 'seedbed/search'
import { judgeCampaign } from 'seedbed/campaign'

/** Returns a program with this behaviour; see moody.cjs. */
const moody = (behaviour: object, options: object = {}): ProgramFile => ({
  file: '../node/programs/moody.cjs',
  args: [JSON.stringify(behaviour)],
  ...options,
})

const subscriber = '../node/programs/broken/subscriber.cjs'
const app = moody({ port: 80 })
const asking = (...paths: string[]) =>
  visitors(
    paths.map((path) => `http://app${path}`),
    { count: 1, requests: 2 * paths.length ** 2 },
  )

/** Returns clients that make one call with `fetch`, and return what `read` makes of its answer. */
const fetching = (read: (reply: Response) => unknown) =>
  callers(
    client(async () => read(await fetch('http://app/'))),
    { count: 1, requests: 2, request: () => null },
  )

const system = (servers: Record<string, ProgramFile>, parts: Partial<ScenarioOptions> = {}): Scenario =>
  scenario({
    name: 'smoky',
    servers: programs(servers),
    clients: asking('/'),
    duration: 1000,
    checks: [],
    ...parts,
  })

const smoked = async (of: Scenario) => (await campaign(of, { seeds: 0 })).smokeTest!

describe('the smoke test', () => {
  it('ends with a refused call that a program has survived, because it may be the cause', async () => {
    const { message } = await smoked(system({ app: '../node/programs/broken/without-processes.cjs' }))
    expect(message!.split('\n').at(-1)).toBe(
      'app runs without a call that is not simulated: execSync of node:child_process (without-processes.cjs:4)',
    )
  })

  it.each<[string, Scenario, 'fail' | 'undecided', ...string[]]>([
    [
      'only 500',
      system({ app: moody({ port: 80, status: 500 }) }),
      'fail',
      'no request succeeds, even without faults: GET / of app (500 ×',
      'last output of app:\n  Error: relation "users" does not exist (repeated)',
    ],
    [
      'only 500 to a client that ignores the status',
      system({ app: moody({ port: 80, status: 500 }) }, { clients: fetching((reply) => reply.text()) }),
      'fail',
      '500 ×',
    ],
    [
      'one route with only 500',
      system({ app: moody({ port: 80, routes: { '/users': 500 } }) }, { clients: asking('/', '/users') }),
      'fail',
      'a route answers only with errors, even without faults: GET /users of app',
    ],
    [
      'only 404',
      system({ app: moody({ port: 80, status: 404 }) }),
      'undecided',
      '404 ×',
      '--ask',
      'statuses: [404]',
    ],
    [
      'only 401 to a client that throws',
      system(
        { app: moody({ port: 80, status: 401 }) },
        { clients: fetching(() => Promise.reject(new Error('no'))) },
      ),
      'undecided',
      '401 ×',
      '--header',
    ],
    [
      'a redirect to 404',
      system({ app: moody({ port: 80, status: 404, routes: { '/': 302 } }) }),
      'undecided',
      'GET /moved of app (404 ×',
    ],
    [
      'no answer',
      system({ app: moody({ port: 80, status: 'never' }) }),
      'fail',
      'none ×',
      'no answer within',
    ],
    [
      'a wrong port',
      system({ app: moody({ port: 8080 }) }),
      'fail',
      'clients cannot connect to app:80: app listens at port 8080',
    ],
    [
      'a wrong host',
      system({ shop: app }),
      'fail',
      'cannot connect to app: there is no such host; the hosts are shop',
    ],
    [
      'an exit at the start, after text without a line break',
      system({ app: moody({ says: ['starting\n', 'API_KEY is missing'], exits: 1 }, { mayExit: true }) }),
      'fail',
      'app does not start, even without faults: it ended 10 times',
      '  API_KEY is missing',
    ],
    [
      'a job that fails once',
      system({ app, job: moody({ exits: 2 }, { restartAfter: Infinity, mayExit: true }) }),
      'fail',
      'job does not start, even without faults: it ended with: exit with code 2',
    ],
    [
      'an uncaught error',
      system({ app }, { clients: asking('/throw') }),
      'fail',
      'even without faults, app threw',
    ],
    [
      'a worker with a wrong host',
      system({ app, worker: moody({ connects: { host: 'queue', port: 6379 } }), redis: redis() }),
      'undecided',
      'worker never connects to queue',
      'getaddrinfo ENOTFOUND queue',
    ],
    [
      'a service that looks for its queue at localhost',
      system({ app: moody({ port: 80, connects: { port: 6379 } }), redis: redis() }),
      'undecided',
      "forward: { 6379: 'redis' }",
    ],
    [
      'a program that answers another one only with 500',
      system({ app: moody({ port: 80, polls: 'http://stock/' }), stock: moody({ port: 80, status: 500 }) }),
      'fail',
      'stock answers other programs only with errors',
      'GET / of stock (500 ×',
    ],
    [
      'a worker that subscribes to a missing queue',
      system({ app, worker: subscriber, rabbitmq: rabbitmq() }),
      'undecided',
      "rabbitmq answered worker with the error: NOT_FOUND - no queue 'orders'",
    ],
    [
      'a worker that never tries',
      system({ app, worker: moody({}), redis: redis() }),
      'undecided',
      'it listens at no port and never connects to redis',
    ],
  ])('ends a campaign with %s', async (_, of, verdict, ...texts) => {
    const { smokeTest, runs, passed, failures } = await campaign(of, { seeds: 5 })
    expect({ runs, passed, verdicts: failures.map((one) => one.verdict) }).toEqual({
      runs: 1,
      passed: 0,
      verdicts: [verdict],
    })
    for (const text of texts) expect(smokeTest!.message).toContain(text)
    expect(smokeTest!.failsAtStart ?? false).toBe(texts[0].includes('does not start'))
  })

  it.each<[string, Scenario, string?]>([
    ['a job that exits with 0', system({ app, job: moody({ exits: 0 }), redis: redis() })],
    [
      'a worker with a timer',
      system({ app, worker: moody({ says: ['waiting\n'] }) }),
      'its last output: waiting',
    ],
    [
      'a worker that creates its queue after an error',
      system({ app, worker: { file: subscriber, args: ['declares'] }, rabbitmq: rabbitmq() }),
    ],
    [
      'a worker with a queue',
      system({ app, worker: moody({ connects: { host: 'redis', port: 6379 } }), redis: redis() }),
    ],
    ['a slow start', system({ app: moody({ port: 80, listensAt: 40_000 }) }), 'a longer `duration`'],
    [
      '503 at first',
      system({ app: moody({ port: 80, warmAt: 20_000 }) }),
      'the first request succeeds after',
    ],
    [
      'restarts until another program is up',
      system({
        app: moody({ port: 80, needs: { host: 'db', port: 80 } }, { mayExit: true }),
        db: moody({ port: 80, listensAt: 15_000 }),
      }),
    ],
    [
      '404 on one route',
      system({ app: moody({ port: 80, routes: { '/old': 404 } }) }, { clients: asking('/', '/old') }),
    ],
    [
      'a missing host on the internet',
      system({
        app: moody({ port: 80, connects: { host: 'telemetry.example.com', port: 443 } }),
        redis: redis(),
      }),
      'app cannot connect to telemetry.example.com',
    ],
    [
      'an expected 404',
      system({ app: moody({ port: 80, status: 404 }) }, { checks: [smokeTest({ statuses: [404] })] }),
    ],
    [
      'an optional program',
      system(
        { app, audit: moody({ exits: 1 }, { mayExit: true }) },
        { checks: [smokeTest({ optional: ['audit'] })] },
      ),
    ],
    [
      'a start after more than a minute, if it is expected',
      system({ app: moody({ port: 80, listensAt: 70_000 }) }, { checks: [smokeTest({ within: 90_000 })] }),
    ],
  ])('passes with %s', async (_, of, warning) => {
    const { verdict, message, warnings } = await smoked(of)
    expect({ verdict, message }).toEqual({ verdict: 'pass', message: undefined })
    if (warning !== undefined) expect(warnings.join('\n')).toContain(warning)
  })

  it('ends a campaign at the first exit without mayExit, and shows the last output', async () => {
    expect(await smoked(system({ app: moody({ says: ['API_KEY is missing'], exits: 1 }) }))).toMatchObject({
      endsCampaign: true,
      failsAtStart: true,
      message: expect.stringMatching(
        /app threw ExitError: exit with code 1.* {2}API_KEY is missing.*mayExit/s,
      ),
    })
  })

  it('shows an error that many other lines follow', async () => {
    const noise = (word: string) => Array.from({ length: 40 }, (_, i) => `${word} ${'x'.repeat(i)}\n`)
    const error = `fatal: ${'very '.repeat(100)}long`
    const { message } = await smoked(
      system({
        app: moody(
          { says: [...noise('a'), `${error}\n`, ...noise('b')], exits: 1 },
          { restartAfter: Infinity },
        ),
      }),
    )
    expect(message).toContain(`  ${error}\n`)
    expect(message!.split('\n').length).toBeLessThan(25)
  })

  it('has a failure file that replays', async () => {
    const of = system({ app: moody({ exits: 1 }) })
    const failure = parseFailure(JSON.stringify(failureOf((await smoked(of)).run!, 'smoky')))
    expect(await replay(failure, of)).toMatchObject({ reproduced: true, sameDigest: true })
  })

  it('lets the seeds run after an uncaught error, if requests have succeeded before', async () => {
    const of = system(
      { app },
      {
        clients: callers(visitors(['-']).process as never, {
          count: 1,
          requests: 2,
          request: ({ n }) => ({ url: `http://app/${n === 1 ? '' : 'throw'}` }),
        }),
      },
    )
    expect(await campaign(of, { seeds: 2 })).toMatchObject({
      runs: 2,
      failed: 2,
      smokeTest: { verdict: 'fail' },
    })
  })

  it('runs once for any runner, also if all seeds are known', async () => {
    const known: RunSummary[] = []
    const broken = system({ app: moody({ port: 80, status: 404 }) })
    const { traffic: _, ...ofOldJournal } = await seedRunner(broken)(0)
    known.push(ofOldJournal)
    const runner = () => Promise.reject(new Error('no seed may run'))
    expect(await campaign(broken, { seeds: 1, known, runner })).toMatchObject({ passed: 0, undecided: 1 })
    expect(await campaign(system({ app }), { seeds: 1, known, runner })).toMatchObject({ runs: 1, passed: 1 })
  })

  it('can be skipped, and says so', async () => {
    const of = system({ app: moody({ port: 80, status: 404 }) }, { checks: [smokeTest({ skip: true })] })
    expect(await campaign(of, { seeds: 1 })).toMatchObject({ passed: 1, smokeTest: { verdict: 'skipped' } })
  })

  it('does not change the runs of seeds', async () => {
    const of = system({ app }, { faults: nemesis() })
    const digests: string[] = []
    await campaign(of, { seeds: 1, onRun: ({ digest }) => digests.push(digest) })
    expect(digests).toEqual([(await run(of, { seed: 0 })).digest])
  })

  it('rejects invalid options', () => {
    expect(() => smokeTest({ statuses: [200] })).toThrow(
      'smokeTest.statuses must be an array of HTTP statuses from 400 to 599, but got [200]',
    )
    expect(() => smokeTest({ optional: 'audit' as never })).toThrow('smokeTest.optional')
  })
})

describe('the traffic of a campaign', () => {
  it('has the answers by route and status, and the servers without requests', async () => {
    const servers = {
      app: moody({ port: 80, routes: { '/old?x=1': 404 }, connects: { host: 'redis', port: 6379 } }),
      redis: redis(),
      mail: stub({}),
    }
    const { traffic, operations } = await campaign(
      system(servers, { clients: asking('/v1/orders/{id}', '/old?x=1') }),
      { seeds: 2 },
    )
    const [old, orders] = traffic!.answers
    expect(old).toMatchObject({ server: 'app', route: 'GET /old', from: 'clients' })
    expect(orders.route).toBe('GET /v1/orders/:id')
    expect(old.statuses[404] + orders.statuses[200]).toBe(operations.ok)
    expect(traffic!.unreached).toEqual(['redis', 'mail'])
  })

  it('counts each answer once although segments are lost and sent again', async () => {
    const clients = visitors([{ url: 'http://app/', body: 'GET /not HTTP/1.1\r\n\r\n'.repeat(1000) }], {
      count: 1,
    })
    const of = system({ app }, { clients, faults: [{ at: 0, fault: 'loss', rate: 0.1 }], duration: 20_000 })
    const { traffic, history } = await run(of, { seed: 1 })
    expect(traffic!.answers).toEqual([
      { server: 'app', route: 'POST /', from: 'clients', statuses: { 200: history.length } },
    ])
  })

  it('has the bodies of server errors', async () => {
    const { traffic } = await run(system({ app: moody({ port: 80, status: 500 }) }), { seed: 0 })
    expect(traffic!.reasons).toMatchObject([
      { server: 'app', status: 500, times: traffic!.answers[0].statuses[500] },
    ])
  })
})

describe('the gaps of programs', () => {
  const gapsOf = async (of: Scenario) =>
    (await judgeCampaign(of, { seeds: 1, workers: 1 })).reasons.map(
      ({ gap }) => `${gap?.code}:${gap?.subject}`,
    )

  it('include a route without a success, unless its status is expected', async () => {
    const servers = { app: moody({ port: 80, routes: { '/old': 404 } }) }
    const clients = asking('/', '/old')
    expect(await gapsOf(system(servers, { clients }))).toEqual(['route-never-succeeds:app GET /old'])
    expect(await gapsOf(system(servers, { clients, checks: [smokeTest({ statuses: [404] })] }))).toEqual([])
  })

  it('include a server without requests, but no worker and no program without a port', async () => {
    const worker = moody({ port: 81, connects: { host: 'app', port: 80 } })
    const { idle } = await run(
      system({
        app,
        other: app,
        mail: stub({}),
        worker,
        job: moody({}),
        bank: () => ({ serve: () => 1 }),
        clock: () => ({}),
      }),
      {
        seed: 0,
      },
    )
    expect(idle).toMatchObject([{ subject: 'other' }, { subject: 'mail' }, { subject: 'bank' }])
  })
})

describe('a status from 500 on after the faults', () => {
  const servers = { app: moody({ port: 80, routes: { '/broken': 500 } }) }
  const verdictsOf = async (clients: ScenarioOptions['clients']) => {
    const verdicts = new Set<string>()
    for (let seed = 0; seed < 4; seed++)
      verdicts.add((await run(system(servers, { clients }), { seed })).verdict)
    return [...verdicts].sort()
  }

  it('is no recovery, even if another route works', async () => {
    expect(await verdictsOf(visitors(['http://app/', 'http://app/broken']))).toContain('fail')
  })

  it('is no recovery of a client that returns it', async () => {
    const calling = client(async () => ({ status: (await fetch('http://app/broken')).status }))
    expect(await verdictsOf(callers(calling, { count: 1, requests: 1, request: () => null }))).toEqual([
      'fail',
    ])
  })

  it('is accepted with mustSucceed: false', async () => {
    expect(await verdictsOf(visitors(['http://app/broken'], { mustSucceed: false }))).toEqual(['pass'])
  })
})

describe('staysUp', () => {
  const verdictOf = async (worker: object) =>
    (
      await run(
        scenario({
          name: 'alone',
          servers: programs({ worker: moody(worker) }),
          duration: 1000,
          checks: [staysUp()],
        }),
        { seed: 0 },
      )
    ).verdict

  it('finds a slow restart loop without clients', async () => {
    expect(await verdictOf({ exits: 1, exitsAfter: 4000 })).toBe('fail')
  })

  it('accepts a job that exits with 0, but no server that does', async () => {
    expect(await verdictOf({ exits: 0 })).toBe('pass')
    expect(await verdictOf({ port: 80, exits: 0, exitsAfter: 100 })).toBe('fail')
  })
})
