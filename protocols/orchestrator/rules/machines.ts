import type { Check, MessageView, NodeId } from 'seedbed'
import { checkOfChanges } from '../invariants.js'
import { kubeletTimes, type VolumeWrite } from '../kubelet.js'
import { nodeTimes } from '../node-lifecycle.js'
import { evicted } from '../outage-invariants.js'
import { FLAKY_READY, checkOfTimes } from './troubles.js'
import { conformance } from '../../common/kinds.js'

/** Checks that a pod becomes ready only by a successful probe, and unready only after three failures in a row. @internal */
export const probesDecideReadiness: Check = conformance(
  checkOfChanges('probes-decide-readiness', (run) => {
    const readySince = new Map<string, number>()
    return ({ object }, before) => {
      if (object.kind !== 'Pod' || object.ready === (before.get('Pod', object.name)?.ready ?? false))
        return undefined
      const { uid, ready, revision } = object
      if (ready) {
        readySince.set(uid, run.now())
        return revision.startsWith('bad') ? `${uid} became ready, although all its probes fail` : undefined
      }
      const time = Math.round(run.now() - (readySince.get(uid) ?? -Infinity))
      return revision.startsWith('flaky') && time < FLAKY_READY - kubeletTimes.probe / 2
        ? `${uid} became unready after ${time} ms, before three probes in a row had failed`
        : undefined
    }
  }),
)

/** Checks that a member of a stateful set stops soon after its object has been removed by force. Its machine must be connected. @internal */
export const removedPodsStop: Check = {
  name: 'removed-pods-stop',
  kind: 'conformance',
  monitor(run) {
    const removedAt = new Map<string, number>()
    const removals = checkOfChanges(
      'removals',
      () =>
        ({ object, removed }) =>
          void (removed && removedAt.set(object.uid, run.now())),
    )
    return {
      ...removals.monitor(run),
      sent({ from, body }: MessageView<Partial<VolumeWrite> | null | undefined>) {
        const at = removedAt.get(body?.by ?? '') ?? Infinity
        return run.now() - at > 2 * kubeletTimes.write
          ? `${body?.by} on ${from} wrote to its volume, although its object was removed at ${at} ms`
          : undefined
      },
    }
  },
}

/** The time by which the controller may see a lease later than the check, ms. */
const TICKS = 2 * nodeTimes.monitor

/**
 * Checks that a machine counts as unreachable only after its grace period, and loses its pods only after their toleration. Both begin again after
 * most machines were silent. Two machines do not lose their pods at once.
 * @internal
 */
export const machinesGetTheirTime: Check = conformance(
  checkOfTimes('machines-get-their-time', (objects, troubles, run) => {
    const { grace, toleration, monitor } = nodeTimes
    /** By machine: the times of its last two renewals. */
    const renewed = new Map<NodeId, readonly [last: number, before: number]>()
    let cutOff = -Infinity
    let lastEviction = { machine: '', at: -Infinity }
    /** A renewal that has just arrived may cross the decision of the controller. */
    const silenceOf = (machine: NodeId): number => {
      const [last, before] = renewed.get(machine) ?? [0, 0]
      return run.now() - (run.now() - last < monitor ? before : last)
    }
    const isCalm = (): boolean => run.now() - troubles.lastOf() > grace + TICKS
    return {
      tick() {
        const silent = [...renewed.values()].filter(([last]) => run.now() - last > grace + TICKS).length
        if (silent > 2 && silent / renewed.size >= 0.55 && isCalm()) cutOff = run.now()
        return undefined
      },
      before({ object }) {
        const { name } = object
        const now = run.now()
        if (object.kind === 'Lease') renewed.set(name, [now, renewed.get(name)?.[0] ?? 0])
        if (object.kind === 'Node' && !object.ready && objects.get('Node', name)?.ready)
          return isCalm() && silenceOf(name) < grace
            ? `${name} counts as unreachable after ${silenceOf(name)} ms`
            : undefined
        const machine = evicted(object, objects)?.node
        if (machine === undefined) return undefined
        const eviction = `${name} was evicted from ${machine}`
        if (silenceOf(machine) < grace + toleration)
          return `${eviction} after ${silenceOf(machine)} ms of silence`
        if (now - cutOff < grace + toleration - TICKS)
          return `${eviction}, although most machines were silent until ${cutOff} ms`
        const other = lastEviction
        lastEviction = { machine, at: now }
        return other.machine !== machine && now - other.at < monitor / 2
          ? `${eviction} at the same time as the pods of ${other.machine}`
          : undefined
      },
    }
  }),
)
