import net from 'node:net'
import stream from 'node:stream'
import { type HostEnv, type NodeDefaults, STORAGE_MODEL } from '../../engine/kernel/host-env.js'

export type CompleteDefaults = Required<Omit<NodeDefaults, 'fileModel' | 'machineModel' | 'probeModel'>>

const highWaterMark = stream.getDefaultHighWaterMark(false)

/** The defaults of the Node that runs the simulation. */
const RUNNING: CompleteDefaults = {
  highWaterMark,
  http2HighWaterMark: highWaterMark,
  autoSelectFamilyAttemptTimeout: net.getDefaultAutoSelectFamilyAttemptTimeout(),
  bufferPoolSize: Buffer.poolSize,
  storageModel: STORAGE_MODEL,
}

/** The defaults for the portfolios of 1.4.0 and earlier, whose journals must still resume. */
const OF_EARLIER_PORTFOLIO: CompleteDefaults = { ...RUNNING, storageModel: 3 }

/** The defaults of the releases whose failure files record none. They had fixed sizes of stream buffers on every version of Node. */
const RELEASED: CompleteDefaults = {
  ...RUNNING,
  highWaterMark: 65_536,
  http2HighWaterMark: 16_384,
  storageModel: 1,
}

/** Returns the defaults of Node for the programs of a run: those that its plan has recorded, or else those of the running Node. */
export function defaultsOf({ nodeDefaults, disk }: HostEnv): CompleteDefaults {
  if (nodeDefaults !== undefined) return { ...RELEASED, ...nodeDefaults }
  return disk.$files?.model === 1 ? OF_EARLIER_PORTFOLIO : RUNNING
}
