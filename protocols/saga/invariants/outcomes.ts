import { type Check, type NodeId, type NodeView, recordInvariant } from 'seedbed'
import type { SagaOutcome } from '../messages.js'
import { stepKey, type StepRecord } from '../participant.js'
import { orchestratorOn, participantOn, recordsOf, stepsOnRecord, type StepsOnRecord } from './evidence.js'
import { TimedCalls } from '../../common/timed-calls.js'
import { JournalReader } from 'seedbed/protocols/journal'
import { eachEnds } from '../../common/settling.js'
import type { SagaLogEntry } from '../orchestrator.js'
import { conformance, guarantee } from '../../common/kinds.js'

/**
 * Checks that the answers to clients are true and stay true. If a saga is reported as completed, all of its steps are done and
 * none is undone. If it is reported as compensated, no step is done afterwards.
 * @internal
 */
export const sagaAnswersHold: Check = {
  name: 'answers-hold',
  kind: 'guarantee',
  monitor: (run) => {
    const steps = stepsOnRecord(run)
    const answers = new Map<string, SagaOutcome>()
    const records = recordsOf(run)
    const against = (record: StepRecord): string | undefined => {
      const outcome = answers.get(record.saga)
      const wrong = outcome === 'completed' ? 'compensated' : 'done'
      if (outcome === undefined || record.status !== wrong) return
      return `a client received "${outcome}" for ${record.saga}, but now its step ${record.step} is ${wrong}`
    }
    return {
      kinds: ['answered'],
      noted(_node, _kind, data: { saga: string; outcome: SagaOutcome }) {
        answers.set(data.saga, data.outcome)
        return contradictsSteps(data, steps)
          ? `a client received "${data.outcome}" for ${data.saga}, which is not true`
          : undefined
      },
      wrote(node) {
        const { entries: fresh } = records.of(node)
        for (let n = 0; n < fresh.length; n++) {
          const wrong = against(fresh[n])
          if (wrong !== undefined && isLast(fresh, n)) return wrong
        }
        return undefined
      },
    }
  },
}

/**
 * Returns whether the answer contradicts the recorded steps. `all-forward-or-compensated` checks that nothing of a compensated
 * saga is left.
 */
function contradictsSteps(
  { saga, outcome }: { saga: string; outcome: SagaOutcome },
  steps: StepsOnRecord,
): boolean {
  if (outcome !== 'completed') return outcome !== 'compensated'
  return !steps.some(saga, () => true) || steps.some(saga, (status) => status !== 'done')
}

/**
 * Returns whether this is the last record of its step. Earlier ones do not count, because a journal is read again from its
 * beginning after a restart.
 */
function isLast(records: readonly StepRecord[], n: number): boolean {
  const { saga, step } = records[n]
  return !records.slice(n + 1).some((later) => later.saga === saga && later.step === step)
}

interface Tally {
  readonly done: number[]
  steps: number
}

/** Returns the finished steps of each saga, and the number of its steps if a running node knows it. */
function tally(nodes: readonly NodeView[]): Map<string, Tally> {
  const sagas = new Map<string, Tally>()
  for (const node of nodes) {
    for (const record of participantOn(node)?.records.values() ?? []) {
      if (record.status !== 'done') continue
      let saga = sagas.get(record.saga)
      if (saga === undefined) sagas.set(record.saga, (saga = { done: [], steps: Infinity }))
      saga.done.push(record.step)
      if ('event' in record) saga.steps = record.event!.steps.length
    }
  }
  for (const node of nodes)
    for (const { id, steps } of orchestratorOn(node)?.sagas.values() ?? []) {
      const saga = sagas.get(id)
      if (saga !== undefined) saga.steps = steps.length
    }
  return sagas
}

/** Checks that after the faults every saga has been carried out completely, or nothing of it is left. @internal */
export const allForwardOrCompensated: Check = guarantee(
  eachEnds('all-forward-or-compensated', { within: 5_000 }, function* (nodes) {
    for (const [saga, { done, steps }] of tally(nodes)) {
      if (done.length === steps) continue
      const of = steps === Infinity ? 'an unknown number' : steps
      yield [
        saga,
        `only step ${done.sort((a, b) => a - b).join(', ')} of ${of} steps of saga ${saga} is done`,
      ]
    }
  }),
)

/** Checks that after the faults every saga has ended. @internal */
export const everySagaEnds: Check = guarantee(
  eachEnds('every-saga-ends', { within: 5_000 }, function* (nodes) {
    for (const node of nodes) {
      for (const { id, outcome } of orchestratorOn(node)?.sagas.values() ?? [])
        if (outcome === null) yield [id, `saga ${id} has not ended`]
      for (const saga of participantOn(node)?.open ?? []) yield [saga, `saga ${saga} has not ended`]
    }
  }),
)

/**
 * Checks that no saga is aborted in the fair phase unless one of its steps was refused, or the network took longer than the orchestrator's
 * `stepTimeout`. A timeout that no step has ever met is no cause. Only sagas that start in this phase count.
 * @internal
 */
export const abortedOnlyForCause: Check = {
  name: 'aborted-only-for-cause',
  kind: 'guarantee',
  monitor(run) {
    const log = new JournalReader<SagaLogEntry>('log', () => undefined)
    const steps = stepsOnRecord(run)
    const calls = new TimedCalls(run, { type: 'act', field: 'saga', option: 'stepTimeout' })
    const started = new Set<string>()
    let listening = false
    return {
      sent: (message) => void calls.sent(message),
      received: (message) => void calls.received(message),
      changed(node) {
        if (run.fairPhase === undefined || orchestratorOn(node) === null) return undefined
        const entries = log.next(node)
        // The first read returns all earlier entries. They are skipped.
        if (listening)
          for (const { type, saga } of entries) {
            if (type === 'started') started.add(saga)
            if (type === 'aborted' && started.has(saga) && !refused(steps, saga) && !calls.isDelayed(saga))
              return `${saga} was aborted, although the faults had ended and none of its steps was refused`
          }
        listening = true
        return undefined
      },
    }
  },
}

/** Checks that a step of a choreographed saga is compensated only if another step was refused. There are no timeouts. @internal */
export const compensatedOnlyForCause: Check = guarantee(
  recordInvariant('compensated-only-for-cause', (run) => {
    const records = recordsOf(run)
    const steps = stepsOnRecord(run)
    return (node) => {
      for (const { saga, step, status } of records.of(node).entries)
        if (status === 'compensated' && !refused(steps, saga))
          return `step ${step} of ${saga} was undone, although no step was refused`
      return undefined
    }
  }),
)

/** Checks that a step is refused only if it cannot be carried out. @internal */
export const refusedOnlyForCause: Check = conformance(
  recordInvariant('refused-only-for-cause', (run) => {
    const records = recordsOf(run)
    return (node) => {
      const { entries, anew } = records.of(node)
      // Only the newest record can be compared with the current state.
      if (entries.length !== 1 || entries[0].status !== 'refused' || anew) return undefined
      const [record] = entries
      const { resource, state } = participantOn(node)!
      return resource.permits(state, record.action)
        ? `${node.id} refused step ${record.step} of ${record.saga}, although it could have carried it out`
        : undefined
    }
  }),
)

/**
 * Checks that participants with `units` units refuse a step only if too few are left. It counts them with the records on disk.
 *
 * @param last - a participant with more units, which is not checked
 */
export const lastUnitsAreSold = (units: number, last: NodeId): Check =>
  guarantee(
    recordInvariant('last-units-are-sold', (run) => {
      const records = recordsOf(run)
      return (node) => {
        const { entries, anew } = records.of(node)
        // Only the newest record can be compared with all others.
        if (entries.length !== 1 || entries[0].status !== 'refused' || anew || node.id === last)
          return undefined
        const [{ saga, step, action }] = entries
        const steps = new Map(node.readDisk<StepRecord>('records').map((record) => [stepKey(record), record]))
        let left = units
        for (const record of steps.values()) if (record.status === 'done') left -= record.action as number
        return (action as number) <= left
          ? `${node.id} refused step ${step} of ${saga}, although it wanted ${action as number} and ${left} of ${units} units were left`
          : undefined
      }
    }),
  )

function refused(steps: StepsOnRecord, saga: string): boolean {
  return steps.some(saga, (status) => status === 'refused')
}
