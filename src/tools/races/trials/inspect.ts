import { current } from '../../../hosting/node/incarnation.js'
import { inspectProgram } from '../../../hosting/node/inspect.js'
import type { Inspect } from '../../requests/index.js'
import type { Service } from './service.js'

/** Returns the function that looks into the programs of a service. It waits for one that restarts. */
export const inspectorOf =
  (service: Service): Inspect =>
  async (origin, look) => {
    const [, node] = /^http:\/\/(.*):/.exec(origin)!
    if (!current()!.effects.env.statusOf(node).up) await service.ready()
    return inspectProgram(origin, look)
  }
