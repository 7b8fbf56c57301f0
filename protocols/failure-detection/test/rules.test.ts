import { describe, expect, it } from 'vitest'
import { at, run, scenario, services, type ClientEnv, type Env, type ProcessFactory } from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { constant } from 'seedbed/network'
import {
  detectorServer,
  FixedTimeout,
  PhiAccrual,
  Swim,
  swimPresets,
  type MemberEvidence,
} from 'seedbed/protocols/failure-detection'
import { outweighs } from '../swim/messages.js'
import { phi } from '../heartbeats.js'
import type { FailureDetectorClass } from '../failure-detector.js'

interface Happened {
  readonly time: number
  readonly node: string
  readonly kind: string
  readonly data: Partial<MemberEvidence> & { readonly after?: number }
}

/** Returns the notes of servers about each other. Messages take 1 ms. */
async function happened(
  process: ProcessFactory,
  faults: readonly FaultSource[],
  { servers = 3, duration = 40_000, seed = 1 } = {},
): Promise<readonly Happened[]> {
  const notes: Happened[] = []
  const listens = {
    name: 'listens',
    monitor: (view: { now(): number }) => ({
      noted({ id: node }: { id: string }, kind: string, data: Happened['data']) {
        notes.push({ time: view.now(), node, kind, data })
        return undefined
      },
    }),
  }
  const one = scenario({
    name: 'watched',
    servers: { count: servers, process },
    network: { latency: constant(1) },
    faults,
    duration,
    checks: [listens],
  })
  await run(one, { seed })
  return notes
}

const of = (notes: readonly Happened[], kind: string, node: string): readonly Happened[] =>
  notes.filter((one) => one.kind === kind && one.data.node === node)

const noticed = async (detector: FailureDetectorClass, faults: readonly FaultSource[]): Promise<number> =>
  of(await happened(detectorServer({ look: 20 }, detector), faults), 'suspected', 'n3')[0]?.time

describe('φ', () => {
  it('is 8 at 5.23 deviations, and finite far out in the tail', () => {
    expect(phi(5.23, 0, 1)).toBeCloseTo(8, 1)
    expect(phi(0, 0, 1)).toBeCloseTo(Math.log10(2))
    expect(phi(50, 0, 1)).toBeGreaterThan(1_000)
    expect(phi(-50, 0, 1)).toBeGreaterThanOrEqual(0)
  })
})

describe('detectors with heartbeats', () => {
  const crash = [at(20_500).kill('n3')]

  it('detect a crash when the timeout after the last heartbeat is over', async () => {
    expect(await noticed(FixedTimeout, crash)).toBeCloseTo(24_001, -2)
  })

  it('detect it with φ after 4.5 s, or after 5.3 s at the beginning', async () => {
    expect(await noticed(PhiAccrual, crash)).toBeCloseTo(24_540, -2)
    expect(await noticed(PhiAccrual, [at(500).kill('n3')])).toBeCloseTo(5_308, -2)
  })

  it('read waiting heartbeats after a pause before they judge', async () => {
    const notes = await happened(detectorServer({}, FixedTimeout), [at(10_050).pause('n1').lasting(20_000)])
    expect(of(notes, 'suspected', 'n1').map(({ node }) => node)).toEqual(['n2', 'n3'])
    expect(notes.filter(({ kind, node }) => kind === 'suspected' && node === 'n1')).toEqual([])
  })
})

describe('a detector in a process', () => {
  /** Watches each node that has called it. */
  class Registry {
    readonly changes: string[] = []
    private readonly callers: FixedTimeout

    constructor(env: Env) {
      const onChange = (node: string, up: boolean): void => void this.changes.push(`${node} ${up}`)
      this.callers = new FixedTimeout(env, { watches: [], timeout: 1_000, onChange })
    }
    start(): void {
      this.callers.start()
    }
    timeout(timer: string): void {
      this.callers.timeout(timer)
    }
    serve(request: string, from: string): readonly string[] {
      if (request === 'leave') this.callers.forget(from)
      else if (request === 'renew') this.callers.heard(from)
      return [...this.changes, ...this.callers.nodes.filter((node) => this.callers.isUp(node))]
    }
  }

  it('uses the messages of its process as signs of life, and sends nothing', async () => {
    const requests = [
      ['c1', 0, 'renew'],
      ['c2', 0, 'renew'],
      ['c1', 900, 'renew'],
      ['c3', 1_500, 'look'],
      ['c2', 1_600, 'renew'],
      ['c1', 1_700, 'leave'],
      ['c3', 2_000, 'look'],
    ] as const
    const registry = scenario({
      name: 'registry',
      servers: services({ registry: Registry }),
      clients: {
        count: 3,
        process: class {
          constructor(private readonly env: ClientEnv) {}
          async invoke(request: string): Promise<void> {
            this.env.ok(await this.env.call('registry', request, { timeout: 100 }))
          }
        },
        workload: {
          draw: ({ client }) =>
            requests.filter(([who]) => who === client).map(([, time, input]) => ({ at: time, input })),
          probe: () => 'look',
        },
      },
      duration: 2_100,
      checks: [],
    })
    const { history } = await run(registry, { seed: 1 })
    const seen = history.filter(({ process }) => process === 'c3').map(({ output }) => output)
    expect(seen.slice(0, 2)).toEqual([
      ['c2 false', 'c1'],
      ['c2 false', 'c2 true', 'c2'],
    ])
  })
})

describe('a group', () => {
  const group = (options = {}): ProcessFactory => detectorServer(options, Swim)

  it('believes a later incarnation in any state, and at the same one dead beats suspect, and suspect beats alive', () => {
    const order = [
      { status: 'alive', incarnation: 1 },
      { status: 'suspect', incarnation: 1 },
      { status: 'dead', incarnation: 1 },
      { status: 'alive', incarnation: 2 },
    ] as const
    const believed = order.map((one) => order.filter((other) => outweighs(one, other)).length)
    expect(believed).toEqual([0, 1, 2, 3])
  })

  it('suspects no member in a good network', async () => {
    const notes = await happened(group(), [], { servers: 8, duration: 120_000 })
    expect(notes.filter(({ kind }) => kind === 'accuses')).toEqual([])
  })

  it('gives a suspect 24 s to object, and 4 s once two others suspect it as well', async () => {
    const alone = await happened(group(), [at(10_000).partition(['n1'], ['n2', 'n3', 'n4', 'n5'])], {
      servers: 5,
    })
    const first = alone.find(({ kind, node }) => kind === 'declared-dead' && node === 'n1')!
    expect(first.data.after).toBeCloseTo(24_000, 0)
    const crashed = await happened(group(), [at(10_000).kill('n5')], { servers: 5 })
    const [{ data, time }] = of(crashed, 'declared-dead', 'n5')
    expect(data.after).toBeGreaterThanOrEqual(3_999)
    expect(data.after).toBeLessThan(11_400)
    expect(time).toBeLessThan(20_000)
  })

  it('keeps a member that pauses for three seconds and then objects', async () => {
    const notes = await happened(group(), [at(10_000).pause('n3').lasting(3_000)], { servers: 5 })
    expect(of(notes, 'accuses', 'n3').length).toBeGreaterThan(0)
    expect(notes.filter(({ kind, node }) => kind === 'refuted' && node === 'n3').length).toBeGreaterThan(0)
    expect(of(notes, 'declared-dead', 'n3')).toEqual([])
  })
})

describe('options', () => {
  it.each([
    [FixedTimeout, { timeout: 0 }, 'timeout is 0; it must be a number of ms, above 0'],
    [FixedTimeout, { interval: Infinity }, 'interval is Infinity; it must be a number of ms, above 0'],
    [PhiAccrual, { threshold: -1 }, 'threshold is -1; it must be above 0'],
    [PhiAccrual, { samples: 1 }, 'samples is 1; it must be a whole number from 2 on'],
    [
      Swim,
      { ...swimPresets.wan, probeTimeout: 5_000 },
      'probeTimeout is 5000; it must be below probeInterval, which is 5000',
    ],
  ] as const)('%o with %j is refused', (detector, options, message) => {
    const env = { id: 'n1', peers: [] } as unknown as Env
    expect(() => new (detector as FailureDetectorClass)(env, options)).toThrow(message)
  })
})
