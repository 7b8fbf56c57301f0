import { InputError } from 'seedbed'
import type { Operator } from '../replicated-log/operator.js'
import type { MembershipChange } from './configurations.js'
import type { MultiPaxosOptions } from './options.js'

/** Returns how `withOperator` works with servers that have these options. */
export const createOperator = ({ quorums }: MultiPaxosOptions): Operator => ({
  // A change may replace all acceptors at once, because each slot has its own.
  drawCommand(random, servers): MembershipChange {
    const shuffled = random.shuffle(servers)
    const add = shuffled.slice(0, random.int(0, Math.min(3, servers.length)))
    return { f: 'changeMembership', add, remove: shuffled.slice(add.length, random.int(1, servers.length)) }
  },
  prepare(parts) {
    if (quorums !== undefined)
      throw new InputError(
        'withOperator',
        'cannot change the members of multiPaxos() with the option quorums',
      )
    // After a change, any one server may be the only acceptor.
    const { servers } = parts
    return { ...parts, servers: { ...servers, quorum: servers.quorum ?? servers.count } }
  },
})
