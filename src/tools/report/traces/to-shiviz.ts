import type { RunResult } from '../../../runs/run/index.js'
import type { TraceEvent } from '../../../engine/trace/index.js'
import { describeEvent, describeMessageEvent } from '../text/trace-lines.js'
import { abbreviate, toWellFormed } from '../values.js'
import { requireFullTrace } from '../../../engine/trace/whole-trace.js'
import { decodeTraffic } from '../trace-reader.js'
import { concealSecrets } from '../../../runs/secrets/conceal.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

/** Matches a line of the log. ShiViz requires the groups `host`, `clock` and `event`. */
const LOG_LINE_PATTERN = String.raw`(?<host>\S+) (?<clock>\{\S*\}) (?<event>.*)`

/** The kinds of events that get no log line. A lost message is reported on the line of its send event. */
const OMITTED_EVENT_KINDS = new Set<TraceEvent['kind']>(['drop', 'timeout', 'write', 'flush'])

/** The maximum number of characters in the text of an event. */
const MAX_EVENT_LENGTH = 200

/** Options of `toShiViz`. @public */
export interface ShiVizOptions {
  /** The number of events before the end of the run. Default: 2,000. ShiViz needs more than ten seconds for 5,000. */
  readonly last?: number
}

/** A line of the ShiViz log. `sends` and `receives` identify a message by the id of its send event. */
interface Line {
  readonly node: string
  readonly text: string
  readonly sends?: number
  readonly receives?: number | undefined
}

/**
 * Returns the last messages, operations, notes, log lines, crashes and restarts of a run as a log with vector clocks, which ShiViz draws as a
 * graph of causes. The first line is the expression with which ShiViz reads the log, and the second line is empty, as ShiViz expects of a
 * file. The clocks count the events of the log.
 *
 * @throws RangeError if the run has no complete trace
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { toShiViz } from 'seedbed/report'
 * import { shop } from 'seedbed/scenarios'
 * const log = toShiViz(await run(shop, { seed: 7, trace: true }))
 * log.split('\n')[2] // => 'n1 {"n1":1} started'
 * ```
 * @public
 */
export function toShiViz(result: RunResult, { last = 2_000 }: ShiVizOptions = {}): string {
  assertRunResult('toShiViz', result)
  const clocks = new VectorClocks()
  const lines = collectLogLines(result).slice(-last)
  const log = lines.map((line) => `${toHostName(line.node)} ${clocks.next(line)} ${toSingleLine(line.text)}`)
  return concealSecrets([LOG_LINE_PATTERN, '', ...log, ''].join('\n'))
}

function collectLogLines(result: RunResult): Line[] {
  const trace = requireFullTrace(result)
  const wire = decodeTraffic(trace)
  const sent = new Map<number, string>()
  for (const event of trace) {
    const { kind, node, cause, payload } = event
    if ((kind !== 'deliver' && kind !== 'drop') || cause === undefined) continue
    const text = describeMessageEvent(event, trace, wire)
    const lost = kind === 'drop' ? `, lost: ${String(payload)}` : ''
    if (text !== undefined) sent.set(cause, `→ ${node}  ${text}${lost}`)
  }
  const lines: Line[] = []
  for (const event of trace) {
    const { id, kind, node, cause } = event
    if (node === undefined) continue
    if (kind === 'send') {
      const text = sent.get(id)
      if (text !== undefined) lines.push({ node, text, sends: id })
    } else if (!OMITTED_EVENT_KINDS.has(kind)) {
      const text = describeEvent(event, trace, wire)
      if (text !== undefined) lines.push({ node, text, receives: kind === 'deliver' ? cause : undefined })
    }
  }
  // Violations come last, because they end the run.
  for (const { check, node = lines.at(-1)?.node, ...violation } of result.violations)
    if (node !== undefined) lines.push({ node, text: `VIOLATION ${check}: ${violation.message}` })
  return lines
}

type VectorClock = ReadonlyMap<string, number>

/** The vector clocks of all hosts. */
class VectorClocks {
  private readonly latest = new Map<string, VectorClock>()
  /** The clocks that messages carry. */
  private readonly carried = new Map<number, VectorClock>()

  /** Returns the clock of the next event, as JSON. */
  next({ node, sends, receives = -1 }: Line): string {
    const host = toHostName(node)
    const clock = new Map(this.latest.get(host))
    for (const [other, time] of this.carried.get(receives) ?? [])
      clock.set(other, Math.max(time, clock.get(other) ?? 0))
    clock.set(host, (clock.get(host) ?? 0) + 1)
    this.latest.set(host, clock)
    if (sends !== undefined) this.carried.set(sends, clock)
    return JSON.stringify(Object.fromEntries(clock))
  }
}

/** Percent-encodes a node name for ShiViz, which cannot handle spaces, quotes, or property names of `Object.prototype`. */
function toHostName(node: string): string {
  const name = encodeURIComponent(toWellFormed(node))
  return name in {} ? `%${name.charCodeAt(0).toString(16)}${name.slice(1)}` : name
}

const toSingleLine = (text: string): string =>
  abbreviate(text.replace(/[\p{Cc}\u2028\u2029]/gu, ' '), MAX_EVENT_LENGTH)
