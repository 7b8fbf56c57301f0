/** Lets a run with a trace record what a reader needs besides its events. */
import { laterLine } from '../../engine/kernel/guard/calling-line.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { World } from '../../engine/kernel/index.js'
import type { Refusal } from '../../engine/kernel/turn.js'
import type { Recorder, TraceEvent } from '../../engine/trace/index.js'
import type { ScenarioOptions } from '../scenario/index.js'
import { privateFields } from './private-fields.js'
import type { OnStep } from './simulation-options.js'
import { hostingOf } from './hosting.js'

/** The number of sendings and writes whose lines are kept. Each costs a stack trace. */
const MOST_LINES = 2_000

const STEPS = new Set<TraceEvent['kind']>(['start', 'deliver', 'timeout', 'wake', 'invoke', 'operate'])

export function inspect(world: World, recorder: Recorder, parts: ScenarioOptions, onStep?: OnStep): void {
  const trace = recorder.trace!
  const { processes } = trace
  const { turn, silence } = world
  hostingOf(parts).inspect?.(trace, parts)
  processes.decode = parts.network?.decode
  processes.grader = parts.grader ?? []
  processes.privateFieldsOf = privateFields()
  processes.liveness = parts.checks.flatMap(({ name, fairPhase }) => (fairPhase === undefined ? [] : name))
  const onLine = (text: string): void => processes.print(turn.node?.id, recorder.events, text)
  if (silence !== undefined) silence.onLine = onLine
  let linesLeft = MOST_LINES
  /** A program in a file writes and sends through Node's modules, far from its own line. */
  const isIsolated = (): boolean => {
    const host = turn.node?.lastEnv?.host
    return Boolean(host) && !(host!.sharesModules && host!.sendsValues)
  }
  const onOutput = (): void => {
    if (isIsolated() || linesLeft-- <= 0) return
    const line = laterLine()
    if (!processes.lines.get(turn.cause)?.push(line)) processes.lines.set(turn.cause, [line])
  }
  const onRefusal = (refusal: Refusal): void => {
    if (turn.node === null || isIsolated()) return
    onOutput()
    processes.refused(turn.node.id, recorder.events, refusal)
  }
  Object.assign(turn, { onOutput, onRefusal })
  if (onStep === undefined) return
  const onKept = (): void => {
    const event = trace.get(trace.length - 1)
    if (STEPS.has(event.kind)) outsideHandlers(() => onStep(event, world.nodeNamed(event.node!).process))
  }
  recorder.onKept = onKept
}
