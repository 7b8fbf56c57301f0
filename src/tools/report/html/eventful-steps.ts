import { formatCount } from '../../../engine/input/format-count.js'
import { abbreviate, selectNearest } from '../values.js'
import { formatMs } from './numbers.js'
import type { DiagramData } from './story-data.js'

export type DiagramSteps = Pick<DiagramData, 'steps' | 'omitted' | 'chain' | 'decisive'>

const MAX_NOTABLE_EVENTS = 12

/** The label of a leader's span is a role, such as `leader, term 1`, or already has a verb: `leads term 1`. */
const describeElection = (label: string): string => `becomes ${label.replace(/^leads /, 'leader, ')}`

/**
 * Lists the events to show for a run without a violation: the faults, crashes and elections nearest to the selected time, and
 * the operations if there are few.
 */
export function listNotableEvents(story: Omit<DiagramData, keyof DiagramSteps>): DiagramSteps {
  const { nodes, faults, marks, spans, operations, end, asked, moment } = story
  const isPlanned = (at: number, node: string): boolean =>
    faults.some((fault) => fault.from === at && fault.nodes.includes(node) && /^crash/.test(fault.text))
  const row = (at: number, lane: number, trigger: string) => ({
    at,
    nodes: lane < 0 ? [] : [nodes[lane]],
    trigger,
  })
  const all = [
    ...faults.map(({ from, to, text }) =>
      row(from, -1, to > from && to < end ? `${text}, until ${formatMs(to)}` : text),
    ),
    ...marks
      .filter(({ kind, at, node }) => (kind === 'crash' && !isPlanned(at, nodes[node])) || kind === 'start')
      .map(({ at, node, text }) => row(at, node, text)),
    ...spans
      .filter(({ kind }) => kind === 'leads')
      .map(({ from, node, text }) => row(from, node, describeElection(abbreviate(text, 40)))),
    ...operations
      .filter(({ probe }) => asked <= MAX_NOTABLE_EVENTS && probe !== true)
      .map(({ from, to, node, text }) =>
        row(from, node, to === undefined ? `${text}, never answered` : text),
      ),
  ]
  const steps = selectNearest(all, MAX_NOTABLE_EVENTS, ({ at }) => Math.abs(at - moment)).toSorted(
    (a, b) => a.at - b.at,
  )
  const left = all.length - steps.length
  const omitted = `The timeline has ${formatCount(left, 'more event')} of these kinds.`
  return { steps, ...(left > 0 && { omitted }), chain: [], decisive: [] }
}
