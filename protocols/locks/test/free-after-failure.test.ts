import { describe, expect, it } from 'vitest'
import { at, type Fault, run, scenario, type Violation } from 'seedbed'
import { constant } from 'seedbed/network'
import { lockCell, lockClient, SessionLock } from 'seedbed/protocols/locks'
import { freeAfterFailure } from '../service-invariants.js'
import { LockService, type LockSession } from 'seedbed/protocols/state-machines'
import { lockService } from 'seedbed/scenarios'

const times = { ttl: 300, lockDelay: 250 }
const work = { f: 'put', key: 'k', value: 1 }

/** Runs c1, c2 and c3, which request one lock in this order. c1 fails while it holds the lock. */
async function violationsOf(
  locks: typeof LockService,
  faults: readonly Fault[] = [],
): Promise<readonly Violation[]> {
  const queue = scenario({
    name: 'a-queue',
    servers: { count: 3, process: lockCell({}, { locks }) },
    clients: {
      count: 3,
      process: lockClient({ ...times, work: 200, retry: [10, 10], patience: 6_000 }, { locks: SessionLock }),
      workload: {
        draw: ({ client }) => [{ at: 1_000 + 30 * Number(client.slice(1)), input: work }],
        probe: () => work,
      },
    },
    network: { latency: constant(2) },
    faults: [at(1_150).crash('c1').until(2_900), ...faults],
    duration: 3_000,
    checks: [freeAfterFailure(times)],
    defaultChecks: false,
  })
  return (await run(queue, { seed: 1 })).violations
}

const caught = [{ check: 'free-after-failure' }]
const waiterFails = [at(1_200).crash('c2').until(2_900)]

describe('free-after-failure', () => {
  it('accepts a service that frees the lock of a failed holder', async () => {
    expect(await violationsOf(LockService)).toEqual([])
    expect(await violationsOf(LockService, waiterFails)).toEqual([])
  })

  it('accepts repeated refusals, and those of a client that waits behind others', async () => {
    expect((await run(lockService, { seed: 296 })).violations).toEqual([])
  })

  it('catches sessions that never expire', async () => {
    class Endless extends LockService {
      protected override expire(): void {}
    }
    expect(await violationsOf(Endless)).toMatchObject(caught)
  })

  it('catches a lock-delay that is far too long', async () => {
    class Delayed extends LockService {
      protected override expire(id: number, session: LockSession): void {
        super.expire(id, { ...session, lockDelay: 4 * session.lockDelay })
      }
    }
    expect(await violationsOf(Delayed)).toMatchObject(caught)
  })

  it('catches a failed client that keeps its place in the queue', async () => {
    class Blocked extends LockService {
      protected override expire(id: number, session: LockSession): void {
        if (id === 1) super.expire(id, session)
      }
    }
    expect(await violationsOf(Blocked, waiterFails)).toMatchObject(caught)
  })
})
