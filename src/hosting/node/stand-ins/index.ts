import { registerHttp2 } from '../../../engine/trace/message-format.js'
import { registerWaitFinder } from '../../runs/wait-finder.js'
import { WaitFinder } from '../waits/wait-finder.js'
import { http2 } from '../../http2/format.js'
import Module from 'node:module'
import v8 from 'node:v8'
import { InputError } from '../../../engine/input/index.js'
import { mainRealm } from '../../../engine/kernel/guard/host.js'
import { simulateClocks } from '../../../engine/kernel/guard/simulated-clocks.js'
import { routeChannels } from './channels.js'
import { routeClocks } from './clocks.js'
import { routeDatagrams } from './datagrams.js'
import { routeContexts } from './async-context.js'
import { routeGlobals, routeObjectUrls } from './globals.js'
import { routeFiles, routeFolder } from './files.js'
import { routeKeys } from './keys.js'
import { routeLanguage } from './language.js'
import { routeListeners } from './listeners.js'
import { routeMachine } from './machine.js'
import { routeMeasurements } from './measurements.js'
import { routeNames } from './names.js'
import { routeNetwork } from './network.js'
import { routeErrorNames } from './platform.js'
import { routePorts } from './ports.js'
import { routeRandomness } from './randomness.js'
import { routeRefusals } from './refusals.js'
import { routeSignatures } from './signatures.js'
import { routeSandbox, routeSavedProcess } from './test-realm.js'
import { routeThreads } from './threads.js'
import { routeTimers } from './timers.js'
import { routeUtil } from './util.js'
import { routeWebCryptography } from './web-crypto.js'

const installed = Symbol.for('seedbed.stand-ins')

/** Whether this copy of the package has replaced Node's functions. */
let hasReplaced = false

/**
 * Checks that programs of this copy of the package would be simulated. The replacements of another copy do not know them, so they would use the real network.
 *
 * @throws InputError if another copy was loaded first
 */
export function refuseSecondCopy(field: string): void {
  if (!hasReplaced)
    throw new InputError(
      field,
      'two copies of seedbed are loaded, and programs need a single one; run the command of the project with npx seedbed, and check npm ls seedbed',
    )
}

/**
 * Replaces Node's functions for time, randomness, files and the network. Simulated programs get the simulated ones, all other code the original ones. This is
 * done once per process, even if the process loads this module several times.
 */
export function standIn(): void {
  const all = globalThis as Record<symbol, unknown>
  // A copy in a test runner's sandbox is unused: its entry loads another one outside.
  if (all[installed] === true || mainRealm !== globalThis) return
  Object.defineProperty(all, installed, { value: true })
  hasReplaced = true
  registerHttp2(http2)
  registerWaitFinder((site) => new WaitFinder(site))
  simulateClocks(routeAll)
  // `scripts/needs-node.mjs` writes the files that call it.
  Object.defineProperty(all, Symbol.for('seedbed.route-sandbox'), { value: routeSandbox })
}

function routeAll(): void {
  routeGlobals()
  routeClocks()
  routeTimers()
  routeRandomness()
  routeNetwork()
  routeDatagrams()
  routeContexts()
  routeFiles()
  routeFolder()
  routeNames()
  routeKeys()
  routeSignatures()
  routeWebCryptography()
  routeThreads()
  routeLanguage()
  routeMachine()
  routeErrorNames()
  routeMeasurements()
  routeUtil()
  routeObjectUrls()
  routePorts()
  routeChannels()
  routeListeners()
  routeRefusals()
  routeSavedProcess()
  // Also updates named imports, such as `import { randomUUID } from 'node:crypto'`.
  Module.syncBuiltinESMExports()
}

let releasesShapes = false

/**
 * Stops V8 from keeping the hidden classes that optimised code has seen. It keeps that of an object without a prototype for ever, with its
 * getters. One such getter keeps a whole ended program in memory.
 */
export function releaseShapes(): void {
  if (!releasesShapes) v8.setFlagsFromString('--retain-maps-for-n-gc=0')
  releasesShapes = true
}
