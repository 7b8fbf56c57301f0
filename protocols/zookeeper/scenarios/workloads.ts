import { kvWorkload, type Workload } from 'seedbed'
import type { LockOperation } from '../lock-client.js'

interface LockWorkloadOptions {
  /** The number of times that each client takes the lock. */
  readonly times: number
  /** The longest time for which it keeps the lock, ms. */
  readonly holds: number
}

/** Returns a workload in which each client repeatedly takes the lock, writes twice and releases the lock. */
export const lockWorkload = ({ times, holds }: LockWorkloadOptions): Workload => ({
  draw: ({ random, duration }) =>
    Array.from({ length: times }, () => random.int(0, duration))
      .sort((a, b) => a - b)
      .flatMap((at, n, all) => {
        const end = Math.min(at + random.int(0, holds), all[n + 1] ?? Infinity)
        return [
          { at, input: { f: 'acquire' } },
          { at, input: { f: 'write' } },
          { at: end, input: { f: 'write' } },
          { at: end, input: { f: 'release' } },
        ]
      }),
  probe: (): LockOperation => ({ f: 'use' }),
})

/** Returns a workload of reads and writes. No value is written twice, so every read identifies its write. */
export function registerWorkload(options: {
  readonly keys: number
  readonly operations: number
  readonly gets: number
  readonly puts: number
}): Workload {
  const { keys, operations, gets: get, puts: put } = options
  return {
    ...kvWorkload({ keys, operations, mix: { get, put, cas: 0, delete: 0 } }),
    ...(put > 0 && {
      probe: ({ client, asked = 0 }) => ({ f: 'put', key: 'k0', value: `${client}.probe.${asked}` }),
    }),
  }
}
