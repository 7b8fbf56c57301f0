/** Renders views of a system's state as HTML, for both lessons and reports. */
import {
  isLogEntryList,
  isEnumState,
  isLease,
  isQuorum,
  type ViewValue,
  formatViewValue,
} from '../../../engine/trace/view.js'
import { escape } from '../html/escape.js'
import { historyView } from './history.js'
import { entryBox, isLog, logsView } from './logs.js'
import { groupsOf, keptOnDisk, type Scene, type Server } from './scene.js'

export const VIEWS = ['state', 'logs', 'quorums', 'states', 'clocks', 'groups', 'history'] as const
export type ViewName = (typeof VIEWS)[number]

interface Drawn {
  readonly hint: string
  readonly body: string
}

/** For each specialised view, a predicate for the values that it draws. The general `state` view omits those. */
const TAKES: Partial<Record<ViewName, (value: ViewValue) => boolean>> = {
  logs: isLog,
  states: isEnumState,
  clocks: isLease,
}

const TITLES: Record<ViewName, string> = {
  state: 'State',
  logs: 'Logs',
  quorums: 'Who has answered',
  states: 'States',
  clocks: 'Clocks',
  groups: 'Partition',
  history: 'History',
}

const MAX_ENTRIES = 4
const MAX_BOXES = 4

/** Returns whether a scene has any data for the given view. */
export function hasView({ servers, cuts, history }: Scene, name: ViewName): boolean {
  if (name === 'groups') return cuts.length > 0
  if (name === 'history') return history !== undefined && history.bars.length > 0
  const isFor = name === 'quorums' ? isQuorum : (TAKES[name] ?? Boolean)
  const isOfMemory = name === 'quorums' || name === 'states'
  return servers.some(({ values, isDown }) => !(isDown && isOfMemory) && Object.values(values).some(isFor))
}

/** Renders the given views. Logs and clocks are rendered even if empty, so that the layout does not shift. */
export function drawViews(scene: Scene, names: readonly ViewName[]): string {
  const servers = scene.servers.map((server) =>
    server.isDown ? { ...server, values: keptOnDisk(server.values, server.onDisk) } : server,
  )
  const drawers: Record<ViewName, () => Drawn> = {
    state: () => stateView(servers, names),
    logs: () => logsView(servers, MAX_ENTRIES),
    quorums: () => quorumsView(servers),
    states: () => statesView(servers),
    clocks: () => clocksView(servers),
    groups: () => groupsView(scene),
    history: () => historyView(scene.history!),
  }
  return names
    .filter((name) => name === 'logs' || name === 'clocks' || hasView(scene, name))
    .map((name) => section(name, drawers[name]()))
    .join('')
}

/** Wraps a view in a titled section. The `state` view gets no title, because its table has headings. */
export const section = (name: ViewName, { hint, body }: Drawn): string =>
  `<section class="view view-${name}" aria-label="${TITLES[name]}" tabindex="0">${name === 'state' ? '' : `<header><b>${TITLES[name]}</b> ${hint}</header>`}${body}</section>`

function stateView(servers: readonly Server[], names: readonly ViewName[]): Drawn {
  const isElsewhere = (name: string): boolean =>
    servers.some(
      ({ values: { [name]: value = '' } }) => isQuorum(value) || names.some((view) => TAKES[view]?.(value)),
    ) ||
    (name === 'log' && (names.includes('logs') || servers.every(({ values }) => values.log === '–')))
  const rows = servers.map(({ id, isDown, values, onDisk = [], before }) => {
    const items = (isOnDisk: boolean): string =>
      Object.entries(values)
        .filter(([name]) => onDisk.includes(name) === isOnDisk && !isElsewhere(name))
        .map(([name, value]) => {
          const isChanged =
            before !== undefined && formatViewValue(before[name] ?? '') !== formatViewValue(value)
          return `<span class="item${isChanged ? ' changed' : ''}">${escape(name)} ${valueHtml(value)}</span>`
        })
        .join(' ')
    const memory = isDown ? '<td class="erased">✕ lost in the crash</td>' : `<td>${items(false)}</td>`
    return `<tr><th scope="row">${escape(id)}</th>${memory}<td class="disk">${items(true)}</td></tr>`
  })
  const head = '<tr><td></td><th scope="col">memory</th><th scope="col" class="disk">disk</th></tr>'
  return { hint: '', body: `<table>${head}${rows.join('')}</table>` }
}

const valueHtml = (value: ViewValue): string =>
  isLogEntryList(value)
    ? `${value.length > MAX_BOXES ? '… ' : ''}${value.slice(-MAX_BOXES).map(entryBox).join(' ')}`
    : `<b>${escape(formatViewValue(value))}</b>`

/** Renders a table with a row for each value of a running server that satisfies `is`. */
function rowsOf<T extends ViewValue>(
  servers: readonly Server[],
  is: (value: ViewValue) => value is T,
  cellsOf: (value: T) => string,
): string {
  const rows = servers.flatMap(({ id, isDown, values }) =>
    Object.entries(values).flatMap(([name, value]) =>
      is(value) && !isDown
        ? `<tr><th scope="row">${escape(id)} <span>${escape(name)}</span></th>${cellsOf(value)}</tr>`
        : [],
    ),
  )
  return `<table>${rows.join('')}</table>`
}

const chips = (all: readonly string[], filled: readonly string[]): string =>
  all
    .map((one) =>
      filled.includes(one)
        ? `<b class="chip filled">${escape(one)}</b>`
        : `<span class="chip">${escape(one)}</span>`,
    )
    .join(' ')

const quorumsView = (servers: readonly Server[]): Drawn => ({
  hint: 'Filled: counted by the server on the left.',
  body: rowsOf(servers, isQuorum, ({ has, of, needs }) => {
    const count = has.length < needs ? `<td>needs ${needs}</td>` : '<td class="enough">✓ enough</td>'
    return `<td>${chips(of, has)}</td>${count}`
  }),
})

const statesView = (servers: readonly Server[]): Drawn => ({
  hint: 'Filled: the present one.',
  body: rowsOf(servers, isEnumState, ({ state, of }) => `<td class="large">${chips(of, [state])}</td>`),
})

function clocksView(servers: readonly Server[]): Drawn {
  const leasesOf = ({ values, isDown }: Server): [string, number][] =>
    Object.entries(values).flatMap(([name, value]) =>
      isLease(value) && !isDown ? [[name, value.until]] : [],
    )
  const end = Math.max(
    1,
    ...servers.flatMap((one) => [one.clock ?? 0, ...leasesOf(one).map(([, until]) => until)]),
  )
  const percent = (ms: number): string => `${Math.max(0, (100 * ms) / end).toFixed(1)}%`
  const rows = servers.map((server) => {
    const { id, clock = 0 } = server
    const leases = leasesOf(server)
    const bars = leases.map(
      ([, until]) => `<i class="${clock < until ? 'valid' : ''}" style="width:${percent(until)}"></i>`,
    )
    const words = leases.map(
      ([name, until]) =>
        `${escape(name)}: <b>${clock < until ? `until ${Math.round(until)}` : `ended at ${Math.round(until)}`}</b>`,
    )
    return `<tr><th scope="row">${escape(id)}</th><td class="clock"><b>${Math.round(clock)}</b> ms</td><td class="lease">${words.join(', ')}<div>${bars.join('')}<u style="left:${percent(clock)}"></u></div></td></tr>`
  })
  return {
    hint: 'The mark is the time on the clock of each server.',
    body: `<table>${rows.join('')}</table>`,
  }
}

function groupsView({ servers, cuts }: Scene): Drawn {
  const ids = servers.map(({ id }) => id)
  const groups = groupsOf(ids, cuts)
  if (groups === undefined || groups.length === 1) {
    const links = cuts
      .map(([a, b]) =>
        cuts.some(([c, d]) => c === b && d === a) ? (a < b ? `${a} ↔ ${b}` : '') : `${a} → ${b}`,
      )
      .filter(Boolean)
    return { hint: 'These links lose all messages.', body: `<p>${chips([...new Set(links)], [])}</p>` }
  }
  const boxes = groups.map(
    (group) =>
      `<span class="group"><b>${escape(group.join(' '))}</b> (${group.length} of ${ids.length})</span>`,
  )
  return {
    hint: 'No message passes between these groups.',
    body: `<p>${boxes.join(' <b class="conflict">✕</b> ')}</p>`,
  }
}
