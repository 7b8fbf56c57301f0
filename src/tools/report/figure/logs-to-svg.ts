import { InputError, invalidValue, isObject } from '../../../engine/input/index.js'
import { ANY_VALUE_OPTION, parseOptions } from '../../../engine/input/parse-options.js'
import type { Trace } from '../../../engine/trace/index.js'
import type { ViewLogEntry } from '../../../engine/trace/view.js'
import type { RunResult } from '../../../runs/run/index.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'
import { explainRun, requireTrace } from '../causes/explanation.js'
import { roundMs } from '../values.js'
import { chooseIndexes, getLogEntries, getTermColour, TERM_COLOURS, TERM_INK } from '../views/logs.js'
import type { Server } from '../views/scene.js'
import { MAX_NAME_WIDTH } from './columns.js'
import { fit, LINE_HEIGHT, measure } from './geometry.js'
import { findServerAt, listLogStates } from './logs-at.js'
import { getDefaultTitle, MOST_OPTION, TITLE_OPTION, validateNodes } from './options.js'
import { COLOUR, tag, write, writeCentred } from './svg-elements.js'
import { MARGIN, writeSvgFile } from './svg-file.js'

/** Options of `logsToSvg`. @public */
export interface LogsFigureOptions {
  /** The heading. Default: the scenario and the seed. */
  readonly title?: string | undefined
  /**
   * The moment: when a story has read a time from `sim.now`, after all events up to any other time in ms, after one event of the trace,
   * `start` or `end`. An array gives a panel for each of its moments. Default: `end`, which is the violation, or else the end of a story's script, or else the end of the run.
   */
  readonly at?:
    | number
    | { readonly id: number }
    | 'start'
    | 'end'
    | readonly (number | { readonly id: number } | 'start' | 'end')[]
    | undefined
  /** The servers to draw, from top to bottom. Default: all that have a log. */
  readonly nodes?: readonly string[] | undefined
  /** The maximum number of indexes. Of longer logs, the first conflict or else the end is drawn. Default: 16. */
  readonly most?: number | undefined
}

/** A moment, as a time and as the number of events up to it. */
interface Moment {
  readonly at: number
  readonly position: number
}

interface Panel extends ReturnType<typeof chooseIndexes> {
  readonly heading: string
  readonly servers: readonly Server[]
}

/** The size of a cell, and where the roles and the cells of a panel begin, px. */
interface Grid {
  readonly width: number
  readonly height: number
  readonly roleLeft: number
  readonly left: number
}

const { ink, soft, bad } = COLOUR
/** All lengths are in px. Panels wrap at `PAGE_WIDTH`. */
const [MIN_CELL_WIDTH, MAX_TEXT_WIDTH, PANEL_GAP, MIN_WIDTH, PAGE_WIDTH] = [36, 110, 36, 480, 1100]

/**
 * Returns the logs of a run's servers as an SVG file, as in the Raft paper: a row for each server, a column for each index, and a colour
 * for each term.
 *
 * @throws RangeError if the run has no trace
 * @throws InputError if an option is invalid, or no server has a log
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { logsToSvg } from 'seedbed/report'
 * import { raftKv } from 'seedbed/scenarios'
 * const result = await run(raftKv, { seed: 7, parameters: { seconds: 1 }, trace: true })
 * const svg = logsToSvg(result, { at: [500, 1000] })
 * svg.includes('(b) 1000 ms') // => true
 * ```
 * @public
 */
export function logsToSvg(result: RunResult, options: LogsFigureOptions = {}): string {
  assertRunResult('logsToSvg', result)
  const trace = requireTrace(result)
  const rules = { title: TITLE_OPTION, at: ANY_VALUE_OPTION, nodes: ANY_VALUE_OPTION, most: MOST_OPTION }
  const {
    title = getDefaultTitle(result),
    at = 'end',
    nodes,
    most = 16,
  } = parseOptions('logsToSvg', options, rules)
  const states = new Map(trace.nodeIds().map((id) => [id, listLogStates(trace, id)]))
  const ids = trace.nodeIds().filter((id) => trace.processes.servers.has(id) && states.get(id)!.length > 0)
  if (ids.length === 0)
    throw new InputError(
      'logsToSvg',
      'no server has a log. It needs trace: true, and an array log whose entries have a term, or a toView() with entries that have an index.',
    )
  if (nodes !== undefined) validateNodes(nodes, ids)
  const moments = (Array.isArray(at) && at.length > 0 ? at : [at]).map((one: unknown) =>
    findMoment(result, trace, one),
  )
  const panels = moments.map(({ at: ms, position }, i): Panel => {
    const servers = (nodes ?? ids).map((id) => findServerAt(trace, id, states.get(id)!, position))
    const letter = moments.length > 1 ? `(${i < 26 ? String.fromCharCode(97 + i) : i + 1}) ` : ''
    return { heading: `${letter}${roundMs(ms)} ms`, servers, ...chooseIndexes(servers, Math.ceil(most)) }
  })
  return writeSvgFile({ title, ...drawPanels(panels), caption: writeCaption(panels) })
}

function findMoment(result: RunResult, trace: Trace, value: unknown): Moment {
  const { virtualMs } = result
  const events = [...trace]
  if (value === 'end') return findEnd(result, trace)
  if (value === 'start') {
    const last = events.findLast(({ kind, payload, at }) => kind === 'start' && payload === 1 && at === 0)
    return { at: 0, position: findHandlerEnd(trace, last?.id ?? 0) }
  }
  if (typeof value === 'number' && value >= 0 && value <= virtualMs)
    return {
      at: value,
      position: trace.processes.keptTimes.get(value) ?? events.findLastIndex(({ at }) => at <= value) + 1,
    }
  const event = isObject(value) && 'id' in value && events.find(({ id }) => id === value.id)
  if (event) return { at: event.at, position: findHandlerEnd(trace, event.id) }
  const expected = `a time from 0 to ${virtualMs} ms, an event, "start", "end", or an array of these`
  throw invalidValue('logsToSvg.at', expected, value)
}

function findEnd(result: RunResult, trace: Trace): Moment {
  const { violations, virtualMs } = result
  const { storyEnd } = trace.processes
  if (violations.length === 0 && storyEnd !== undefined)
    return { at: trace.get(storyEnd - 1).at, position: storyEnd }
  // A history is checked at the end of the run, long after the response that violates it.
  const at = explainRun(result)?.past.ends.at(-1)?.event.at ?? violations.at(0)?.at ?? virtualMs
  return findMoment(result, trace, Math.min(at, virtualMs))
}

/** Returns the number of events up to the end of a handler. Its state is recorded only after its sends, writes and notes. */
function findHandlerEnd(trace: Trace, id: number): number {
  let end = id + 1
  while (
    end < trace.length &&
    ['send', 'write', 'flush', 'note', 'log', 'drop'].includes(trace.get(end).kind)
  )
    end++
  return end
}

const listEntries = (panels: readonly Panel[]): ViewLogEntry[] =>
  panels.flatMap(({ servers, indexes }) =>
    servers.flatMap(({ values }) => getLogEntries(values).filter(({ index }) => indexes.includes(index!))),
  )

/** Returns the lines of a cell: the term, and the content. An entry without a command shows only its term. */
const listLines = ({ term, text }: ViewLogEntry): string[] =>
  [
    term === undefined ? '' : String(term),
    term !== undefined && text === 'empty' ? '' : fit(text, MAX_TEXT_WIDTH),
  ].filter(Boolean)

const getName = ({ id }: Server): string => fit(id, MAX_NAME_WIDTH, true)
const getRole = ({ role = '' }: Server): string => fit(role, 1.5 * MAX_NAME_WIDTH)

/** Draws the panels from left to right, with cells of one size. */
function drawPanels(panels: readonly Panel[]): { parts: string[]; width: number; bottom: number } {
  const lines = listEntries(panels).map(listLines)
  const cell = {
    width: Math.max(MIN_CELL_WIDTH, ...lines.flat().map((text) => Math.ceil(measure(text, true)) + 14)),
    height: 10 + LINE_HEIGHT * Math.max(1, ...lines.map(({ length }) => length)),
  }
  const servers = panels.flatMap((panel) => panel.servers)
  const roleLeft = Math.max(...servers.map((one) => measure(getName(one), true))) + 10
  const heads = [
    ...panels.map(({ heading }) => measure(heading, true)),
    ...servers.map((one) => roleLeft + measure(getRole(one))),
  ]
  const grid = { ...cell, roleLeft, left: Math.ceil(Math.max(...heads)) + 14 }
  const parts: string[] = []
  const height = 34 + panels[0].servers.length * (cell.height + 8)
  let [x, y, width] = [MARGIN, 56, MIN_WIDTH]
  for (const panel of panels) {
    const drawn = drawPanel(panel, grid)
    if (x > MARGIN && x + drawn.width > PAGE_WIDTH) [x, y] = [MARGIN, y + height + 16]
    parts.push(tag('g', { class: 'panel', transform: `translate(${x} ${y})` }, drawn.parts.join('')))
    width = Math.max(width, x + drawn.width + MARGIN)
    x += drawn.width + PANEL_GAP
  }
  return { parts, width, bottom: y + height - 16 }
}

function drawPanel(
  { heading, servers, indexes, conflict }: Panel,
  cell: Grid,
): { parts: string[]; width: number } {
  const { left, roleLeft } = cell
  const xOf = (column: number): number => left + (column + 0.5) * cell.width
  const rows = servers.flatMap((server, row) => {
    const y = 16 + row * (cell.height + 8) + cell.height / 2
    const entries = getLogEntries(server.values)
    const cells = indexes.map((index, column) => {
      const entry = entries.find((one) => one.index === index)
      if (entry) return drawEntry(entry, xOf(column), y, cell)
      return index < (entries.at(0)?.index ?? 0) ? writeCentred(xOf(column), y, '…', soft) : ''
    })
    const end = entries.at(-1)?.index ?? Infinity
    const remark = end < indexes[0] ? write(left, y, `ends at ${end}`, soft) : ''
    return [
      write(0, y, getName(server), ink, true),
      write(roleLeft, y, getRole(server), soft),
      ...cells,
      remark,
    ]
  })
  const head = indexes.map((index, column) =>
    index === conflict
      ? writeCentred(xOf(column), 0, `✗ ${index}`, bad, true)
      : writeCentred(xOf(column), 0, String(index), soft),
  )
  return {
    parts: [write(0, 0, heading, ink, true), ...head, ...rows],
    width: left + indexes.length * cell.width,
  }
}

function drawEntry(entry: ViewLogEntry, x: number, y: number, cell: Grid): string {
  const { term, isFinal } = entry
  const [width, height] = [cell.width - 4, cell.height]
  const outline = { stroke: ink, 'stroke-width': isFinal ? 3 : 0.8 }
  const fill = TERM_COLOURS[getTermColour(term ?? 0)]
  const lines = listLines(entry)
  const texts = lines.map((text, i) =>
    writeCentred(
      x,
      y + (i - (lines.length - 1) / 2) * LINE_HEIGHT,
      text,
      TERM_INK,
      i === 0 && term !== undefined,
    ),
  )
  return (
    tag('rect', { x: x - width / 2, y: y - height / 2, width, height, fill, ...outline }) + texts.join('')
  )
}

function writeCaption(panels: readonly Panel[]): string {
  const entries = listEntries(panels)
  const servers = panels.flatMap((panel) => panel.servers)
  const all = servers.flatMap(({ values }) => getLogEntries(values))
  return [
    all.length === 0 ? 'All logs are empty.' : 'Each column is a log index.',
    entries.some(({ term }) => term !== undefined) && 'The bold number is the term of an entry.',
    entries.some(({ isFinal }) => isFinal) && 'Thick outline: its server knows that it is committed.',
    panels.some(({ conflict }) => conflict) && '✗: different entries were committed, or one was replaced.',
    servers.some(({ isDown }) => isDown) && 'A crashed server shows its log before the crash.',
    (entries.length < all.length ||
      servers.some(({ values }) => (getLogEntries(values).at(0)?.index ?? 1) > 1)) &&
      'Some entries are omitted.',
  ]
    .filter(Boolean)
    .join(' ')
}
