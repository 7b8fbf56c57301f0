import { always, at, nemesis, run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { redis } from 'seedbed/redis'
import { describe, expect, it } from 'vitest'
import type { Program } from '../../../src/hosting/machine/program.js'

const file = new URL('../node/programs/evaluates.cjs', import.meta.url)

/** Runs code on nodes. Returns their lines, each after the name of its node. */
async function linesOf(code: Record<string, string>, more: object = {}, seed = 1): Promise<string[]> {
  const all = Object.fromEntries(Object.entries(code).map(([id, CODE]) => [id, { file, env: { CODE } }]))
  const servers = programs({ ...all, redis: redis() }, { restartAfter: Infinity })
  const of = scenario({ name: 'network', servers, duration: 1000, checks: [], ...more })
  const { trace, violations } = await run(of, { seed, trace: true })
  expect(violations).toEqual([])
  return [...trace!]
    .filter(({ kind, node }) => kind === 'log' && node !== 'redis')
    .map(({ node, payload }) => `${node}: ${String(payload)}`)
}

describe('a connection', () => {
  it.each([
    [{}, { host: '::ffff:10.0.0.2' }, 'b: ::ffff:10.0.0.1'],
    [{ host: '0.0.0.0' }, { host: '0::FFFF:a00:2' }, 'b: 10.0.0.1'],
    [{ host: '0.0.0.0' }, { host: 'B.' }, 'b: 10.0.0.1'],
    [{ host: '0.0.0.0' }, { host: 'a' }, 'a: 10.0.0.1'],
    [{}, { host: 'localhost', family: 6 }, 'a: ::1'],
    [{ host: '0.0.0.0' }, { host: '::1' }, 'a: ECONNREFUSED'],
    [{ host: 'LocalHost.' }, { host: 'a' }, 'a: ECONNREFUSED'],
    [{ host: '::', ipv6Only: true }, { host: 'b' }, 'a: ECONNREFUSED'],
    [{}, { host: 'b', localAddress: '127.0.0.1' }, 'a: EINVAL'],
    [{}, { host: 'b', localAddress: '10.0.0.2' }, 'a: EADDRNOTAVAIL'],
    [{}, { host: '2001:db8::1' }, 'a: ENETUNREACH'],
  ])('to a listener at %j with %j gives %s', async (listener, client, line) => {
    const [here, there] = [listener, client].map((one) => JSON.stringify({ ...one, port: 80 }))
    const b = `net.createServer((socket) => log(socket.remoteAddress)).listen(${here})`
    const a = `${b}; setTimeout(() => net.connect(${there}).on('error', ({ code }) => log(code)), 1)`
    expect(await linesOf({ a, b })).toEqual([line])
  })

  it('reaches a mapped address in a URL', async () => {
    const b = `require('http').createServer(({ url }) => log(url)).listen(80)`
    expect(await linesOf({ a: `require('http').get('http://[::ffff:10.0.0.2]/x')`, b })).toEqual(['b: /x'])
  })
})

describe('a datagram', () => {
  it.each([
    ['255.255.255.255', 's.setBroadcast(true)', 'abbcd'],
    ['10.0.255.255', 's.setBroadcast(true)', 'abbcd'],
    ['255.255.255.255', '', ''],
    ['239.0.0.1', '', 'abb'],
    ['239.0.0.1', 's.setMulticastLoopback(false)', 'bb'],
    ['239.0.0.1', `s.dropMembership('239.0.0.1')`, 'bb'],
    ['239.0.0.1', 's.setMulticastTTL(0)', 'a'],
    ['b', '', 'b'],
    ['e', '', ''],
  ])('to %s after "%s" reaches the sockets "%s"', async (to, option, nodes) => {
    const join = `s.addMembership('239.0.0.1')`
    const lines = await linesOf({
      a: `udp(7, (s) => { ${join}; ${option}; s.send('x', 7, '${to}') })`,
      b: `udp(7, (s) => ${join}); udp(7)`,
      c: 'udp(7)',
      d: `udp(7, (s) => s.addSourceSpecificMembership('10.0.0.2', '239.0.0.1'))`,
      e: `udp({ port: 7, address: '127.0.0.1' })`,
    })
    expect(lines.sort()).toEqual(nodes.split('').map((node) => `${node}: x from 10.0.0.1`))
  })

  it.each([
    ['a closed port', 'b', 'udp(8)'],
    ['a program that an unreferenced socket has not kept running', 'b', 'udp(7).unref()'],
    ['a socket with another peer', 'b', `udp(7, (s) => s.connect(9, 'a'))`],
    ['a simulated server', 'redis', ''],
  ])('is refused by %s, which only a connected socket notices', async (_, to, b) => {
    const a = `udp(0, (s) => s.connect(7, '${to}', () => setTimeout(() => s.send('x'), 9))); udp(0, (s) => s.send('y', 7, '${to}'))`
    expect(await linesOf({ a, b })).toEqual(['a: ECONNREFUSED'])
  })

  it('reaches a worker, whose end frees the port', async () => {
    const worker = `require('dgram').createSocket('udp4', () => process.exit(5)).bind(7)`
    const b = `new (require('worker_threads').Worker)("${worker}", { eval: true }).on('exit', (code) => require('dgram').createSocket('udp4').bind(7, () => log(code)))`
    expect(await linesOf({ a: `udp(0, (s) => s.send('x', 7, 'b'))`, b })).toEqual(['b: 5'])
  })

  it.each([
    ['', 92],
    ['s.setRecvBufferSize(50_000)', 43],
    ['s.setRecvBufferSize(2 ** 20)', 300],
  ])('for a paused program waits in its buffer (%s)', async (option, count) => {
    const a = `udp(0, (s) => setTimeout(() => { for (let n = 0; n < 300; n++) s.send('x'.repeat(1200), 7, 'b') }, 50))`
    const faults = at(20).pause('b').lasting(500)
    expect(await linesOf({ a, b: `udp(7, (s) => { ${option} })` }, { faults })).toHaveLength(count)
  })

  const counting = {
    a: `udp(0, (s) => { for (let n = 0; n < 20; n++) setTimeout(() => s.send(String(n), 7, 'b'), 40 * n) })`,
    b: 'udp(7)',
  }
  const numbers = async (more: object, seed?: number): Promise<number[]> =>
    (await linesOf(counting, more, seed)).map((line) => parseInt(line.slice(3)))
  const effects = {
    loss: (all: number[]) => all.length < 20,
    duplicate: (all: number[]) => new Set(all).size < all.length,
    reorder: (all: number[]) => all.some((n, i) => n < all[i - 1]),
  }

  it.each(['loss', 'duplicate', 'reorder'] as const)('suffers drawn faults of the kind %s', async (kind) => {
    expect(effects[kind](await numbers({}))).toBe(false)
    let seed = 0
    while (seed < 30 && !effects[kind](await numbers({ faults: nemesis({ only: [kind] }) }, seed))) seed++
    expect(seed).toBeLessThan(30)
  })
})

it('the census counts open UDP sockets', async () => {
  let count: number | undefined
  const counts = always<Program>('counts', ({ nodes }) => {
    count = nodes[0].process?.census.count().get('UDP sockets')?.count
    return true
  })
  await linesOf({ a: 'udp(0); udp(0); udp(0, (s) => s.close())' }, { checks: [counts] })
  expect(count).toBe(2)
})
