/**
 * Refuses all hosts except Node. The build makes this file the first import of the entries that need Node, because their other imports would
 * fail with errors of the host. Campaigns need Node's inspector to find shared state and saved clocks, and programs need its internals.
 */
import { hostGlobals, nonNodeRuntime } from '../../engine/kernel/guard/host.js'

const host = nonNodeRuntime ?? (hostGlobals.process?.versions?.node === undefined ? 'a browser' : undefined)

if (host !== undefined)
  throw new Error(
    `assertPasses, simTest, judgeCampaign, programs and the seedbed command do not work in ${host}: run this with Node, or use run of 'seedbed' or holds of 'seedbed/fast-check'`,
  )
