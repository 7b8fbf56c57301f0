/** States why a read of a built-in register or key-value store is impossible, if one fact of the history proves it. */
import type { Operation } from '../../history/operation.js'
import type { Model, RegisterView } from '../model.js'
import { formatHistoryValue, sameValue, formatKey } from '../values.js'
import { describeRepeatedAppend } from './describe-repetition.js'

/** The fields of the inputs of the built-in registers. */
interface Input {
  readonly f: string
  readonly value?: unknown
  readonly to?: unknown
}

type Access = Operation<Input, unknown>

/** Returns the name of a process as the subject of a sentence. Recorded histories number their processes. */
export const formatProcess = ({ process }: Operation): string =>
  /^\d+$/.test(String(process)) ? `process ${process}` : String(process)

const precedes = (a: Access, b: Access): boolean => a.outcome === 'ok' && a.completed! < b.invoked

/**
 * Describes an impossible read, or returns undefined if no single fact explains it. It never reports a lost write, because a finite
 * history cannot show that the value would not have appeared later.
 *
 * @param shown - the operations of the counterexample
 * @param all - the whole history. The counterexample may lack some writes of the value
 */
export function describeImpossibleRead(
  read: Access,
  shown: readonly Access[],
  all: readonly Access[],
  model: Model,
): string | undefined {
  // A user's model may give the same operation names another meaning.
  const view = model.proven === model.step ? model.register : undefined
  if (view === undefined || !isCompletedRead(read, view)) return undefined
  const key = model.partition?.(read.input)
  const history = all.filter(({ input }) => sameValue(model.partition?.(input), key))
  const fact = `${formatProcess(read)} read ${formatHistoryValue(read.output)}${key === undefined ? '' : ` from ${formatKey(key)}`}`
  const isInitial = (value: unknown): boolean => sameValue(value, view.initial(model.init()))
  const writes = history.filter(
    (one) => !hasFailed(one) && view.kind(one.input) !== 'read' && one.invoked <= read.completed!,
  )
  const repetition = describeRepeatedAppend(read.output, view.initial(model.init()), writes, formatProcess)
  if (repetition !== undefined) return `${fact}, ${repetition}`
  const listWriters = (value: unknown): Access[] =>
    history.filter((one) => !hasFailed(one) && wouldWrite(one, value, view))
  const sources = listWriters(read.output).filter(({ invoked }) => invoked <= read.completed!)
  if (sources.length === 0 && !isInitial(read.output)) {
    const attempts = all.filter((one) => wouldWrite(one, read.output, view))
    if (attempts.length === 0) return `${fact}, a value that no operation had written`
    const own = attempts.filter(({ input }) => sameValue(model.partition?.(input), key))
    const failed = own.findLast(({ invoked }) => invoked <= read.completed!)
    return (
      failed && `${fact}, but ${formatProcess(failed)}'s ${formatAccess(failed, view)} was reported as failed`
    )
  }

  const ids = new Set(shown.map(({ id }) => id))
  const newer = history.findLast(
    (one) =>
      ids.has(one.id) &&
      precedes(one, read) &&
      (isCompletedRead(one, view) ? !sameValue(one.output, read.output) : isWrite(one, view)) &&
      sources.every((source) => precedes(source, one)),
  )
  if (newer === undefined) return undefined
  const sentence = `${fact} after ${formatProcess(newer)}'s ${formatAccess(newer, view)} had completed`
  // The read was stale if it returned an earlier value, and a later read proves that the system still had the newer one.
  const { value } = newer.input
  const isStale =
    view.kind(newer.input) === 'write' &&
    (isInitial(read.output) || sources.some(({ input }) => input.f !== 'append')) &&
    !isInitial(value) &&
    listWriters(value).length === 1 &&
    history.some((one) => precedes(read, one) && isCompletedRead(one, view) && sameValue(one.output, value))
  return isStale ? `${sentence} (a stale read)` : sentence
}

const isCompletedRead = ({ input, outcome, output }: Access, view: RegisterView): boolean =>
  view.kind(input) === 'read' && outcome === 'ok' && output !== undefined

/** Returns whether a completed operation has certainly written. */
const isWrite = ({ input, output }: Access, view: RegisterView): boolean =>
  input.f === 'cas' ? output === true : view.kind(input) !== 'read'

const hasFailed = ({ input, outcome, output }: Access): boolean =>
  outcome === 'fail' || (input.f === 'cas' && outcome === 'ok' && output !== undefined && !output)

/** Returns whether an operation may leave this value in the register, if it takes effect. */
function wouldWrite({ input }: Access, value: unknown, view: RegisterView): boolean {
  if (view.kind(input) === 'read') return false
  if (input.f === 'append') return typeof value === 'string' && value.endsWith(String(input.value))
  return sameValue(value, view.kind(input) === 'write' ? input.value : view.change?.(input)?.to)
}

function formatAccess({ input, output }: Access, view: RegisterView): string {
  if (input.f === 'delete') return 'delete'
  if (input.f === 'cas') return `compare-and-set to ${formatHistoryValue(input.to)}`
  if (input.f === 'append') return `append of ${formatHistoryValue(input.value)}`
  return `${view.kind(input)} of ${formatHistoryValue(view.value(input, output))}`
}

const ANOMALIES = {
  'unwritten-value': /, a value that no operation had written/,
  'failed-write': / was reported as failed/,
  'replaced-value': / after .* had completed/,
}

/** Returns the kind of impossible read that a description states, if any. */
export const findReadAnomaly = (description: string): string | undefined =>
  Object.entries(ANOMALIES).find(([, pattern]) => pattern.test(description))?.[0]
