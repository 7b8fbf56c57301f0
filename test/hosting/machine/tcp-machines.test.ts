import http from 'node:http'
import net from 'node:net'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { at, constant, run, scenario, seconds } from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { client, programs, stub, type ProgramOptions } from 'seedbed/node'

const file = fileURLToPath(new URL('../node/programs/tcp-web.cjs', import.meta.url))

/** What comes of a connection, and after how many seconds. */
const connect = (to: string) =>
  new Promise((resolve) => {
    const [host, port] = to.split(':')
    const began = Date.now()
    const tell = (what: string) => resolve(`${what} after ${Math.round((Date.now() - began) / 1000)} s`)
    net
      .connect({ host, port: Number(port) }, () => tell('connected'))
      .on('error', (error) => tell(error.message))
      .resume()
  })

const asked = ['web:80', 'web:81', 'nobody:80', '10.0.0.99:80', 'ended:80', 'crashed:80']

const machines = scenario({
  name: 'machines',
  servers: programs(
    { web: file, ended: { file, env: { ENDS: '10' } }, crashed: file },
    { restartAfter: seconds(1000) },
  ),
  clients: {
    count: 1,
    process: client(connect, { timeout: seconds(200) }),
    workload: {
      draw: () => asked.map((input, i) => ({ at: 1000 + i * seconds(200), input })),
      probe: () => 'web:80',
    },
  },
  faults: [at(500).crash('crashed')],
  duration: seconds(1300),
  checks: [],
  // They would end in a phase in which all machines are up again.
  defaultChecks: false,
})

/** What becomes of requests with Node's default agent, which probes its connections after a second. */
const ask = (path: string) =>
  new Promise((resolve) => {
    const began = Date.now()
    const tell = (what: string | undefined) => resolve(`${what} after ${Date.now() - began} ms`)
    http
      .get(`http://web${path}`, (response) => response.resume().on('end', () => tell('an answer')))
      .on('error', (error: NodeJS.ErrnoException) => tell(error.code))
  })

const asks = (fault: FaultSource, path = '/') =>
  run(
    scenario({
      name: 'asks',
      servers: programs({ web: stub({ 'GET /': 'here', 'GET /never': () => new Promise(() => {}) }) }),
      clients: {
        count: 1,
        process: client(ask, { timeout: seconds(60) }),
        workload: { draw: () => [{ at: 1000, input: path }], probe: () => '/' },
      },
      faults: fault,
      network: { latency: constant(1) },
      duration: seconds(20),
      checks: [],
      defaultChecks: false,
    }),
    { seed: 1, trace: true },
  )

describe('a server that listens at localhost only', () => {
  const asked = (options: ProgramOptions, asks: 'client' | 'server') => {
    const connects = () => connect('web:80')
    return run(
      scenario({
        name: 'localhost',
        servers: programs({
          web: { file, env: { HOST: '127.0.0.1' }, ...options },
          ...(asks === 'server' && { shop: stub({ 'GET /': connects }) }),
        }),
        clients: {
          count: 1,
          process: client(asks === 'client' ? connects : async () => (await fetch('http://shop/')).json()),
          workload: { draw: () => [{ at: 100, input: null }], probe: () => null },
        },
        duration: 1000,
        checks: [],
        defaultChecks: false,
      }),
      { seed: 1 },
    )
  }
  const refused = 'connect ECONNREFUSED 10.0.0.1:80 after 0 s'

  it('rejects connections from other nodes, and the run reports the reason', async () => {
    const byServer = await asked({}, 'server')
    expect(byServer.history[0].output).toBe(refused)
    expect(byServer.undecided).toEqual([
      "web refused shop at port 80, because it listens at 127.0.0.1 only: let it listen at 0.0.0.0, or set the option localhost of programs to 'reachable', or to 'private' if this is intended",
    ])
    const byClient = await asked({}, 'client')
    expect(byClient.violations).toMatchObject([{ check: 'reachable-servers', node: 'web' }])
    const intended = await asked({ localhost: 'private' }, 'client')
    expect([intended.verdict, intended.history[0].output]).toEqual(['pass', refused])
  })

  it('is reachable if the scenario allows it', async () => {
    const { verdict, history } = await asked({ localhost: 'reachable' }, 'client')
    expect([verdict, history[0].output]).toEqual(['pass', 'connected after 0 s'])
  })
})

describe('the option forward', () => {
  const shop = { file: '../node/programs/asks-localhost.cjs' }
  const web = stub({ 'GET /': () => 'from web' }, { port: 9092 })

  it.each([
    [{}, 'ECONNREFUSED'],
    [{ forward: { 9092: 'web' } }, 'from web'],
  ])('decides where a port of localhost leads: %j', async (options, expected) => {
    const of = scenario({
      name: 'forward',
      servers: programs({ shop, web }, options),
      clients: {
        count: 1,
        process: client(async () => (await fetch('http://shop/')).text()),
        workload: { draw: () => [{ at: 100, input: null }], probe: () => null },
      },
      duration: 1000,
      checks: [],
      defaultChecks: false,
    })
    expect((await run(of, { seed: 1 })).history[0].output).toContain(expected)
  })

  it('rejects unknown servers and invalid ports', () => {
    expect(() => programs({ shop, web }, { forward: { 9092: 'kafka' } })).toThrow(
      'programs.forward.9092 must be one of shop, web, but got "kafka"',
    )
    expect(() => programs({ shop: { ...shop, forward: { 0: 'web' } }, web })).toThrow(
      'programs.shop.forward must be keyed by ports from 1 to 65535, but got "0"',
    )
  })
})

describe('a connection to another machine', () => {
  it('is lost 11 s after that machine has crashed, and stays open while its process is paused', async () => {
    const crashed = await asks(at(1010).crash('web'), '/never')
    expect(crashed.history[0].output).toMatch(/^ETIMEDOUT after 110\d\d ms$/)
    const paused = await asks(at(500).pause('web').lasting(15_000))
    expect(paused.history[0].output).toMatch(/^an answer after 1450\d ms$/)
    const types = [...paused.trace!].flatMap(({ kind, payload }) =>
      kind === 'send' ? [(payload as { type: string }).type] : [],
    )
    expect(types.slice(0, 4)).toEqual(['tcp syn', 'tcp syn-ack', 'tcp data', 'tcp ack'])
    expect(types).not.toContain('tcp probe')
  })

  it('opens, is refused, or times out as on Linux', async () => {
    const { history, violations } = await run(machines, { seed: 1 })
    expect(violations).toEqual([])
    expect(history.map(({ input, output }) => [input, output])).toEqual([
      ['web:80', 'connected after 0 s'],
      ['web:81', 'connect ECONNREFUSED 10.0.0.1:81 after 0 s'],
      ['nobody:80', 'getaddrinfo ENOTFOUND nobody after 0 s'],
      ['10.0.0.99:80', 'connect EHOSTUNREACH 10.0.0.99:80 after 3 s'],
      ['ended:80', 'connect ECONNREFUSED 10.0.0.2:80 after 0 s'],
      ['crashed:80', 'connect ETIMEDOUT 10.0.0.3:80 after 127 s'],
    ])
  })
})
