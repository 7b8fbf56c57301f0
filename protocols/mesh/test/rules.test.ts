import { describe, expect, it } from 'vitest'
import { at, type Check, type Fault, type MessageView, run, variant } from 'seedbed'
import type { HostRequest } from '../host.js'
import { meshExpiredCertificates, meshPartialConfig } from '../scenarios.js'

const HOUR = 3_600_000

describe('an outage of the authority', () => {
  /** Returns the hours, counted from the begin of an outage, in which requests fail. */
  const failures = async (hours: number): Promise<readonly number[]> => {
    const operations = Array.from({ length: 40 }, (_, id) => ({
      id,
      client: 'c1',
      at: (id + 0.5) * HOUR,
      input: null,
    }))
    const faults = [
      at(6 * HOUR)
        .crash('authority')
        .lasting(hours * HOUR),
    ]
    const { history, violations } = await run(meshExpiredCertificates, {
      seed: 1,
      plan: { operations, faults, duration: 40 * HOUR, probes: false },
    })
    expect(violations).toEqual([])
    return history.filter(({ outcome }) => outcome === 'fail').map(({ id }) => id - 6)
  }

  it('has no consequences before the first certificates expire', async () => {
    expect(await failures(17)).toEqual([])
  })

  it('ends all requests when they have expired, until it is over', async () => {
    // The certificates were signed 6 h before.
    expect(await failures(21)).toEqual([18, 19, 20])
  })
})

const release = (ms: number): Fault => ({
  at: ms,
  fault: 'operate',
  node: 'users',
  command: 'release',
  given: { version: 'v2', steps: [100] },
})

it('hosts stop the old version when a rollout has ended', async () => {
  const runs: (readonly string[])[] = []
  const observer: Check = {
    name: 'observer',
    monitor: () => ({
      sent({ to, body }: MessageView<HostRequest | undefined>) {
        if (to === 'host-1' && body?.type === 'run') runs.push(body.versions)
        return undefined
      },
    }),
  }
  const faults = [release(2_000)]
  await run(variant(meshPartialConfig, { checks: [observer] }), {
    seed: 1,
    plan: { operations: [], faults, duration: 8_000 },
  })
  expect(runs).toEqual([['v1'], ['v1', 'v2'], ['v2']])
})

it('a release that arrives during another step gets no route before its cluster', async () => {
  const faults = [
    // The hosts start the first version until about 500 ms.
    release(200),
  ]
  const operations = Array.from({ length: 20 }, (_, id) => ({
    id,
    client: 'c1',
    at: 500 + 50 * id,
    input: null,
  }))
  const { violations } = await run(meshPartialConfig, {
    seed: 1,
    plan: { operations, faults, duration: 3_000 },
  })
  expect(violations).toEqual([])
})
