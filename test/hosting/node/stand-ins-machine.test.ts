import async_hooks from 'node:async_hooks'
import dns from 'node:dns'
import os from 'node:os'
import perfHooks from 'node:perf_hooks'
import tty from 'node:tty'
import { promisify } from 'node:util'
import v8 from 'node:v8'
import vm from 'node:vm'
import workerThreads from 'node:worker_threads'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { inProgram } from './stand-ins.lab.js'

/** What is not simulated would ask a real name server. */
const simulated = (): void => expect(dns.getServers()).toEqual([])

describe('host names', () => {
  it('are the names of the nodes, each with an address', async () => {
    const { output, violations } = await inProgram(async () => {
      simulated()
      return [
        await promisify(dns.lookup)('shop'),
        await dns.promises.lookup('shop', { all: true }),
        await dns.promises.lookup('localhost'),
        await dns.promises.lookup('10.0.0.7', 4),
        await new Promise((resolve) => dns.lookup('shop', { all: true }, (_error, all) => resolve(all))),
      ]
    })
    expect(violations).toEqual([])
    const shop = { address: '10.0.0.1', family: 4 }
    const here = { address: '127.0.0.1', family: 4 }
    expect(output).toEqual([shop, [shop], here, { address: '10.0.0.7', family: 4 }, [shop]])
  })

  it('that do not exist cause the error of Node', async () => {
    const { output } = await inProgram(async () => {
      simulated()
      const found = async (ask: Promise<unknown>): Promise<unknown> =>
        ask.catch((error: Error) => ({ ...error, message: error.message }))
      return [await found(dns.promises.lookup('bank')), await found(dns.promises.lookup('shop', 6))]
    })
    const error = { errno: -3008, code: 'ENOTFOUND', syscall: 'getaddrinfo' }
    expect(output).toEqual([
      { ...error, hostname: 'bank', message: 'getaddrinfo ENOTFOUND bank' },
      { ...error, hostname: 'shop', message: 'getaddrinfo ENOTFOUND shop' },
    ])
  })
})

it('the name server has one address for each node and no other records', async () => {
  const { output, violations } = await inProgram(async () => {
    simulated()
    const resolver = new dns.Resolver()
    resolver.setServers(['10.0.0.2'])
    const codes = [
      dns.promises.resolveMx('shop'),
      dns.promises.resolve('bank', 'TXT'),
      promisify(dns.reverse)('10.0.9.9'),
    ].map((asked) => asked.catch((error: NodeJS.ErrnoException) => [error.message, error.code]))
    return [
      resolver instanceof dns.Resolver && !(resolver instanceof dns.promises.Resolver),
      resolver.getServers(),
      await new Promise((resolve) => resolver.resolve4('shop', (_error, found) => resolve(found))),
      await new dns.promises.Resolver().resolve4('shop', { ttl: true }),
      await dns.promises.reverse('10.0.0.1'),
      await dns.promises.lookupService('10.0.0.1', 80),
      ...(await Promise.all(codes)),
    ]
  })
  expect(violations).toEqual([])
  expect(output).toEqual([
    true,
    ['10.0.0.2'],
    ['10.0.0.1'],
    [{ address: '10.0.0.1', ttl: 60 }],
    ['shop'],
    { hostname: 'shop', service: '80' },
    ['queryMx ENODATA shop', 'ENODATA'],
    ['queryTxt ENOTFOUND bank', 'ENOTFOUND'],
    ['getHostByAddr ENOTFOUND 10.0.9.9', 'ENOTFOUND'],
  ])
})

describe('the machine', () => {
  it('is the same wherever a program is simulated', async () => {
    const { output, violations } = await inProgram(() => ({
      name: os.hostname(),
      cores: [os.cpus().length, os.availableParallelism()],
      load: os.loadavg(),
      memory: [os.totalmem(), os.freemem(), process.memoryUsage().rss, v8.getHeapStatistics().used_heap_size],
      uptime: os.uptime(),
      user: [os.userInfo(), os.homedir(), process.getuid!(), process.umask()],
      network: os.networkInterfaces().eth0,
      terminal: tty.isatty(1),
      main: [
        workerThreads.isMainThread,
        workerThreads.threadId,
        workerThreads.parentPort,
        typeof process.send,
      ],
      handles: process.getActiveResourcesInfo(),
      id: async_hooks.executionAsyncId(),
    }))
    expect(violations).toEqual([])
    expect(output).toMatchObject({
      name: 'c1',
      cores: [4, 4],
      load: [0, 0, 0],
      memory: [2 ** 33, 2 ** 32, 5e7, 1e7],
      user: [{ uid: 1000, username: 'node' }, '/home/node', 1000, 0o022],
      network: [{ address: '10.0.0.2', family: 'IPv4', mac: '02:00:0a:00:00:02', cidr: '10.0.0.2/16' }],
      terminal: false,
      main: [true, 0, null, 'undefined'],
      handles: [],
      id: 1,
    })
    expect(output.uptime).toBeLessThan(1)
  })
})

describe('measurements', () => {
  it('use virtual time, and a program sees only its own', async () => {
    performance.mark('of the test')
    const { output, violations } = await inProgram(async () => {
      const told: unknown[] = []
      const observer = new perfHooks.PerformanceObserver((list) => {
        for (const { name, duration } of list.getEntries()) told.push([name, duration])
      })
      observer.observe({ entryTypes: ['measure', 'gc'] })
      const from = performance.mark('from').startTime
      await new Promise((resolve) => setTimeout(resolve, 20))
      const { duration } = performance.measure('waited', 'from')
      await new Promise((resolve) => setTimeout(resolve, 1))
      const delay = perfHooks.monitorEventLoopDelay()
      delay.enable()
      observer.disconnect()
      return {
        told,
        duration,
        clock: performance.now() - from,
        origin: performance.timeOrigin + performance.now() - Date.now() < 1,
        names: performance.getEntries().map(({ name }) => name),
        lag: delay.max + delay.mean,
        busy: performance.eventLoopUtilization().utilization,
        event: new Event('any').timeStamp === performance.now(),
      }
    })
    performance.clearMarks('of the test')
    expect(violations).toEqual([])
    expect(output).toEqual({
      told: [['waited', 20]],
      duration: 20,
      clock: 21,
      origin: true,
      names: ['from', 'waited'],
      lag: 0,
      busy: 0,
      event: true,
    })
  })
})

it.skipIf(!('Temporal' in globalThis))('Temporal reads the clock of the node', async () => {
  const { output } = await inProgram(() => {
    const { Now } = (globalThis as unknown as { Temporal: { Now: Record<string, () => unknown> } }).Temporal
    return [
      Now.timeZoneId(),
      Date.parse(String(Now.instant())) === Date.now(),
      String(Now.plainDateISO()),
      String(Now.zonedDateTimeISO()).replace(/T.*\[/, ' ['),
    ]
  })
  expect(output).toEqual(['UTC', true, '2030-01-01', '2030-01-01 [UTC]'])
})

it('a histogram does not read a real clock', async () => {
  const { violations } = await inProgram(() => perfHooks.createHistogram().recordDelta())
  expect(violations[0]).toMatch(
    /called recordDelta of a histogram \(stand-ins-machine\.test\.ts:\d+\): it reads/,
  )
})

describe('the language', () => {
  const { TZ } = process.env
  beforeAll(() => void (process.env.TZ = 'Asia/Tokyo'))
  afterAll(() => {
    if (TZ === undefined) delete process.env.TZ
    else process.env.TZ = TZ
  })

  const dates = (): unknown[] => {
    const date = new Date(0)
    date.setHours(5)
    return [
      String(date),
      date.toLocaleString(),
      date.toLocaleTimeString('de-DE'),
      date.getTimezoneOffset(),
      new Date(2020, 0, 31).toISOString(),
      ...['2020-01-31', '2020-01-31T10:00', '2020-01-31T10:00+02:00', 'Jan 31 2020 10:00', '1-31-2020'].map(
        (text) => new Date(text).toISOString().slice(0, 16),
      ),
      Date.parse('2020-01-31 10:00 GMT+0100 (any)'),
      new Intl.DateTimeFormat().resolvedOptions().timeZone,
      (1234.5).toLocaleString(),
      String(new Date(Number.NaN)),
    ]
  }

  it('has the time zone of a container', async () => {
    expect(new Date(0).getHours()).toBe(9)
    const { output } = await inProgram(dates)
    process.env.TZ = 'UTC'
    expect(output).toEqual(dates())
    process.env.TZ = 'Asia/Tokyo'
  })

  it('is the same in each context of node:vm', async () => {
    const code = '[Math.random(), Date.now(), new Date(0).getHours(), new WeakRef(Math).deref() === Math]'
    const all = (): unknown =>
      JSON.stringify([
        vm.runInNewContext(code),
        new vm.Script(code).runInNewContext(),
        vm.runInContext(code, vm.createContext({ Date })),
      ])
    const { output } = await inProgram(all, 3)
    expect((await inProgram(all, 3)).output).toBe(output)
    expect((await inProgram(all, 4)).output).not.toBe(output)
    expect(JSON.parse(output as string)[0].slice(2)).toEqual([0, true])
  })

  it('has no thread that could wake a waiting program', async () => {
    const cell = new Int32Array(new SharedArrayBuffer(4))
    expect((await inProgram(() => Atomics.wait(cell, 0, 0, 60_000))).output).toBe('timed-out')
    const { violations } = await inProgram(() => Atomics.wait(cell, 0, 0))
    expect(violations[0]).toMatch(/called Atomics\.wait \(stand-ins-machine\.test\.ts:\d+\): no other thread/)
  })
})
