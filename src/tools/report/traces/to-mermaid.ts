import type { RunResult } from '../../../runs/run/index.js'
import type { Change } from '../causes/changes.js'
import { explainRun, type Explanation } from '../causes/explanation.js'
import { StepFormatter } from '../causes/step-text.js'
import type { Message, TraceStep } from '../causes/steps.js'
import { describeDrop } from '../text/trace-lines.js'
import { abbreviate, groupBy, toWellFormed } from '../values.js'

/** Each step may need an arrow and a note, and a diagram should fit on a page. */
const MAX_STEPS = 20
/** The maximum numbers of characters in the text of an event, and of the violation. */
const MAX_LABEL_LENGTH = 70
const MAX_VIOLATION_LENGTH = 200

/**
 * Returns the steps that explain a violation as a sequence diagram for Mermaid, which GitHub and GitLab draw in Markdown. They are the most
 * important ones of `decisiveLines`. For a run without a violation, the diagram says so.
 *
 * @throws RangeError if the run has no trace
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { toMermaid } from 'seedbed/report'
 * import { raftKv } from 'seedbed/scenarios'
 * const diagram = toMermaid(await run(raftKv, { seed: 7, trace: true }))
 * diagram.split('\n')[0] // => 'sequenceDiagram'
 * ```
 * @public
 */
export function toMermaid(result: RunResult): string {
  const explanation = explainRun(result, { most: MAX_STEPS })
  const nodes = explanation === undefined ? [] : listParticipants(explanation)
  const ids = new Map(nodes.map((node, i) => [node, `p${i + 1}`]))
  const all = nodes.length > 1 ? `p1,p${nodes.length}` : 'p1'
  const participants = nodes.map((node) => `participant ${ids.get(node)} as ${escapeMermaid(node)}`)
  const lines = [
    ...(nodes.length === 0 ? ['participant p1 as run'] : participants),
    ...(explanation === undefined ? [] : formatSteps(explanation, (node) => ids.get(node ?? '') ?? all)),
    `Note over ${all}: ${escapeMermaid(describeVerdict(result))}`,
  ]
  return `sequenceDiagram\n${lines.map((line) => `  ${line}\n`).join('')}`
}

function describeVerdict({ scenario, seed, violations: [violation] }: RunResult): string {
  if (violation === undefined) return `${scenario}, seed ${seed}: no check was violated`
  return abbreviate(`VIOLATION ${violation.check}: ${violation.message}`, MAX_VIOLATION_LENGTH)
}

/** Returns the nodes of the steps, in the order of the run: servers first, then clients. */
function listParticipants({ trace, shown }: Explanation): string[] {
  const nodes = new Set(
    shown.flatMap((step) => [
      step.event.node,
      step.event.peer,
      ...listExtraArrows(step, shown).map(([{ to }]) => to),
    ]),
  )
  return trace.nodeIds().filter((node) => nodes.has(node))
}

/** Returns the lost messages and responses of a step that no other step draws. A lost broadcast gets one arrow. */
function listExtraArrows(
  { sent }: TraceStep,
  shown: readonly (TraceStep | undefined)[],
): (readonly Message[])[] {
  const own = sent.filter(
    ({ arrival, isAnswer, receiver }) => arrival?.kind === 'drop' || (isAnswer && !shown.includes(receiver)),
  )
  return [
    ...groupBy(own, ({ name, arrival }) =>
      arrival?.kind === 'drop' ? `${name} ${describeDrop(arrival)}` : arrival,
    ).values(),
  ]
}

/** @param idOf - returns the participant of a node, or all of them for a step without a node */
function formatSteps(explanation: Explanation, idOf: (node: string | undefined) => string): string[] {
  const texts = new StepFormatter(explanation, explanation.shown)
  const label = (text: string): string => escapeMermaid(abbreviate(text, MAX_LABEL_LENGTH))
  return explanation.shown.flatMap((step) => {
    const { event, received, changes } = step
    // Notes are truncated, so put changes of string fields, such as a role, first.
    const isWord = ({ to }: Change): number => Number(typeof to === 'string')
    const own = { ...step, sent: [], changes: changes.toSorted((a, b) => isWord(b) - isWord(a)) }
    const trigger = received === undefined ? `${Math.round(event.at)} ms: ${texts.trigger(own)}` : ''
    const note = [trigger, texts.effects(own)].filter(Boolean).join(' ⇒ ')
    const arrows = listExtraArrows(step, explanation.shown).map(([message, ...others]) => {
      const { arrival, to } = message
      const text = label(texts.message(message))
      if (arrival?.kind !== 'drop') return `${idOf(event.node)}->>${idOf(to)}: ${text}`
      const also =
        others.length === 0 ? '' : `, also to ${[...new Set(others.map((one) => one.to))].join(' ')}`
      return `${idOf(event.node)}--x${idOf(to)}: ${text} (${label(describeDrop(arrival) + also)})`
    })
    return [
      ...(received ? [`${idOf(event.peer)}->>${idOf(event.node)}: ${label(texts.message(received))}`] : []),
      ...(note === '' ? [] : [`Note over ${idOf(event.node)}: ${label(note)}`]),
      ...arrows,
    ]
  })
}

/** Matches characters that are special in Mermaid, its HTML or its formulas, and the first letter of the keywords `style` and `classDef`. */
const SPECIAL_CHARACTERS = /[#;<>&%$`\\]|s(?=tyle)|c(?=lassDef)/g

/** Returns a text on one line with Mermaid's codes for special characters. */
function escapeMermaid(text: string): string {
  return toWellFormed(text)
    .replace(/[\p{Cc}\u2028\u2029]+/gu, ' ')
    .trim()
    .replace(SPECIAL_CHARACTERS, (character) => `#${character.charCodeAt(0)};`)
}
