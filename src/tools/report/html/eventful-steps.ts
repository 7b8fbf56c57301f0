import { formatCount } from '../../../engine/input/format-count.js'
import { brief, nearest } from '../values.js'
import { time } from './numbers.js'
import type { Story } from './story-data.js'

export type Steps = Pick<Story, 'steps' | 'omitted' | 'chain' | 'decisive'>

const MAX_EVENTFUL = 12

/**
 * Lists the events to show for a run without a violation: the faults, crashes and elections nearest to the selected time, and
 * the operations if there are few.
 */
export function eventfulSteps(story: Omit<Story, keyof Steps>): Steps {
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
      row(from, -1, to > from && to < end ? `${text}, until ${time(to)}` : text),
    ),
    ...marks
      .filter(({ kind, at, node }) => (kind === 'crash' && !isPlanned(at, nodes[node])) || kind === 'start')
      .map(({ at, node, text }) => row(at, node, text)),
    ...spans
      .filter(({ kind }) => kind === 'leads')
      .map(({ from, node, text }) => row(from, node, `becomes ${brief(text, 40)}`)),
    ...operations
      .filter(({ probe }) => asked <= MAX_EVENTFUL && probe !== true)
      .map(({ from, to, node, text }) =>
        row(from, node, to === undefined ? `${text}, never answered` : text),
      ),
  ]
  const steps = nearest(all, MAX_EVENTFUL, ({ at }) => Math.abs(at - moment)).toSorted((a, b) => a.at - b.at)
  const left = all.length - steps.length
  const omitted = `The picture has ${formatCount(left, 'more event')} of these kinds.`
  return { steps, ...(left > 0 && { omitted }), chain: [], decisive: [] }
}
