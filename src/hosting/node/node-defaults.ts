import net from 'node:net'
import stream from 'node:stream'
import type { HostEnv, NodeDefaults } from '../../engine/kernel/host-env.js'

export type CompleteDefaults = Required<Omit<NodeDefaults, 'protectsRenames'>>

const highWaterMark = stream.getDefaultHighWaterMark(false)

/** The defaults of the Node that runs the simulation. */
const RUNNING: CompleteDefaults = {
  highWaterMark,
  http2HighWaterMark: highWaterMark,
  autoSelectFamilyAttemptTimeout: net.getDefaultAutoSelectFamilyAttemptTimeout(),
  bufferPoolSize: Buffer.poolSize,
}

const FIXED_BUFFERS: CompleteDefaults = { ...RUNNING, highWaterMark: 65_536, http2HighWaterMark: 16_384 }

/** Returns the defaults of Node for the programs of a run: those that its plan has recorded, or else those of the running Node. */
export function defaultsOf({ nodeDefaults, legacy }: HostEnv): CompleteDefaults {
  const unrecorded = legacy.has('fixed-stream-buffers') ? FIXED_BUFFERS : RUNNING
  return nodeDefaults === undefined ? unrecorded : { ...unrecorded, ...nodeDefaults }
}
