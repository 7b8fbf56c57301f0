import type { RunResult } from 'seedbed'
import { partingOfRuns, type TraceEvent } from 'seedbed/trace'
import { getMessageName } from '../../src/tools/report/messages.js'
import { formatMs } from '../../src/tools/report/picture/dom.js'
import type { Parting } from './requests.js'

/** Compares a changed run with the original, and describes the first event that differs. */
export function compareRuns(before: RunResult, after: RunResult): Parting {
  const { equal: same, one, other } = partingOfRuns(before, after)
  if (other !== undefined) return { same, at: other.at, text: describe(other, after) }
  return one === undefined ? { same } : { same, at: one.at, text: 'the changed run ends' }
}

function describe({ at, kind, node, peer, cause, payload }: TraceEvent, { trace }: RunResult): string {
  const message = (): string =>
    `${peer} → ${node}: ${getMessageName(cause === undefined ? payload : trace!.get(cause).payload)}`
  if (kind === 'deliver') return `${message()} arrives at ${formatMs(at)}`
  if (kind === 'drop') return `${message()} is lost at ${formatMs(at)}`
  return `${node === undefined ? '' : `${node}: `}${kind} at ${formatMs(at)}`
}
