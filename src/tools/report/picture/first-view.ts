import type { DiagramData } from '../html/story-data.js'
import type { TimeScale } from './time-scale.js'

/** The minimum time to show after the selected time, if the violation occurs later. */
const MIN_TRAILING_MS = 50

/**
 * Returns the period that is shown first: from the first step that explains the violation, if there are not too many messages to distinguish,
 * until soon after the violation.
 *
 * @param width - the width of the diagram, in px
 */
export function chooseInitialWindow(
  story: DiagramData,
  width: number,
  scale: TimeScale,
): readonly [from: number, to: number] {
  const { moment, focus, steps, operations, messages, violation, end } = story
  if (violation === undefined || moment > violation.at) return focus
  const named = operations.flatMap(({ bad, from }) => (bad ? [from] : []))
  const listed = steps.flatMap(({ number, ids, at }) =>
    (scale.isEven ? number : ids) === undefined ? [] : [at],
  )
  const least = Math.min(moment - 2.5, ...named.filter((at) => at <= moment && at >= focus[0]))
  const most = Math.max(120, scale.isEven ? width / 4 : width * 0.75)
  const countFrom = (from: number): number =>
    messages.filter((message) => message[3] >= from && message[0] <= moment).length
  let from = Math.max(scale.isEven ? focus[0] : 0, Math.min(least, ...listed))
  while (from < least && countFrom(from) > most) from = Math.min(least, moment - (moment - from) * 0.8)
  const position = scale.position(moment)
  const before = (position - scale.position(from)) * 1.05
  const start = scale.time(position - before)
  if (moment === violation.at) return [start, scale.time(position + before * 0.08)]
  // The violation is detected after the selected time, so show what follows too.
  return [start, Math.min(end * 1.03, Math.max(scale.time(position + before), moment + MIN_TRAILING_MS))]
}
