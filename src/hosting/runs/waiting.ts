import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import { toMillis } from '../../engine/kernel/time.js'
import type { World } from '../../engine/kernel/world.js'
import { waitFinder, type Waits } from './wait-finder.js'
import type { ScenarioOptions } from '../../runs/scenario/index.js'
import type { Connections } from './smoke/connections.js'
import { formatsOf } from './formats.js'

/** The requests for whose answers programs wait. It is empty if the run has not looked for them, and undefined if there are none. */
export type Waiting = Partial<Waits> | undefined

/** A request counts as waiting after this time without an answer, ms. Younger ones are probably on their way. */
const LONG = 1000

/**
 * Begins to watch the programs of a world that has not started. Returns the function to call at the end of the run.
 *
 * @param describes - whether to describe the requests
 */
export function watchWaiting(
  world: World,
  connections: Connections,
  parts: ScenarioOptions,
  describes: boolean,
): () => Waiting {
  const now = (): number => toMillis(world.now)
  if (!describes) return () => (connections.isUnansweredSince(now() - LONG) ? {} : undefined)
  const servers = world.nodes.filter(({ role }) => role === 'server')
  const finder = waitFinder({ servers, formats: formatsOf(parts.servers), now })
  return () => outsideHandlers(() => finder?.waits(now() - LONG))
}
