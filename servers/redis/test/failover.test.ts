import { Redis } from 'ioredis'
import { expect, it } from 'vitest'
import { at, run, scenario } from 'seedbed'
import { client, failover, programs } from 'seedbed/node'
import { redis } from 'seedbed/redis'

const READONLY = "READONLY You can't write against a read only replica."

it('lets the old writer of a failover answer like a Redis 7.0 that has become a replica', async () => {
  const seen: Record<string, unknown> = {}
  const outcome = (reply: Promise<unknown>) => reply.catch((error: Error) => error.message)
  const script = async (isProbe: boolean): Promise<void> => {
    if (isProbe) return
    const open = () => new Redis({ host: 'db', disableClientInfo: true })
    const [old, blocked, inTransaction] = [open(), open(), open()]
    await inTransaction.multi({ pipeline: false })
    await inTransaction.set('a', 'lost')
    seen.blocked = await outcome(blocked.blpop('jobs', 0))
    seen.exec = await outcome(inTransaction.exec())
    const [current, listener] = [open(), open()]
    await listener.subscribe('news')
    seen.current = [await current.set('a', 'new'), (await current.role())[0]]
    seen.old = [await old.get('a'), await outcome(old.set('a', 'old')), await old.publish('news', '')]
    seen.script = await outcome(old.eval("return redis.call('del', 'a')", 0))
    seen.role = [await old.role(), /role:\w+/.exec(await old.info('replication'))![0]]
  }
  const ofDb = failover('db')
  const of = scenario({
    name: 'failover',
    servers: programs({ db: redis() }),
    clients: {
      count: 1,
      process: client(script, { timeout: 5000 }),
      workload: { draw: () => [{ at: 10, input: false }], probe: () => true },
    },
    customFaults: [ofDb],
    faults: [at(1000).fault(ofDb, { node: 'db', old: 'read-only' })],
    duration: 5000,
    checks: [],
  })
  await run(of, { seed: 1, strategy: 'random' })
  expect(seen).toEqual({
    blocked: 'UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)',
    exec: `EXECABORT Transaction discarded because of: ${READONLY}`,
    current: ['OK', 'master'],
    old: ['new', READONLY, 0],
    script: expect.stringContaining(`${READONLY} script: `),
    role: [['slave', 'db', 6379, 'connected', expect.any(Number)], 'role:slave'],
  })
})
