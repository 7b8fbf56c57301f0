import {
  type Check,
  type CheckResult,
  type MessageView,
  type Monitor,
  ofRun,
  PASS,
  type RunView,
} from '../../checks/check/index.js'
import { formatTimeSinceFaults } from '../../checks/check/members/members.js'
import { NOTE } from './device.js'
import { Meter } from './meter.js'
import { replicasOf } from './replicas.js'

const NAME = 'traffic-ends'

/** The run without changes and faults: the time in which devices connect, and its whole length, ms. */
const IDLE = { start: 10_000, length: 130_000 }
/** A chain of reactions is a loop from this length on. A protocol may also need a few round trips for each change. */
const CHAIN = { base: 500, change: 10 }
/**
 * The messages that may arrive beyond those of idle devices, for each node: at once, for each change, and in each second. They leave room for a protocol that
 * repeats its changes while a device is offline.
 */
const FLOOD = { burst: 1500, change: 30, second: 50 }
/** The most messages that an idle node may get in a second. */
const MAX_IDLE = 200
/** Traffic has ended if it is at most `factor` times that of idle devices, plus a few messages of rare timers for each node. */
const QUIET = { factor: 2, spare: 3 }
/** The part of the time limit for which traffic must have ended. */
const WINDOW = 1 / 5

interface Options {
  readonly within: number
  /** The number of changes of all devices. */
  readonly changes: number
  /** The messages of all idle nodes in a second. Default: measured in a run without changes. */
  readonly idle: number | undefined
}

const meterOf = ofRun((run) => new Meter(run))
const idleCountOf = ofRun(() => ({ messages: 0 }))

/**
 * Checks that messages end when nothing changes. A loop or a flood fails the run at once. Slower traffic is compared with that of idle devices after the
 * faults, so heartbeats of any kind are accepted.
 */
export function trafficEnds(options: Options): Check {
  const idleRun: Check = {
    name: NAME,
    monitor(run) {
      const watch = watchLoops(run, options.changes, MAX_IDLE * run.nodes.length)
      return {
        sent: watch.sent,
        received(message) {
          const before = meterOf(run).count
          const loop = watch.received(message)
          if (run.now() >= IDLE.start) idleCountOf(run).messages += meterOf(run).count - before
          return loop
        },
      }
    },
  }
  return {
    name: NAME,
    fairPhase: options.within,
    needsClients: true,
    // A loop would keep the smoke test busy for a long time.
    watchesSmokeTest: true,
    ...(options.idle === undefined && {
      baseline: {
        faults: (faults) => faults.filter(({ fault }) => fault === 'setting'),
        check: idleRun,
        idleFor: IDLE.length,
      },
    }),
    monitor: (run, baseline) => monitorOf(run, options, options.idle ?? idleRateOf(baseline)),
  }
}

/** Returns the messages in a second of the idle run; undefined if it has ended early. */
function idleRateOf(run: RunView | undefined): number | undefined {
  if (run === undefined || run.now() < IDLE.length) return undefined
  return (1000 * idleCountOf(run).messages) / (IDLE.length - IDLE.start)
}

/** Returns the functions that report a loop. `idle` is the number of messages in a second that are no sign of one. */
function watchLoops(
  run: RunView,
  changes: number,
  idle: number,
): Record<'sent' | 'received', (message: MessageView) => string | undefined> {
  const meter = meterOf(run)
  const nodes = run.nodes.length
  const burst = nodes * (FLOOD.burst + FLOOD.change * changes)
  const rate = (nodes * FLOOD.second + QUIET.factor * idle) / 1000
  /** The last time at which the traffic was within its rate, and the counts at that time. */
  let calm = { at: 0, count: 0, reactions: 0 }
  let isReported = false
  const look = (): string | undefined => {
    const time = run.now() - calm.at
    // Messages that multiply are sent long before they arrive.
    const messages = Math.max(meter.count - calm.count, meter.reactions - calm.reactions)
    if (messages <= rate * time) calm = { at: run.now(), count: meter.count, reactions: meter.reactions }
    const isChain = meter.longest >= CHAIN.base + CHAIN.change * changes
    if (isReported || (!isChain && messages <= burst + rate * time)) return undefined
    isReported = true
    const evidence = isChain
      ? `${meter.longest} in a row were each sent in reaction to the one before`
      : `${messages} were sent within ${Math.ceil(time)} ms`
    return `messages loop: ${evidence}\n${meter.describe()}`
  }
  return {
    sent: (message) => (meter.sent(message), look()),
    received: (message) => (meter.received(message), look()),
  }
}

function monitorOf(run: RunView, { within, changes }: Options, idle: number | undefined): Monitor {
  const meter = meterOf(run)
  const replicas = replicasOf(run)
  const window = within * WINDOW
  /** The number of messages at each reading of a state. */
  const counts: { readonly at: number; readonly count: number }[] = []
  /** Returns the traffic of the last window, unless a state has changed in it. */
  const lastWindow = () => {
    const now = run.now()
    const first = counts.findLast(({ at }) => now - at > window - 0.01)
    if (first === undefined || first.at < replicas.changedAt) return undefined
    const seconds = (now - first.at) / 1000
    const messages = meter.count - first.count
    const usual = (idle ?? 0) * seconds
    const isQuiet = messages <= QUIET.factor * usual + QUIET.spare * run.nodes.length
    return { since: first.count, seconds, messages, usual, isQuiet }
  }
  return {
    ...watchLoops(run, changes, idle ?? 0),
    kinds: Object.values(NOTE),
    noted({ id }, kind, data) {
      if (kind === NOTE.state) counts.push({ at: run.now(), count: meter.count })
      return replicas.noted(id, kind, data)
    },
    waits() {
      const last = lastWindow()
      return last === undefined || (!last.isQuiet && Math.round(run.now() - run.fairPhase!.from) < within)
    },
    end(end): CheckResult {
      if (run.fairPhase === undefined) return PASS
      const undecided = (why: string): CheckResult => ({ verdict: 'undecided', reason: `${NAME}: ${why}` })
      const obstacle = replicas.findUndecidedResult(NAME, end)
      const last = lastWindow()
      if (obstacle !== undefined) return obstacle
      if (last?.isQuiet === true) return PASS
      const after = formatTimeSinceFaults(run)
      if (last === undefined)
        return {
          verdict: 'fail',
          message: `the states of the devices still changed by themselves ${after}\n${meter.describe()}`,
        }
      if (idle === undefined)
        return undecided('the run without changes has ended early, so the traffic of idle devices is unknown')
      const { messages, seconds, usual, since } = last
      const message = `messages went on ${after}: ${messages} arrived in ${Math.round(seconds)} s in which no state changed, and idle devices need ${Math.round(usual)}`
      return { verdict: 'fail', message: `${message}\n${meter.describe(since)}` }
    },
  }
}
