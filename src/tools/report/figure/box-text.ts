/** Words the box of a step: its trigger, what it has changed, and the new role or decision of its node. */
import { describeEffect } from '../../../engine/faults/index.js'
import type { Outcome } from '../../../checks/history/index.js'
import { getStorageLabel } from '../../../engine/kernel/storage-event.js'
import { fitEffects, Priority } from '../causes/effects.js'
import type { TraceStep } from '../causes/steps.js'
import { formatOutcome, formatRequest } from '../operations.js'
import { abbreviate } from '../values.js'
import type { Line } from './figure.js'
import { formatLabel } from './message-label.js'
import { type FaultPayload, getLife, isFirstStart, type Scene } from './scene.js'

const MAX_LINE_LENGTH = 56
const MAX_BANNER_LENGTH = 200
/** A request that is longer than this, and has no name, is left to the label of its arrow. */
const MAX_NAMELESS_LENGTH = 28
/** The faults that have a box of their own effect, such as `crashed`. */
const FAULTS_WITH_EVENTS = new Set(['crash', 'kill', 'pause', 'operate'])
/** The notes of a circuit breaker that its messages show anyway. */
const ROUTINE_NOTE = / (?:admits a call|gets a success)$/

/** What the figure shows around a step. */
export interface Surroundings {
  /** Whether an arrow ends at the step. */
  readonly hasArrival: boolean
  /** Whether an arrow begins at the step, or at a later part of its handler. */
  readonly hasDeparture: boolean
}

export class BoxWriter {
  /** Whether nodes show their roles. Otherwise their changes are all that a figure can show. */
  private readonly hasRoles: boolean

  constructor(private readonly scene: Scene) {
    this.hasRoles = [...scene.statuses.keys()].some((step) => !isFirstStart(step))
  }

  describe(step: TraceStep, around: Surroundings): Line[] {
    const { event, ends } = step
    if (event.kind === 'fault') return this.describeFault(step)
    if (isFirstStart(step) && !this.scene.violating.has(step)) return []
    const status = this.scene.statuses.get(step)
    const isOperation = event.kind === 'invoke' || ends !== undefined
    const strong = isOperation
      ? this.describeOperation(step, around)
      : [status?.isMinor ? undefined : status?.role, status?.decision]
    const detail = isOperation && !this.scene.run.devices.has(event.node) ? '' : this.describeChange(step)
    const hasContent = around.hasDeparture || detail !== '' || strong.some(Boolean)
    return [
      this.describeTrigger(step, around, hasContent),
      { text: detail },
      ...strong.map((text = '') => ({ text, isBold: true })),
    ].flatMap((line) => (line.text === '' ? [] : { ...line, text: abbreviate(line.text, MAX_LINE_LENGTH) }))
  }

  private describeFault(step: TraceStep): Line[] {
    const fault = step.event.payload as FaultPayload
    const { ended } = fault
    const waits = fault.fault === 'crash' && fault.afterEffects !== undefined
    if (FAULTS_WITH_EVENTS.has((ended ?? fault).fault) || waits) return []
    // The end of a fault has its own row, or follows the figure.
    const text = ended ? `end of: ${describeEffect(ended)}` : describeEffect(fault)
    return [{ text: abbreviate(text, MAX_BANNER_LENGTH), isBold: true }]
  }

  private describeOperation({ event, ends, results }: TraceStep, { hasDeparture }: Surroundings): string[] {
    const input = (ends?.event ?? event).payload
    const request = formatRequest(input)
    const isData = /^[{[]/.test(request) && request.length > MAX_NAMELESS_LENGTH && hasDeparture
    const completion = results.find(({ kind }) => kind === 'complete')
    const { outcome, output } = Object(completion?.payload) as { outcome: Outcome; output?: unknown }
    return [
      event.kind !== 'invoke' ? '' : isData ? 'request' : request,
      ends && completion ? formatOutcome(outcome, output, input) : '',
    ]
  }

  private describeTrigger(step: TraceStep, { hasArrival }: Surroundings, hasContent: boolean): Line {
    const { event, received } = step
    const { texts, violating } = this.scene
    if (event.kind === 'invoke') return { text: '' }
    if (
      event.kind === 'operate' ||
      (getLife(step) && !received && event.kind !== 'timeout' && event.kind !== 'wake')
    )
      return {
        text: texts.trigger(step).replace(/, and (?:lost|kept) .*/s, ', and lost writes'),
        isBold: true,
      }
    if (!hasContent && !violating.has(step)) return { text: '' }
    // A step must not seem to happen by itself.
    if (received) return { text: hasArrival ? '' : `on ${abbreviate(received.name, 28)} from ${event.peer}` }
    const isInternal =
      event.kind === 'deliver' || step.resumes || getStorageLabel(event.payload) !== undefined
    return { text: isInternal ? '' : texts.trigger(step) }
  }

  private describeChange(step: TraceStep): string {
    const { run, texts, statuses, trace } = this.scene
    const policy = step.results.flatMap((event) => run.policyNotes.textOf(event) ?? []).filter(Boolean)
    // A policy's change of state follows its event, and is already the role of some nodes.
    const events = policy.flatMap((text) => text.split(' · ').slice(0, statuses.has(step) ? 1 : 2))
    if (events.length > 0) return events.findLast((text) => !ROUTINE_NOTE.test(text)) ?? ''
    const role = statuses.get(step)?.role?.split(', ')[0]
    const changes = step.changes.filter(({ to }) => role === undefined || to !== role)
    const least = this.chooseLeastPriority(step)
    const effects = texts
      .listEffects({ ...step, changes, sent: [], results: [] })
      .filter(({ group, priority, isLog }) => (group !== undefined || isLog) && priority <= least)
    if (effects.length > 0) return fitEffects(effects, MAX_LINE_LENGTH - 6)
    const note = this.hasRoles ? undefined : step.results.findLast(({ kind }) => kind === 'note')
    const { kind, data } = Object(note?.payload) as { readonly kind: string; readonly data?: unknown }
    return note ? formatLabel(kind, data, trace.nodeIds()) : ''
  }

  /** Beside roles, a box has only the changes that explain a violation. */
  private chooseLeastPriority(step: TraceStep): number {
    const { explanation, violating, run, statuses } = this.scene
    if (violating.has(step)) return Priority.normal
    if (!run.serverIds.has(step.event.node) && !run.devices.has(step.event.node)) return -1
    if (!this.hasRoles || explanation?.followed.includes(step)) return Priority.normal
    const isExplaining =
      explanation?.shown.includes(step) && (step.event.kind === 'start' || !statuses.has(step))
    return isExplaining ? Priority.high : -1
  }
}
