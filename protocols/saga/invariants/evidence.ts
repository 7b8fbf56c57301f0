import type { NodeView, RunView } from 'seedbed'
import { ofRun } from 'seedbed/check'
import { Projection, written } from 'seedbed/protocols/journal'
import type { Written, WrittenReader } from '../../journal/journal.js'
import type { SagaStep } from '../messages.js'
import type { SagaCourse, SagaLogEntry } from '../orchestrator.js'
import type { StepRecord, StepStatus } from '../participant.js'
import type { OutboxRecord } from '../choreography.js'
import type { SagaResource } from '../resource.js'

// These functions read the disks of all nodes, including those that are down. A node may have sent a request or an answer before
// it crashed.

/** Returns the servers. Clients have no disks. */
function serversOf(run: RunView): readonly NodeView[] {
  return run.nodes.filter(({ role }) => role === 'server')
}

/** Returns a function that checks whether the orchestrator's log contains the command for a step. */
export function commandedOnDisk(run: RunView): (step: { saga: string; step: number }) => boolean {
  const commanded = new Projection<SagaLogEntry, Map<string, boolean[]>>(
    'log',
    () => new Map(),
    (sagas, entry) => {
      if (entry.type === 'commanded') stepsIn(sagas, entry.saga)[entry.step] = true
    },
  )
  const servers = serversOf(run)
  return ({ saga, step }) => {
    for (const node of servers) if (commanded.of(node).get(saga)?.[step] === true) return true
    return false
  }
}

/**
 * Returns a function that reads the steps of a saga from the orchestrator's log. It returns an empty list for an unknown saga.
 */
export function stepsOnDisk(run: RunView): (saga: string) => readonly SagaStep[] {
  const started = new Projection<SagaLogEntry, Map<string, readonly SagaStep[]>>(
    'log',
    () => new Map(),
    (sagas, entry) => {
      if (entry.type === 'started') sagas.set(entry.saga, entry.steps)
    },
  )
  const servers = serversOf(run)
  return (saga) => {
    for (const node of servers) {
      const steps = started.of(node).get(saga)
      if (steps !== undefined) return steps
    }
    return []
  }
}

/** The last recorded status of each step, from the disks of all participants. */
export class StepsOnRecord {
  private readonly projection = new Projection<StepRecord, Map<string, StepStatus[]>>(
    'records',
    () => new Map(),
    (sagas, { saga, step, status }) => {
      stepsIn(sagas, saga)[step] = status
    },
  )
  private readonly servers: readonly NodeView[]

  constructor(run: RunView) {
    this.servers = serversOf(run)
  }

  status(saga: string, step: number): StepStatus | undefined {
    for (const node of this.servers) {
      const status = this.of(node, saga)?.[step]
      if (status !== undefined) return status
    }
    return undefined
  }

  /** Returns the number of a step that fulfils the condition. */
  find(saga: string, holds: (status: StepStatus, step: number) => boolean): number | undefined {
    for (const node of this.servers) {
      const found = this.of(node, saga)?.findIndex(
        (status, step) => status !== undefined && holds(status, step),
      )
      if (found !== undefined && found >= 0) return found
    }
    return undefined
  }

  /** Returns whether some step fulfils the condition. */
  some(saga: string, holds: (status: StepStatus, step: number) => boolean): boolean {
    return this.find(saga, holds) !== undefined
  }

  /** Returns the status of each step that this node has recorded. */
  private of(node: NodeView, saga: string): readonly (StepStatus | undefined)[] | undefined {
    return this.projection.of(node).get(saga)
  }
}

/** Returns the list for the steps of a saga. */
function stepsIn<T>(sagas: Map<string, T[]>, saga: string): T[] {
  let steps = sagas.get(saga)
  if (steps === undefined) sagas.set(saga, (steps = []))
  return steps
}

export const stepsOnRecord = ofRun((run) => new StepsOnRecord(run))

/** The part of a participant that the invariants read, with or without an orchestrator. */
interface ParticipantView {
  readonly state: unknown
  readonly records: ReadonlyMap<string, StepRecord | OutboxRecord>
  readonly resource: SagaResource
  /** The sagas that begin here and have not ended. Only without an orchestrator. */
  readonly open?: ReadonlySet<string>
}

/** The part of the orchestrator that the invariants read. */
interface OrchestratorView {
  readonly sagas: ReadonlyMap<string, SagaCourse>
}

/** Returns the participant on a node, or null if the node is down or is no participant. */
export function participantOn({ process }: NodeView): ParticipantView | null {
  return process !== null && 'records' in (process as object) ? (process as ParticipantView) : null
}

/** Returns the orchestrator on a node, or null if the node is down or is no orchestrator. */
export function orchestratorOn({ process }: NodeView): OrchestratorView | null {
  return process !== null && 'sagas' in (process as object) ? (process as OrchestratorView) : null
}

/** Returns a reader of the records that participants write. */
export function recordsOf(run: RunView): WrittenReader<StepRecord> {
  return written(run, 'records')
}

/** New records of a participant, each with the record that the same step had before. */
interface StepChanges extends Written<StepRecord> {
  readonly before: readonly (StepRecord | undefined)[]
}

const NONE: StepChanges = { entries: [], before: [], anew: false }

/** The last record of each step, by saga. */
type LastRecords = Map<string, StepRecord[]>

/** Follows the records of participants step by step. All checks of a run share one instance. */
class StepsFollowed {
  private readonly records: WrittenReader<StepRecord>
  private readonly byNode = new Map<string, LastRecords>()
  private asked: Written<StepRecord> | null = null
  private answer = NONE

  constructor(run: RunView) {
    this.records = recordsOf(run)
  }

  /** Returns the records that the node has written in its present event. */
  of(node: NodeView): StepChanges {
    const written = this.records.of(node)
    const { entries, anew } = written
    if (entries.length === 0) return NONE
    if (written === this.asked) return this.answer
    this.asked = written
    let last = this.byNode.get(node.id)
    if (last === undefined || anew) this.byNode.set(node.id, (last = new Map<string, StepRecord[]>()))
    const before: (StepRecord | undefined)[] = []
    for (const record of entries) before.push(replaceRecord(last, record))
    return (this.answer = { entries, before, anew })
  }
}

/** Stores the record as the last one of its step. Returns the record that it replaces. */
function replaceRecord(last: LastRecords, record: StepRecord): StepRecord | undefined {
  const steps = stepsIn(last, record.saga)
  const before = steps[record.step]
  steps[record.step] = record
  return before
}

export const stepChanges = ofRun((run) => new StepsFollowed(run))
