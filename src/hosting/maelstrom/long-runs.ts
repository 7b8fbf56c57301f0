import { writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import type { Check, MessageView } from '../../checks/check/index.js'
import { formatValue } from '../../engine/input/index.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { Body } from './messages.js'
import { SETTLE, TIMEOUT } from './parameters.js'

/** The number of messages between two lines. They take several seconds. */
const EVERY = 15_000

/** Writes a line at once. The stream of a thread may show it only after the run. */
function printLine(text: string): void {
  outsideHandlers(() => {
    try {
      // A terminal may show a progress line.
      writeSync(2, `${isatty(2) ? '\r\x1b[K' : ''}seedbed: ${text}\n`)
    } catch {
      // Nobody reads the text.
    }
  })
}

/**
 * Returns a check that never fails, and reports how far a run with many messages has come.
 *
 * @param duration - the time during which clients send requests, ms
 */
export function reportsProgress(duration: number, print = printLine, every = EVERY): Check {
  const end = Math.round((duration + TIMEOUT + SETTLE) / 1000)
  return {
    name: 'progress',
    monitor(run) {
      const clients = new Set(run.nodes.filter(({ role }) => role === 'client').map(({ id }) => id))
      const types = new Map<string, number>()
      let messages = 0
      let requests = 0
      return {
        sent({ from, body: { type } }: MessageView<Body>) {
          if (clients.has(from)) requests++
          types.set(type, (types.get(type) ?? 0) + 1)
          if (++messages % every !== 0) return undefined
          print(
            `a run is at ${Math.floor(run.now() / 1000)} s of at most about ${end} s of virtual time, after ${requests.toLocaleString('en')} requests and ${messages.toLocaleString('en')} messages`,
          )
          if (messages > every) return undefined
          const [[most, times]] = [...types].sort(([, a], [, b]) => b - a)
          print(
            `${times.toLocaleString('en')} of these messages have the type ${formatValue(most)}. For a quicker verdict, lower --rate, --time-limit or --seeds`,
          )
          return undefined
        },
      }
    },
  }
}
