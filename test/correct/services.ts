/** Correct Node services of different shapes, with the checks that `seedbed node` writes, under plain `nemesis()` and the default fault model. */
import { nemesis, recovers, scenario, seconds } from 'seedbed'
import { answersEveryRequest, programs, staysUp, visitors } from 'seedbed/node'
import { postgres } from 'seedbed/postgres'
import { redis } from 'seedbed/redis'

interface System {
  /** The programs. Visitors ask the first one that listens. */
  readonly files: readonly string[]
  readonly server?: 'postgres' | 'redis'
}

export const systems: Readonly<Record<string, System>> = {
  'file-store': { files: ['notes.mjs'] },
  'fan-out': { files: ['gateway.mjs', 'hello.mjs', 'notes.mjs'] },
  'streaming-proxy': { files: ['proxy.cjs', 'hello.mjs'] },
  'tcp-client': { files: ['asks-lines.mjs', 'lines.cjs'] },
  'redis-counter': { files: ['counts-in-redis.mjs'], server: 'redis' },
  'postgres-pool': { files: ['asks-postgres.mjs'], server: 'postgres' },
  websocket: { files: ['follows.mjs', 'pushes.mjs'] },
  'polling-worker': { files: ['hello.mjs', 'polls.mjs', 'lines.cjs'] },
  'worker-thread': { files: ['hashes.cjs'] },
  'fails-fast': { files: ['fails-fast.mjs', 'hello.mjs'] },
}

const hostOf = (file: string): string => file.replace(/\..*/, '')
const env = { REDIS_URL: 'redis://redis:6379', DATABASE_URL: 'postgres://postgres@postgres:5432/postgres' }

export default scenario({
  name: 'correct-services',
  parameters: { system: 'file-store' },
  choices: { system: Object.keys(systems) },
  build({ system }) {
    const { files, server } = systems[system]
    const own = Object.fromEntries(
      files.map((file) => [hostOf(file), `../hosting/node/programs/correct/${file}`]),
    )
    return {
      servers: programs(
        { ...own, ...(server && { [server]: { postgres, redis }[server]() }) },
        { env, mayExit: files.includes('fails-fast.mjs') },
      ),
      clients: visitors([`http://${hostOf(files[0])}:3000/`], { mustSucceed: true }),
      faults: nemesis(),
      duration: seconds(10),
      checks: [staysUp(), answersEveryRequest(), recovers({ within: seconds(60) })],
    }
  },
})
