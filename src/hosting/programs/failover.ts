import { defineFault, type FaultDefinition } from '../../engine/faults/index.js'
import { InputError, invalidArgument, rejectUnknownFields, unknownWord } from '../../engine/input/index.js'
import type { HostEnv } from '../../engine/kernel/index.js'
import type { ConnectionFaults } from '../../engine/kernel/host-env.js'
import { NO_WRITER, type OldWriter } from '../machine/failovers.js'

const STATES = ['read-only', 'away'] as const

/**
 * Returns a kind of fault for `customFaults`: the host name of a `postgres`, `mysql` or `redis` node moves to a new writer with the same data. Open connections
 * and the old address lead to the old writer for good. It is read-only, or does not answer.
 *
 * @param options - `old` is the state of the old writer. Default: each fault draws one of the two
 * @throws InputError for an invalid option. A run throws it if the node has no failover
 *
 * @example
 * ```ts
 * import { at } from 'seedbed'
 * import { describeFault } from 'seedbed/faults'
 * import { failover } from 'seedbed/node'
 * describeFault(at(800).fault(failover('db'), { node: 'db', old: 'away' })) // => 'at 800 ms move the name db to a new writer; the old one stays away'
 * ```
 * @public
 */
export function failover(
  node: string,
  options: { readonly old?: 'read-only' | 'away' } = {},
): FaultDefinition<{ readonly old: readonly ('read-only' | 'away')[] }> {
  if (typeof node !== 'string' || node === '')
    throw invalidArgument('failover', 'the first argument', 'the name of a node, such as "db"', node)
  rejectUnknownFields('failover', options, { old: true })
  const { old } = options
  if (old !== undefined && !STATES.includes(old))
    throw unknownWord('failover.old', old, STATES, 'a state of the old writer')
  return defineFault({
    kind: `failover-${node.toLowerCase().replace(/[^a-z0-9]/g, '-')}`,
    nodes: [node],
    most: 2,
    fields: { old: old === undefined ? STATES : [old] },
    describe: 'move the name {node} to a new writer; the old one stays {old}',
    inject: (process: object, fault, env) => failOver(process, fault.old, env as HostEnv),
  })
}

/** Returns the number of connections that stay with the old writer. */
function failOver(process: object, is: OldWriter['is'], env: HostEnv): number {
  const { connectionFaults } = process as { readonly connectionFaults?: ConnectionFaults }
  const refusal = connectionFaults === undefined ? NO_WRITER : connectionFaults.refusesFailover(process, is)
  if (refusal !== undefined)
    throw Object.assign(new InputError('failover', `${env.id} cannot fail over: ${refusal}`), {
      isUnusable: true,
    })
  return connectionFaults!.failOver(process, is)
}
