/** Observes in a trial run which links a protocol uses, how long its round trips take, and how long its servers wait for each other. */
import type { Check, MessageView } from '../../checks/check/index.js'
import type { Fault } from '../../engine/faults/index.js'
import type { Usage } from '../../engine/faults/usage.js'
import { labelOf } from '../../engine/kernel/label.js'
import { clientIds, type ScenarioOptions, serverIds } from '../scenario/index.js'
import { usualLatency } from './live-faults.js'
import { drawPlan, fieldsOf, planOf } from './plan.js'
import { onceForSubject } from './once-for-subject.js'
import { simulate } from './simulate.js'

/** The number of round trips that are measured. */
const SAMPLES = 200

/** The part of the run after which the servers are cut off from each other, and the most servers for which this is done. */
const [CALM, MOST_SERVERS] = [0.75, 32]

/** Runs the operations of seed 0 without checks, and without faults until the servers are cut off. */
export const usageOf = onceForSubject(async (subject): Promise<Usage> => {
  const { parts } = subject
  const [at, groups] = [CALM * parts.duration, serverIds(parts).map((id) => [id])]
  const isCut = groups.length >= 2 && groups.length <= MOST_SERVERS
  const faults: Fault[] = isCut ? [{ at, fault: 'partition', shape: 'custom', groups }] : []
  const traffic = new LinkTraffic(parts, isCut ? at : Infinity)
  const plan = planOf({ faults, operations: fieldsOf(drawPlan(parts, 0)).operations })
  const unchecked = {
    ...subject,
    parts: { ...parts, checks: [traffic.check], sometimes: [], story: undefined },
  }
  await simulate(unchecked, plan, 0, { quiet: true, outsideModel: true })
  const { patience } = traffic
  const times = traffic.roundTrips.sort((a, b) => a - b)
  return {
    pairs: [...traffic.pairs.values()],
    // The later messages in the other direction are often no answers, so the lower quartile counts.
    roundTrip: Math.max(0.01, 2 * usualLatency(parts), times[times.length >> 2] ?? 0),
    ...(patience !== undefined && { patience }),
  }
})

class LinkTraffic {
  readonly pairs = new Map<string, Usage['pairs'][number]>()
  readonly roundTrips: number[] = []
  patience: number | undefined
  /** The kinds of messages between servers in the second half of the time before the cut. */
  private readonly usual = new Set<string>()
  private readonly servers: ReadonlySet<string>
  private readonly groups = new Map<string, readonly string[]>()
  /** The time of the last message on each link that has had no message back. */
  private readonly asked = new Map<string, number>()

  readonly check: Check = {
    name: 'usage',
    monitor: (run) => ({
      sent: (message) => void this.sent(message, run.now()),
      received: ({ from, to }) => void this.received(from, to, run.now()),
    }),
  }

  /** @param cutAt - the time at which the servers are cut off, ms */
  constructor(
    parts: ScenarioOptions,
    private readonly cutAt: number,
  ) {
    const servers = serverIds(parts)
    this.servers = new Set(servers)
    const groups = parts.servers.names === undefined ? [servers] : servers.map((id) => [id])
    for (const group of [...groups, clientIds(parts)]) for (const id of group) this.groups.set(id, group)
  }

  private sent({ from, to, kind, body }: MessageView, now: number): void {
    if (from === to) return
    if (now >= this.cutAt / 2 && kind !== 'reply' && this.servers.has(from) && this.servers.has(to)) {
      if (now < this.cutAt) this.usual.add(labelOf(body))
      else if (!this.usual.has(labelOf(body))) this.patience ??= now - this.cutAt
    }
    const [a, b] = [this.groups.get(from)!, this.groups.get(to)!]
    if (!this.pairs.has(`${b[0]} ${a[0]}`)) this.pairs.set(`${a[0]} ${b[0]}`, [a, b])
    if (this.roundTrips.length < SAMPLES) this.asked.set(`${from} ${to}`, now)
  }

  private received(from: string, to: string, now: number): void {
    const since = this.asked.get(`${to} ${from}`)
    if (since === undefined) return
    this.asked.delete(`${to} ${from}`)
    this.roundTrips.push(now - since)
  }
}
