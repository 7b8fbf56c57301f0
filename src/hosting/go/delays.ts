import path from 'node:path'
import { GOROUTINE_DELAYS } from '../../engine/faults/kinds/settings.js'
import { rarely, setting } from '../../engine/kernel/index.js'
import type { Effects } from '../machine/effects.js'
import { parseReport } from './internals.js'
import type { Calls, Memory } from './memory.js'
import type { GoModule } from './module.js'
import { isOwn } from './panics.js'

/** The possible limits for each delay of a run, ms. */
const LIMITS = [0, 5, 20]
/** After a delay, the node has none for this multiple of its length. So delays cannot add up within a request, or overload a node. */
const REST = 2
/** The most points that are examined between two waits of the program. Each costs a traceback. */
const MAX_POINTS = 500
const UNKNOWN = -1

/**
 * Returns the calls that delay a goroutine before a lock, a channel operation or a similar point in the user's code, as a busy machine does. Otherwise
 * each request would be handled before the next one arrives. Each line is a rare path, so a shrunk plan names the lines that a failure needs.
 */
export function delayCalls(effects: Effects, module: GoModule, memory: Memory): Calls {
  const { env } = effects
  /** The names of the rare paths by code address; null outside the user's packages. */
  const paths = new Map<number, string | null>()
  const longest = (): number => setting(env, GOROUTINE_DELAYS.longest, LIMITS)
  let restsUntil = 0
  return {
    points_to_examine: () => (longest() > 0 && effects.uptime() >= restsUntil ? MAX_POINTS : 0),
    describe_point(address: number, at: number, length: number) {
      const frame = parseReport(memory.text(at, length)).frames.find((one) => isOwn(module, one))
      const place = frame && `${path.posix.basename(frame.file)}:${frame.line}`
      paths.set(address, place === undefined ? null : `${GOROUTINE_DELAYS.path} before ${place}`)
      return 0
    },
    delay_at(address: number) {
      const name = paths.get(address)
      if (name === undefined) return UNKNOWN
      if (name === null || !effects.attempt(() => rarely(env, name), false)) return 0
      const ms = env.random('goroutines').int(1, longest())
      restsUntil = effects.uptime() + (1 + REST) * ms
      effects.attempt(() => env.log(`seedbed: ${name} by ${ms} ms`), undefined)
      return ms
    },
  }
}
