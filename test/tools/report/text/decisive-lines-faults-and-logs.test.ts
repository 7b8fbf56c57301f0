import { describe, expect, it } from 'vitest'
import {
  at,
  constant,
  run,
  scenario,
  services,
  type Check,
  type ClientEnv,
  type Env,
  type Plan,
  type ScenarioOptions,
} from 'seedbed'
import type { HostEnv } from '../../../../src/engine/kernel/index.js'
import { decisiveLines, traceLines } from 'seedbed/report'
import { truncateKeepingError, summarizeLogLine } from '../../../../src/tools/report/text/log-text.js'

/** A check of a user, which names no node. */
const failsWith = (message: string, named = false): Check => ({
  name: 'own',
  monitor: () => ({
    end: ({ history }) => ({
      verdict: 'fail',
      message,
      ...(named && { details: { operations: history.slice(0, 1) } }),
    }),
  }),
})

/** Answers every request, and is busy all the time. */
class Shop {
  constructor(private readonly env: Env) {}
  start() {
    this.env.setTimer('tick', 1)
  }
  timeout() {
    this.env.log('busy')
    this.env.setTimer('tick', 1)
  }
  serve() {
    return 'accepted'
  }
}

class Buyer {
  constructor(private readonly env: ClientEnv) {}
  async invoke(order: string) {
    this.env.ok(await this.env.call('shop', order, { timeout: 50 }).catch(() => 'nothing'))
  }
}

/** A worker that writes these lines at these times, as a hosted program does. */
const logging = (lines: Readonly<Record<number, readonly string[]>>) =>
  class {
    constructor(private readonly env: Env) {}
    start() {
      for (const time of Object.keys(lines)) this.env.setTimer(time, Number(time))
    }
    timeout(time: string) {
      for (const line of lines[Number(time)]) this.env.log(line)
    }
  }

interface Case extends Partial<ScenarioOptions> {
  readonly worker?: Parameters<typeof services>[0][string]
  readonly plan?: Partial<Plan>
  readonly traceAround?: readonly number[]
  readonly width?: number
}

function resultOf({ worker = class {}, plan, traceAround, width: _, ...parts }: Case) {
  const operations = [{ id: 1, client: 'c1', at: 10, input: 'order-7' }]
  const shop = scenario({
    name: 'shop',
    servers: services({ shop: Shop, worker }),
    clients: { count: 1, process: Buyer, workload: { draw: () => operations, probe: () => 'last' } },
    network: { latency: constant(5) },
    duration: 1_000,
    checks: [failsWith('order-7 was never shipped')],
    ...parts,
  })
  const planned = plan && { plan: { faults: [], operations, ...plan } }
  return run(shop, { seed: 1, trace: true, ...planned, ...(traceAround && { traceAround }) })
}

async function listOf(given: Case): Promise<string> {
  const lines = decisiveLines(await resultOf(given), { width: given.width ?? 160 })
  expect(lines.length).toBeLessThanOrEqual(42 * (given.width ? 2 : 1))
  for (const line of lines) expect(line.length).toBeLessThanOrEqual(given.width ?? 160)
  return lines.join('\n').replace(/ +/g, ' ')
}

describe('the event list of a failure', () => {
  it('shows all faults of a small plan, including late and ineffective ones', async () => {
    const faults = [
      ...[100, 200, 300, 400, 500].map((time) => at(time).loss(0.1).lasting(5)),
      at(600).crash('worker').lasting(100),
      at(650).pause('worker').lasting(10),
      at(800).crash('worker', { afterEffects: 5 }),
    ]
    const list = await listOf({ faults, checks: [failsWith('the sum is wrong', true)] })
    expect(list.match(/fault: lose 10 %/g)).toHaveLength(5)
    expect(list).toContain('600 worker crashed')
    expect(list).toMatch(/650 fault: pause worker/)
    expect(list).toMatch(/800 fault: crash worker/)
  })

  it('shows individual lost and delayed messages', async () => {
    const plan = { delays: [{ link: 'c1>shop', n: 0, ms: 7 }], losses: [{ link: 'shop>c1', n: 0 }] }
    const list = await listOf({ plan, checks: [failsWith('the sum is wrong')] })
    expect(list).toContain('22 shop ← c1 request order-7 (sent at 10 ms) answers accepted (lost)')
  })

  it('shows all faults of a shrunk plan, even if there are many', async () => {
    const faults = Array.from({ length: 18 }, (_, i) =>
      at(100 + 20 * i)
        .loss(0.1)
        .lasting(5),
    )
    expect((await listOf({ plan: { faults, duration: 500 } })).match(/fault: lose/g)).toHaveLength(18)
  })

  it('shows only some faults of a large plan', async () => {
    const faults = Array.from({ length: 80 }, (_, i) =>
      at(100 + 10 * i)
        .loss(0.1)
        .lasting(5),
    )
    expect((await listOf({ faults })).match(/fault: lose/g)!.length).toBeLessThan(32)
  })
})

describe("the event list of a failure shows a node's last logged errors", () => {
  const repeated = Object.fromEntries([100, 200, 300].map((time) => [time, ['! cannot reach the queue']]))

  it('even if another node logs far more', async () => {
    const list = await listOf({ worker: logging(repeated) })
    expect(list.match(/logs ! cannot reach the queue/g)).toHaveLength(3)
    expect(list.match(/logs busy/g)!.length).toBeLessThan(4)
  })

  it('with each stack trace reduced to one line, and without Node warnings', async () => {
    const error = [
      '! Error: no table',
      '!     at query (node_modules/pg/client.js:5:1)',
      '!     at save (orders.js:12:3) {',
      "!   code: '42P01'",
      '! }',
    ]
    const warning = ['! (node:1002) VersionWarning: Node 20', '! will not be supported']
    const list = await listOf({ worker: logging({ 5: warning, 100: error }) })
    expect(list).toContain("logs ! Error: no table (at orders.js:12) { code: '42P01' }")
    expect(list).not.toMatch(/Warning|supported/)
  })

  it('in a narrow terminal, even from a JSON log line that other lines follow', async () => {
    const line = JSON.stringify({
      level: 50,
      req: { headers: 'x'.repeat(300) },
      err: { message: 'the pool has no free connection left' },
      msg: 'job failed',
    })
    const others = Object.fromEntries(['a', 'b', 'c', 'd'].map((word, i) => [200 + i, [word]]))
    const list = await listOf({ worker: logging({ 100: [line], ...others }), width: 60 })
    const unwrapped = (text: string) => text.replace(/\s/g, '')
    expect(unwrapped(list)).toContain(
      unwrapped('logs error: job failed: the pool has no free connection left'),
    )
  })

  it('even if the trace has gaps', async () => {
    const worker = logging({ ...repeated, 400: ['gives up'] })
    const given = { worker, duration: 30_000, faults: [at(50).loss(0.1).lasting(5)], traceAround: [Infinity] }
    expect((await resultOf(given)).trace!.gaps[0].to).toBeGreaterThan(10_000)
    const list = await listOf(given)
    expect(list).toContain('50 fault: lose 10 %')
    expect(list).toMatch(/00 worker logs ! cannot reach the queue/)
    expect(list).toContain('400 worker logs gives up')
  })
})

describe('the event list of a failure shows', () => {
  it('the last events of an idle node that the violation does not mention', async () => {
    const list = await listOf({ worker: logging({ 100: ['consumer stopped'] }) })
    expect(list).toContain('100 worker timer 100 logs consumer stopped')
    expect(list).toContain('worker final state: last acted at 100 ms · has no timer set')
    expect(await listOf({})).toContain('worker final state: last acted at 0 ms · has no timer set')
  })

  it('the only request of the run, and omits clients without requests', async () => {
    const clients = { count: 3, process: Buyer, workload: { draw: () => [], probe: () => 'last' } }
    const list = await listOf({ clients, plan: {}, checks: [failsWith('one mail is missing')] })
    expect(list).toMatch(/c1 asks: "order-7"[^]*c1 .* got ok: accepted/)
    expect(list).not.toMatch(/c[23] started/)
  })

  it('the line that a program logs when it exits with an error code', async () => {
    class Worker {
      constructor(private readonly env: HostEnv) {}
      start() {
        this.env.log('no address of the queue is set')
        this.env.exit('exit with code 1')
      }
    }
    const list = await listOf({ worker: Worker as never, checks: [failsWith('the sum is wrong', true)] })
    expect(list).toMatch(
      /worker started logs no address of the queue is set\n.*worker stopped: exit with code 1/,
    )
  })

  it('the restart of a process that has ended', async () => {
    const faults = [at(100).fault('exit', { node: 'worker' }).until(130)]
    expect(await listOf({ faults })).toMatch(/worker stopped: .*130 worker restarted/s)
  })

  it('SIGTERM, whether a process handles it or not', async () => {
    const faults = [at(100).fault('stop', { node: 'worker', grace: 50 })]
    expect(await listOf({ faults })).toMatch(/100 worker stopped: .*SIGTERM/)
    const list = await listOf({
      faults,
      worker: class {
        sigterm() {}
      },
    })
    expect(list).toContain('100 worker gets SIGTERM')
    expect(list).toContain('150 worker stopped: the end of its grace period')
  })

  it('the start of the node if nothing else has happened', async () => {
    const idle = scenario({
      name: 'idle',
      servers: { count: 1, process: class {} },
      duration: 10,
      checks: [failsWith('wrong')],
    })
    expect(decisiveLines(await run(idle, { seed: 1, trace: true })).join()).toMatch(/n1 +started/)
  })
})

describe('a log line in a failure report', () => {
  it.each([
    [
      '{"level":50,"time":1,"pid":2,"req":{"method":"GET","url":"/a","headers":{}},"err":{"message":"boom","code":"E1","stack":"Error: boom\\n    at f (app.js:3:1)"},"msg":"request failed"}',
      'error: request failed: boom (E1) (at app.js:3) {"req":"GET /a"}',
    ],
    [
      '{"error":"closed","level":"warn","message":"retrying","order":7}',
      'warn: retrying: closed {"order":7}',
    ],
    ['! {"level":"ERROR","timestamp":"t","message":"Crash: gone","stack":"gone"}', '! error: Crash: gone'],
    ['\x1b[31merror\x1b[39m: gone', 'error: gone'],
    ['{"order":7}', '{"order":7}'],
  ])('is summarized with any error first: %s', (line, shown) => expect(summarizeLogLine(line)).toBe(shown))

  it('keeps its error message when it is truncated', async () => {
    const line = `ERROR [orders] ${'context '.repeat(40)}TypeError: cart.push is not a function`
    expect(truncateKeepingError(line, 80)).toMatch(
      /^ERROR \[orders\] context.*…TypeError: cart\.push is not a function$/,
    )
    const { trace } = await resultOf({ worker: logging({ 999: [line] }) })
    expect(traceLines(trace, { until: 999 }).join('\n')).toContain('TypeError: cart.push is not a function')
  })
})
