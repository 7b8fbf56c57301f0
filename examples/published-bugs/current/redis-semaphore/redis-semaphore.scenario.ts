import { invariant, nemesis, scenario, seconds } from 'seedbed'
import { programs, visitors } from 'seedbed/node'
import { redis } from 'seedbed/redis'

interface Till {
  readonly exports?: { readonly holds?: boolean }
}

const oneHolder = invariant<Till>('one-holder', () => {
  const holders = new Set<string>()
  return ({ id, process }) => {
    if (process?.exports?.holds) holders.add(id)
    else holders.delete(id)
    return holders.size > 1 ? `${[...holders].join(' and ')} hold the lock at the same time` : undefined
  }
})

/** At most one till holds the lock, also while one of the three Redis servers does not answer. */
export default scenario({
  name: 'redis-semaphore',
  servers: programs({
    'till-1': './till.js',
    'till-2': './till.js',
    'redis-1': redis({ appendfsync: 'always' }),
    'redis-2': redis({ appendfsync: 'always' }),
    'redis-3': redis({ appendfsync: 'always' }),
  }),
  clients: visitors(['http://till-1:3000/', 'http://till-2:3000/']),
  faults: nemesis({ only: ['pause', 'partition'], nodes: ['redis-1'] }),
  duration: seconds(10),
  checks: [oneHolder],
})
