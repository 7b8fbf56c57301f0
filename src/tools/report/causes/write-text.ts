import { getShownEvent } from '../../../engine/faults/fault.js'
import type { LostWrite } from '../../../engine/kernel/disk.js'
import { PREVIOUS_VALUE_KEY } from '../../../engine/kernel/shown-as.js'
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import type { Loss } from '../../../engine/trace/interruptions.js'
import { roundMs } from '../values.js'
import { truncateList } from './change-text.js'
import { isRecord } from './changes.js'
import { isStoreRecord, MEMBER_STORE } from './disk-contents.js'

type ValueFormatter = (value: unknown) => string

/** Describes a call of a persisted store, or a change of a program's files. Returns undefined for other records. */
export function describeRecord(file: string, record: unknown, show: ValueFormatter): string | undefined {
  if (!isRecord(record)) return undefined
  const { method, given, bytes, size, to } = record
  if (typeof method === 'string' && Array.isArray(given)) return `${method}(${show(given).slice(1, -1)})`
  const fields = Object.keys(record).join()
  if (fields === 'at,bytes,ms' && typeof bytes === 'string')
    return `${file} ${/[^\s -~]/.test(bytes) ? `(${bytes.length} bytes)` : show(bytes)}`
  if (fields === 'size,ms') return `${file} (size ${show(size)})`
  const verb = file === 'files' && /^(make|link|rename|remove|change),(?:.*,)?ms$/.exec(fields)?.[1]
  if (!verb) return undefined
  return `${show(record[verb])} (${verb === 'make' ? 'create' : verb}${to ? ` to ${show(to)}` : ''})`
}

function describeLostWrite({ file, kind, record }: LostWrite, show: ValueFormatter): string {
  if (kind === 'truncate') return `${file} (truncate)`
  const isSingle =
    kind === 'replace' && Array.isArray(record) && (record.length === 1 || PREVIOUS_VALUE_KEY in record)
  const content: unknown = isSingle ? record[0] : record
  if (file === MEMBER_STORE && isStoreRecord(content))
    return `${file} ${show(content.key)} ${'value' in content ? `= ${show(content.value)}` : '(delete)'}`
  return describeRecord(file, content, show) ?? `${file} ${show(content)}`
}

/** Describes how many unflushed bytes of each file have survived. */
function describeKeptBytes(writes: readonly LostWrite[]): string[] {
  const files = new Set(writes.filter(({ keptBytes }) => keptBytes).map(({ file }) => file))
  return [...files].map((file) => {
    let kept = 0
    let total = 0
    for (const { record, keptBytes = 0 } of writes.filter((write) => write.file === file)) {
      kept += keptBytes
      total += (record as { readonly bytes?: string } | undefined)?.bytes?.length ?? 0
    }
    return `${kept} of ${total} unflushed bytes of ${file}`
  })
}

/** Returns the writes that are lost in a crash, in an exit, or by a fault that cuts the power after an exit. */
export function findLostWrites({ kind, at, node, payload }: TraceEvent, trace: Trace): Loss | undefined {
  const fault = Object(payload) as { readonly fault?: string; readonly node?: string }
  const isPowerCut = kind === 'fault' && getShownEvent(fault.fault) === 'crash'
  return trace.processes.interruptions.losses.get(`${kind} ${isPowerCut ? fault.node : node} ${at}`)
}

/**
 * Describes the writes lost in a crash, as a suffix such as `, and lost a pending write: …`.
 *
 * @param most - the maximum number of entries in each list
 */
export function describeLoss(loss: Loss | undefined, show: ValueFormatter, most: number): string {
  const { unflushed: all = [], pending = [] } = loss ?? {}
  const failed = all.filter(({ hasFailed }) => hasFailed)
  const others = all.filter(({ hasFailed }) => !hasFailed)
  const unflushed = others.filter(({ keptBytes, isInternal }) => keptBytes === undefined && !isInternal)
  const kept = describeKeptBytes(others)
  const list = (texts: readonly string[], one: string, many: string): string =>
    texts.length === 0
      ? ''
      : `, and lost ${texts.length === 1 ? `a ${one}` : `${texts.length} ${many}`}: ${truncateList(texts, most).join('; ')}`
  const partial = pending.flatMap(({ call }) => (typeof call === 'string' ? call : []))
  const whole = pending.flatMap(({ call, at }) =>
    typeof call === 'string' ? [] : `${describeRecord('', call, show)}, begun at ${roundMs(at)} ms`,
  )
  return (
    (partial.length === 0 ? '' : ` during ${truncateList(partial, most).join(', ')}`) +
    (kept.length === 0 ? '' : `, and kept ${truncateList(kept, most).join('; ')}`) +
    list(
      failed.map((write) => describeLostWrite(write, show) + (write.leavesZeros ? ', leaving zeros' : '')),
      'write whose flush had failed',
      'writes whose flush had failed',
    ) +
    list(
      unflushed.map((write) => describeLostWrite(write, show)),
      'write that was not flushed',
      'writes that were not flushed',
    ) +
    list(whole, 'pending write', 'pending writes')
  )
}
