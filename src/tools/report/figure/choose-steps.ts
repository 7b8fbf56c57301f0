/** Decides which steps a figure shows: first what the run is about, and then as much of the rest as stays legible. */
import type { Explanation } from '../causes/explanation.js'
import { findSetUpSteps } from '../causes/start-up.js'
import { changesSomething } from '../causes/step-list.js'
import type { TraceStep } from '../causes/steps.js'
import { orderLanes } from './lanes.js'
import type { FigureOptions } from './options.js'
import { listRound } from './repetitions.js'
import { getLife, isFirstStart, type Scene } from './scene.js'
import { Selection } from './selection.js'

/** The default numbers of arrows: of a page, and at most of a script or a chosen period. */
const MAX_ARROWS = { page: 48, period: 120 }
/** A period with at most this many messages is drawn completely, even if its arrows cross. */
const MAX_UNFILTERED_MESSAGES = 20
/** The numbers of messages that causes are followed back: from what the run is about, and from other steps. */
const DEPTH = { notable: 12, other: 2 }
/** The calls of a story that decide on one message or timer. */
const STEERING_METHODS = new Set(['deliver', 'lose', 'expire'])

export interface Choice {
  readonly steps: ReadonlySet<TraceStep>
  readonly lanes: readonly string[]
  /** The first step of the period that did not fit. */
  readonly cut: TraceStep | undefined
}

export function chooseSteps(
  scene: Scene,
  { nodes, most }: FigureOptions,
  repetitions: ReadonlyMap<TraceStep, TraceStep[][]>,
): Choice {
  const { steps, explanation, end } = scene
  const selection = new Selection(scene)
  const arrange = (): readonly string[] => (selection.lanes = nodes ?? orderLanes(scene, selection.messages))
  const count = steps.filter(({ received }) => received && scene.labelOf(received) !== undefined).length
  const limit = most ?? MAX_ARROWS[end === 'script' || end === 'option' ? 'period' : 'page']
  if (most === Infinity || count <= Math.min(limit, MAX_UNFILTERED_MESSAGES)) {
    for (const step of steps) selection.add([step], { depth: 0 })
    return { steps: selection.steps, lanes: arrange(), cut: undefined }
  }
  const folded = new Set([...repetitions.values()].flat(2))
  const cut = explanation ? undefined : addNotableSteps(scene, selection, limit)
  if (explanation) addTable(scene, explanation, selection, limit, folded)
  arrange()
  addBroadcasts(selection, cut)
  if (!explanation) {
    const setUp = findSetUpSteps(steps, (step) => !changesSomething(step) && !step.operation)
    const others = steps.filter((step) => isBefore(step, cut) && !folded.has(step) && !setUp.has(step))
    addOtherSteps(others, selection, most ?? MAX_ARROWS.page, repetitions)
  }
  return { steps: selection.steps, lanes: selection.lanes, cut }
}

const isBefore = ({ event }: TraceStep, cut: TraceStep | undefined): boolean =>
  event.id < (cut?.event.id ?? Infinity)

/** Returns a function that recognises what a run is about: faults, operations, and changes of role or decision. Without roles, any change counts. */
function createNotableTest({ statuses, violating, run }: Scene): (step: TraceStep) => boolean {
  const hasRoles = [...statuses].some(([step]) => !isFirstStart(step))
  return (step) =>
    !isFirstStart(step) &&
    (violating.has(step) ||
      step.event.kind === 'fault' ||
      step.event.kind === 'operate' ||
      getLife(step) !== undefined ||
      statuses.get(step)?.isMinor === false ||
      (!hasRoles && run.serverIds.has(step.event.node) && step.changes.length > 0))
}

/** Adds the notable steps and those that a script has steered, in their order. Returns the first one that does not fit. */
function addNotableSteps(scene: Scene, selection: Selection, most: number): TraceStep | undefined {
  const isNotable = createNotableTest(scene)
  const steered = findSteeredSteps(scene)
  for (const step of scene.steps.filter((one) => isNotable(one) || steered.has(one))) {
    const isFull = selection.steps.size > 3 * most
    const limits = { depth: DEPTH.notable, most: selection.messages.length === 0 ? Infinity : most }
    if (isFull || !selection.add([step], limits)) return step
  }
  return undefined
}

/** Returns the steps whose messages or timers the calls of a story have delivered, lost or ended. Each is the last one before the next call. */
function findSteeredSteps({ trace, run }: Scene): Set<TraceStep> {
  const { story, $storyEnd = trace.length } = trace.processes
  const steered = new Set<TraceStep>()
  for (const [i, { method, position }] of run.isExcerpt ? [] : story.entries()) {
    const kind = method === 'expire' ? 'timeout' : method === 'lose' ? 'drop' : 'deliver'
    let id = (story[i + 1]?.position ?? $storyEnd) - 1
    while (STEERING_METHODS.has(method) && id >= position && trace.get(id).kind !== kind) id--
    if (!STEERING_METHODS.has(method) || id < position) continue
    const step = run.stepOf(kind === 'drop' ? (trace.get(id).cause ?? -1) : id)
    if (step) steered.add(step)
  }
  return steered
}

/** Adds the steps of the table. Those that are only there because they are rare come last, and only as far as there is room. */
function addTable(
  scene: Scene,
  { shown, cycle, past, pinned, keySteps, isFault }: Explanation,
  selection: Selection,
  most: number,
  folded: ReadonlySet<TraceStep>,
): void {
  const isNotable = createNotableTest(scene)
  const add = (steps: readonly TraceStep[], depth: number, limit = most): void => {
    for (const step of steps.toReversed()) {
      const responses = step.sent.flatMap(({ isAnswer, receiver }) => (isAnswer ? (receiver ?? []) : []))
      selection.add([step, ...responses], { depth, most: limit })
    }
  }
  add([...past.ends, ...shown.filter(isFault)], DEPTH.other, Infinity)
  add([...past.ends], DEPTH.notable)
  add([...keySteps, ...shown.filter((step) => past.named.has(step.ends ?? step))], DEPTH.notable)
  add(cycle?.steps ?? [], 1)
  add(shown.filter(isNotable), DEPTH.other)
  add(
    shown.filter((step) => changesSomething(step) && !folded.has(step)),
    DEPTH.other,
  )
  add([...pinned], 1)
  add(
    shown.filter((step) => step.received && !folded.has(step)),
    1,
  )
}

/** Adds the other receivers of each broadcast, unless their arrows cross many others. The figure then shows only that these were sent. */
function addBroadcasts(selection: Selection, cut: TraceStep | undefined): void {
  for (const { sender, name, isOfProgram } of [...selection.messages])
    for (const { receiver, name: other } of isOfProgram ? [] : (sender?.sent ?? []))
      if (receiver && other === name && isBefore(receiver, cut))
        selection.add([receiver], { depth: 1, crossings: 1 })
}

/** Adds the steps whose arrows cross no others. The first round of a timer comes as a whole, or not at all. */
function addOtherSteps(
  steps: readonly TraceStep[],
  selection: Selection,
  most: number,
  repetitions: ReadonlyMap<TraceStep, unknown>,
): void {
  const decided = new Set<TraceStep>()
  for (const step of steps) {
    if (selection.messages.length >= most) return
    if (decided.has(step) || selection.steps.has(step)) continue
    const group = repetitions.has(step) ? listRound(step)! : [step]
    for (const one of group) decided.add(one)
    // A step must continue what is drawn, or begin something.
    const isConnected = step.received
      ? selection.steps.has(step.received.sender!) || !step.received.sender
      : step.sent.length > 0
    if (isConnected || step.received?.isOfProgram) selection.add(group, { depth: 1, most, crossings: 0 })
  }
}
