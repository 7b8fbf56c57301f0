import { captureShortStack } from '../../../engine/kernel/guard/calling-line.js'
import { isHosted } from '../../../engine/kernel/member-state.js'
import type { FieldWrite } from '../../../engine/trace/process-log.js'
import type { RunResult } from '../../../runs/run/index.js'
import type { OnStep } from '../../../runs/run/simulation-options.js'

/** The minimum number of recent assignments to keep. The buffer is trimmed when it reaches twice this size. */
const MIN_KEPT_ASSIGNMENTS = 10_000

/**
 * Records in a trace which source lines assigned each field of a process or cluster member. This needs setters, which could
 * change the code's behaviour. They are therefore installed in a second run, which is used only if its digest is the same.
 *
 * @param repeat - runs the same plan with a trace and with this option
 */
export async function addAssignments(
  result: RunResult,
  repeat: (onStep: OnStep) => Promise<RunResult>,
): Promise<void> {
  const writes: FieldWrite[] = []
  const undo: (() => void)[] = []
  let event = 0
  let time = 0
  const watch = (process: object, field: string, first: unknown): void => {
    let value = first
    function set(next: unknown): void {
      if (
        !Object.is(value, next) &&
        writes.push({ event, field, stack: captureShortStack() }) > 2 * MIN_KEPT_ASSIGNMENTS
      )
        writes.splice(0, MIN_KEPT_ASSIGNMENTS)
      value = next
    }
    Object.defineProperty(process, field, { get: () => value, set })
    undo.push(() => {
      if (Object.getOwnPropertyDescriptor(process, field)?.set === set)
        Reflect.defineProperty(process, field, { value, writable: true })
    })
  }
  const again = await repeat(({ id, at }, process) => {
    ;[event, time] = [id, at]
    const instance = Object(process && isHosted(process) ? process.exports : process) as object
    for (const [field, { value, writable, configurable }] of Object.entries(
      Object.getOwnPropertyDescriptors(instance),
    ))
      if (writable && configurable && typeof value !== 'function') watch(instance, field, value)
  }).catch(() => undefined)
  // Remove the setters, because an instance may outlive its run.
  for (const restore of undo) restore()
  const trace = result.trace!
  // Compare the last event too: the result may come from an internal rerun under a different load, which does not call `onStep`.
  const isSame = again?.digest === result.digest && event < trace.length && trace.get(event).at === time
  if (!isSame) return
  trace.processes.assignments = writes
  // The second run also has the stacks of the last calls of a long run.
  trace.processes.calls = again.trace?.processes.calls ?? trace.processes.calls
}
