/** Lets a run with a trace record what a reader needs besides its events. */
import { nearStack, usersLine } from '../../engine/kernel/guard/calling-line.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import { type SimNode, toMillis, type World } from '../../engine/kernel/index.js'
import type { Refusal } from '../../engine/kernel/turn.js'
import type { Recorder, TraceEvent } from '../../engine/trace/index.js'
import { isPlain, ProcessLog } from '../../engine/trace/process-log.js'
import type { ScenarioOptions } from '../scenario/index.js'
import { privateFields, variablesOf } from './private-fields.js'
import type { SimulationOptions } from './simulation-options.js'
import { hostingOf } from './hosting.js'

/** The number of sendings and writes whose lines are kept. Each costs a stack trace. */
const MOST_LINES = 2_000

/** The least number of last calls whose stacks are kept for a page. */
const MOST_CALLS = 10_000

/** The most reads of variables in closures during a run. A read costs about a hundred events. */
const MOST_READS = 2_000

const RESULTS = new Set<TraceEvent['kind']>(['note', 'log', 'complete'])

const STEPS = new Set<TraceEvent['kind']>(['start', 'deliver', 'timeout', 'wake', 'invoke', 'operate'])

/**
 * Within the window of `states`, it also records the lines of all effects and the variables of closures, which only a page shows.
 *
 * @returns the function to call after each step of a node
 */
export function inspect(
  world: World,
  recorder: Recorder,
  parts: ScenarioOptions,
  { onStep, states: window, traceAround }: SimulationOptions,
): (node: SimNode) => void {
  const trace = recorder.trace!
  const { processes } = trace
  const { turn, silence } = world
  hostingOf(parts).inspect?.(trace, parts)
  processes.decode = parts.network?.decode
  processes.grader = parts.grader ?? []
  processes.privateFieldsOf = privateFields()
  processes.liveness = new Map(parts.checks.map(({ name, fairPhase }) => [name, fairPhase]))
  // The positions of calls do not apply to an excerpt.
  const states = traceAround === undefined ? window : undefined
  const isInWindow = (): boolean =>
    states !== undefined && toMillis(world.now) >= states.from && toMillis(world.now) <= states.to
  /** A program in a file writes and sends through Node's modules, far from its own line. */
  const isIsolated = (): boolean => {
    const host = turn.node?.lastEnv?.host
    return Boolean(host) && !(host!.sharesModules && host!.sendsValues)
  }
  const isShown = (): boolean => isInWindow() && turn.node !== null && !isIsolated()
  const keep = (stack: Error | undefined, text?: string): void => {
    const { calls } = processes
    if (turn.node === null || traceAround !== undefined) return
    if (calls.push({ position: recorder.events, node: turn.node.id, text, stack }) > 2 * MOST_CALLS)
      calls.splice(0, MOST_CALLS)
  }
  const onLine = (text: string): void => {
    processes.print(turn.node?.id, recorder.events, text)
    keep(isShown() ? nearStack() : undefined, `prints ${text}`)
  }
  if (silence !== undefined) silence.onLine = onLine
  let linesLeft = MOST_LINES
  const onOutput = (text?: string): void => {
    if (isIsolated() || (linesLeft <= 0 && !isInWindow())) return
    const stack = nearStack()
    keep(stack, text)
    if (linesLeft-- <= 0) return
    const line = (): string | undefined => usersLine(stack)
    if (!processes.lines.get(turn.cause)?.push(line)) processes.lines.set(turn.cause, [line])
  }
  const onRefusal = (refusal: Refusal): void => {
    if (turn.node === null || isIsolated()) return
    onOutput(`${refusal.attempt} (refused: ${refusal.reason})`)
    processes.refused(turn.node.id, recorder.events, refusal)
  }
  const onTimer = (name: string, micros: number): void => {
    if (isShown()) keep(nearStack(1), `sets the timer ${name} to ${toMillis(micros)} ms`)
  }
  Object.assign(turn, { onOutput, onRefusal, onTimer })
  const onKept = (): void => {
    if (onStep === undefined && !isInWindow()) return
    const event = trace.get(trace.length - 1)
    // The recorder has three frames of its own.
    if (RESULTS.has(event.kind) && isShown()) keep(nearStack(3))
    if (onStep !== undefined && STEPS.has(event.kind))
      outsideHandlers(() => onStep(event, world.nodeNamed(event.node!).process))
  }
  if (onStep !== undefined || states !== undefined) recorder.onKept = onKept
  let readsLeft = MOST_READS
  return function look(node) {
    processes.look(node, recorder.events)
    const { id, role, timers, process, env } = node
    if (!isInWindow() || !isPlain(process) || !env || env.host || processes.grader.includes(id)) return
    const handler = Object.values(Object.getOwnPropertyDescriptors(process)).find(
      ({ value }) => typeof value === 'function',
    )?.value as object | undefined
    if (handler === undefined || readsLeft-- < 0) return
    const variables = variablesOf(handler, env)
    const shown = Object.entries(variables).flatMap(([name, value]) =>
      value === process ? [] : [[name, readsLeft < 0 ? '(no longer followed)' : value] as const],
    )
    processes.closures ??= new ProcessLog()
    processes.closures.look({ id, role, timers, env, process: Object.fromEntries(shown) }, recorder.events)
  }
}
