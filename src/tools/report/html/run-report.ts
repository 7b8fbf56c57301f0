import type { RunResult } from '../../../runs/run/index.js'
import { describePlan } from '../../../runs/search/shrink/describe-plan.js'
import { explain, type Explanation, stepsOf } from '../causes/explanation.js'
import { screenStyle } from '../picture/screen-style.js'
import { describePlace } from '../text/violation-place.js'
import { inspected } from './inspected.js'
import type { Inspected } from './inspected-data.js'
import { codeOnDisk } from './sources.js'
import { escape } from './escape.js'
import { counted, embedded, faultsTable, grouped, page, script, time, verdictBadge } from './page.js'
import { raceCard } from './race-card.js'
import { isOverdue } from './stall.js'
import { stepsCard } from './steps-card.js'
import { storyOf } from './story.js'
import type { Story } from './story-data.js'
import { explained, findOpeningStep, listAllSteps, listUncutRows } from './story-steps.js'
import { successesCard } from './successes-card.js'
import { viewsCard } from './views-card.js'

/**
 * Returns one screen with the violation, the steps, the diagram and the inspector of a run. The script of the page fills the last two.
 *
 * @param heading - the HTML with which the header begins
 */
export function runSection(result: RunResult, heading: string, options: RunReportOptions): string {
  const { command, around, studio, source = true } = options
  const story = storyOf(result, explained(result), around)
  const explanation = explain(result)
  const context = explanation ?? stepsOf(result)
  const data = inspected(context, story.moment, codeOnDisk(source))
  const total = context.run.all.filter(({ event }) => event.node !== undefined).length
  const isComplete = data.steps.length === total && context.trace.gaps.length === 0
  const all = {
    steps: explanation ? listAllSteps(result, data) : listInspectedSteps(data),
    omitted: isComplete
      ? ''
      : `Long run: only ${grouped(data.steps.length)} steps, most near ${time(story.moment)}.`,
  }
  const first = explanation && around === undefined ? findFirstStep(explanation, story) : undefined
  const uncut = explanation && listUncutRows(explanation, story.end)
  const panels = {
    Source: '<div class="source"></div>',
    Race: raceCard(result),
    Violation: successesCard(result) + viewsCard(result),
    Nodes: `<div class="logs"></div><div id="moment"${isComplete ? ' class="states-only"' : ''}></div>`,
    Plan: planPanel(result),
  }
  return `<div class="screen" data-first-step="${first ?? ''}">
<header>${heading}<p class="sub">digest <span class="digest">${escape(result.digest)}</span></p>${studio === undefined ? '' : studioLink(result, studio)}</header>
${violationCard(result)}
<div class="panes"><div>${stepsCard(story, all, uncut)}<div id="picture" class="card"></div></div>
<div><div id="step" class="card"></div>${tabsCard(panels)}</div></div></div>
${embedded('story', { ...story, numbers: undefined, ...(command !== undefined && { command }) })}
${embedded('inspected', data)}`
}

/** Returns the rows of a run without a violation, which has no explanation. */
const listInspectedSteps = ({ steps }: Inspected): Story['steps'] =>
  steps.map(({ id, at, node, title, effects }) => ({
    ...{ at, ids: [id], nodes: [node], trigger: title },
    change: effects.map(({ text }) => text).join(' · '),
  }))

/** Returns the id of the step that is selected when the page opens; undefined for the step nearest to the violation. */
function findFirstStep(explanation: Explanation, story: Story): number | undefined {
  const opening = explanation.isStuck ? findOpeningStep(explanation)?.event : undefined
  return opening?.at === story.moment ? opening.id : findAnsweringStep(explanation, story)
}

/** Returns the id of the server step whose response revealed the violation to a client; undefined if the client itself threw an error. */
function findAnsweringStep({ run, violation }: Explanation, story: Story): number | undefined {
  const { at, node } = story.violation!
  if (node === undefined || run.serverIds.has(node) || violation.stack !== undefined) return undefined
  const sender = run.all.findLast(({ event }) => event.node === node && event.at <= at)?.received?.sender
  return run.serverIds.has(sender?.event.node) ? sender!.event.id : undefined
}

/** Returns a tab for each panel that has content. */
function tabsCard(panels: Readonly<Record<string, string>>): string {
  const filled = Object.entries(panels).filter(([, content]) => content !== '')
  const buttons = filled.map(([name]) => `<button type="button">${name}</button>`)
  const contents = filled.map(
    ([name, content]) => `<div class="panel" role="group" aria-label="${name}" tabindex="0">${content}</div>`,
  )
  return `<div class="tabs card"><nav aria-label="Details">${buttons.join('')}</nav>${contents.join('')}</div>`
}

/** Returns the totals and the plan of a run, with at most 300 lines for each of faults, operations and decisions. */
function planPanel({ plan, events, virtualMs, history, reached, faults }: RunResult): string {
  const answered = history.filter(({ outcome }) => outcome === 'ok').length
  const lines = describePlan(plan, { most: 300 }).map((line) => `<li>${escape(line)}</li>`)
  return `<p class="sub">${counted(events, 'event')} in ${time(virtualMs)} · ${grouped(answered)} of ${counted(history.length, 'operation')} answered · ${counted(reached.length, 'state')} reached</p>
<ul class="plan">${lines.join('')}</ul>${Object.keys(faults).length === 0 ? '' : faultsTable(faults)}`
}

/** Returns a link that opens the run in the studio. The script of the page adds the run to the address. */
function studioLink(result: RunResult, studio: string): string {
  const { scenario, mutant, seed, parameters, plan, digest } = result
  const subject = { scenario, seed, parameters, plan, ...(mutant !== undefined && { mutant }) }
  return `<a id="studio" href="${escape(studio)}">Change this run in the studio</a>${embedded('run', { digest, subject, changes: [] })}`
}

/** Returns the violations and the reasons why checks are undecided. */
function violationCard({ violations, undecided, trace }: RunResult): string {
  const broken = violations.map((violation) => {
    const { check, message, at, node, stack, waiting } = violation
    const when =
      at === undefined
        ? 'judged at the end of the run'
        : `at ${time(at)}${describePlace(node, isOverdue(violation, trace!))}`
    const calls = [stack, waiting?.join('\n')]
      .map((text) => (text === undefined ? '' : `<pre class="sub">${escape(text)}</pre>`))
      .join('')
    return `<div><b>${escape(check)}</b> <p>${escape(message)}</p> <span class="sub">${escape(when)}</span>${calls}</div>`
  })
  const all = [
    ...broken,
    ...undecided.map((reason) => `<div><b>undecided</b> <p>${escape(reason)}</p></div>`),
  ]
  return all.length === 0
    ? ''
    : `<div class="card broken" role="group" aria-label="Violation" tabindex="0">${all.join('')}</div>`
}

/** Options of `runReport`. @public */
export interface RunReportOptions {
  /**
   * The command that writes this report. The page contains only a part of a long run. Where data is missing, the page shows this command
   * with `--around` and the time in view.
   */
  readonly command?: string
  /** The time to show, in ms. Default: the events that explain the violation, or the most eventful part. */
  readonly around?: number
  /**
   * The address of the studio, in which a reader can change this run. Give it only for scenarios of the package, because the studio knows no
   * others. Default: the report has no link to it.
   */
  readonly studio?: string
  /** Whether the page contains the files of your code that have sent, written or printed something. Default: true. */
  readonly source?: boolean | undefined
}

/**
 * Returns the report of a run with a trace, as a page in one file. It shows the messages between nodes, and the violation.
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { runReport } from 'seedbed/report'
 * import { raftKv } from 'seedbed/scenarios'
 * const html = runReport(await run(raftKv, { seed: 7, trace: true }))
 * html.startsWith('<!doctype html>') // => true
 * ```
 * @public
 */
export function runReport(result: RunResult, options: RunReportOptions = {}): string {
  const { scenario, seed, mutant, verdict } = result
  const title = `${scenario}, seed ${seed}`
  const heading = `<h1>${escape(title)}${verdictBadge(verdict)}</h1>${mutant === undefined ? '' : `<p class="sub">with the mutant <b>${escape(mutant)}</b></p>`}`
  return page(title, runSection(result, heading, options), script, screenStyle)
}
