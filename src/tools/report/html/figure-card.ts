import type { RunResult } from '../../../runs/run/index.js'
import type { TraceStep } from '../causes/steps.js'
import { toSvg } from '../figure/to-svg.js'
import { selectNearest } from '../values.js'
import { escapeHtml } from './escape.js'
import type { DiagramData } from './story-data.js'

/** The figure of a report. */
export interface FigureCard {
  readonly html: string
  /** The steps that have a box or an arrow, in order. */
  readonly drawn: readonly TraceStep[]
}

/**
 * Returns the card with the figure that `toSvg` draws of a run. The script of the page makes it interactive.
 *
 * @param around - the time to show, in ms
 */
export function renderFigureCard(
  result: RunResult,
  story: DiagramData,
  steps: readonly TraceStep[],
  around: number | undefined,
): FigureCard {
  const svg = toSvg(result, around === undefined ? {} : { from: findStartNear(story.moment, steps) })
  const ids = new Set(Array.from(svg.matchAll(/ data-step="(\d+)"/g), ([, id]) => Number(id)))
  const drawn = steps.filter(({ event }) => ids.has(event.id))
  // The inspector has no step for a fault, so the script reads its time here.
  const faults = drawn.flatMap(({ event: { id, at, node } }) => (node === undefined ? [[id, at]] : []))
  const html = `<div id="figure" class="card" data-faults="${escapeHtml(JSON.stringify(faults))}">
<div class="scroller" role="group" aria-label="Figure; the up and down arrow keys select a step" tabindex="0"><div class="sheet">${svg}</div></div>
<p role="status"></p></div>`
  return { html, drawn }
}

/** Returns a time, or that of the nearest step if it is earlier. The page opens with this step. */
function findStartNear(moment: number, steps: readonly TraceStep[]): number {
  const nearest = selectNearest(steps, 1, ({ event }) => Math.abs(event.at - moment)).at(0)
  return Math.max(0, Math.min(moment, nearest?.event.at ?? moment))
}
