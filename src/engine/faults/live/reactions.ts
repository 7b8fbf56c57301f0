import { drawLogUniform } from '../kinds/kind.js'
import type { FaultTrigger } from './fault-triggers.js'
import type { RunContext, FaultGenerator } from './run-context.js'
import { filterAllowedActions, ACTIONS_BY_ROLE, type FaultAction, FAULT_ACTIONS } from './strikes.js'

/** Injects a fault at the node that has just sent a message or changed its state. */
type Reaction = (moment: FaultTrigger) => void

/** The range of typical fault durations, in protocol timeouts. */
type DurationRange = readonly [least: number, most: number]

const LONG_FAULT_RANGE: DurationRange = [1.2, 3.2]

/** Draws a reaction with one or two fault actions. A run repeats them, because many bugs need the same thing to happen twice. */
function drawReaction(
  context: RunContext,
  among: readonly FaultAction[],
  isPrompt: boolean,
  lengths = LONG_FAULT_RANGE,
): Reaction {
  const { random } = context
  const lags = [
    () => 0,
    () => random.between(0, 4 * context.latency),
    () => random.between(0, context.timeout / 2),
  ]
  const ways = Array.from({ length: random.pick([1, 1, 2]) }, () => ({
    strike: random.pick(among),
    lag: isPrompt ? lags[0] : random.pick(lags),
  }))
  const timeouts = random.between(...lengths)
  return ({ node, receivers }) => {
    const { strike, lag } = random.pick(ways)
    const length = timeouts * context.timeout * random.between(0.7, 1.3)
    strike.apply(context, { node, receivers, length, lag: lag() })
    if (strike.isBrief !== true) context.struck.set(node, context.now + length)
  }
}

const hasActiveFault = ({ struck, now }: RunContext, { node }: FaultTrigger): boolean =>
  now < (struck.get(node) ?? 0)

/** Returns whether a node has sent the same kind of message to several others, as leaders, candidates and coordinators do. */
function isBroadcast({ scope }: RunContext, { receivers }: FaultTrigger): boolean {
  const enough = scope.servers.length > 2 ? 2 : 1
  return receivers.length >= enough && receivers.filter((id) => scope.servers.includes(id)).length >= enough
}

/** Describes which moments trigger faults, and which faults they trigger. */
interface ReactionPattern {
  /** Returns the probability that this kind of moment becomes a trigger. It is called at the first occurrence. */
  readonly share: (first: FaultTrigger, isBroadcast: boolean) => number
  readonly strikes: readonly FaultAction[]
  /** Whether all triggers share one reaction, which is usually immediate. */
  readonly isUniform: boolean
  /** Whether changes of process fields are triggers too. Default: false. */
  readonly readsFields?: true
  /** The fault durations. Default: long enough for the other nodes to consider the node failed. */
  readonly lengths?: DurationRange
}

/** Returns a generator that assigns reactions, such as "isolate the new leader", to some kinds of moments, and repeats them throughout the run. */
function createReactiveGenerator(pattern: ReactionPattern): FaultGenerator {
  return (context) => {
    const { random } = context
    const among = filterAllowedActions(context, pattern.strikes)
    if (among.length === 0) return
    const common = pattern.isUniform
      ? drawReaction(context, among, random.chance(0.9), pattern.lengths)
      : undefined
    const probability = random.pick([0.7, 1, 1])
    const table = new Map<string, Reaction | undefined>()
    context.onMoment((moment) => {
      if (!moment.isNew) return
      const key = `${moment.name} on ${moment.cause}`
      if (!table.has(key)) {
        const isChosen = random.chance(pattern.share(moment, isBroadcast(context, moment)))
        table.set(key, isChosen ? (common ?? drawReaction(context, among, random.chance(0.5))) : undefined)
      }
      const react = table.get(key)
      if (react !== undefined && !hasActiveFault(context, moment) && random.chance(probability)) react(moment)
    }, pattern.readsFields)
  }
}

const { isolate, split, mute, deafen, straggle, fade, forget, crash, restart } = FAULT_ACTIONS
const { interrupt, interruptReceivers, restartReceivers, abandon, alwaysForget, sever } = FAULT_ACTIONS
const { blockLinks, degradeLinks, suspendNode, interruptNode } = ACTIONS_BY_ROLE

/**
 * Disrupts a node that responds to a message with a new broadcast, so that only some peers receive it. Such a node has usually won an
 * election or reached a decision.
 */
export const disruptNewLeaders = createReactiveGenerator({
  share: ({ cause }, isBroadcast) => (isBroadcast && cause === 'message' ? 0.9 : 0),
  strikes: [isolate, split, split, split, mute, crash],
  isUniform: true,
})

/** Restarts a node right after it has sent an unusual message, and delays that message. */
export const restartAfterSend = createReactiveGenerator({
  share: ({ cause }, isBroadcast) => (cause === 'start' ? 0 : isBroadcast ? 1 : 0.1),
  strikes: [forget],
  isUniform: true,
})

/** Crashes a node while it handles an unusual message. */
export const crashMidHandler = createReactiveGenerator({
  share: (_first, isBroadcast) => (isBroadcast ? 0.5 : 0.3),
  strikes: [interruptReceivers, abandon],
  isUniform: true,
})

/** The receivers of an unusual message restart just before it arrives, and keep only their stored state. */
export const restartBeforeDelivery = createReactiveGenerator({
  share: ({ cause }, isBroadcast) => (isBroadcast && cause !== 'message' ? 1 : 0.1),
  strikes: [restartReceivers],
  isUniform: true,
})

/** Partitions each new leader into a minority for about one timeout, so that the previous leader is back for the next election. */
export const partitionNewLeaders = createReactiveGenerator({
  share: ({ cause }, isBroadcast) => (isBroadcast && cause === 'message' ? 1 : 0),
  strikes: [split],
  isUniform: true,
  lengths: [0.9, 1.4],
})

/** Restarts a node that initiates a new broadcast, and delays its messages. A node that joins in is treated the same, or loses its outgoing links. */
export const restartInitiators: FaultGenerator = (context) => {
  const { random } = context
  const among = filterAllowedActions(context, [alwaysForget, alwaysForget, mute])
  if (among.length === 0) return
  context.onMoment((moment) => {
    const { node, receivers, cause, isNew } = moment
    if (!isNew || cause === 'start' || hasActiveFault(context, moment) || !isBroadcast(context, moment))
      return
    const strike = cause === 'initiative' ? among[0] : random.pick(among)
    const length = context.timeout * random.between(0.5, 1.5)
    strike.apply(context, { node, receivers, length, lag: 0 })
    if (strike.isBrief !== true) context.struck.set(node, context.now + length)
  })
}

/** Pairs random triggers with random fault actions. */
export const reactRandomly = createReactiveGenerator({
  share: (_first, isBroadcast) => (isBroadcast ? 0.3 : 0.15),
  strikes: [
    isolate,
    split,
    mute,
    mute,
    deafen,
    ...blockLinks,
    ...degradeLinks,
    straggle,
    forget,
    crash,
    restart,
    restart,
    interrupt,
    ...suspendNode,
    ...interruptNode,
  ],
  isUniform: false,
  readsFields: true,
})

/** Returns a generator that targets the current leader at intervals. Without a stable leader, it targets any node that sends. */
function createLeaderFaults(all: readonly FaultAction[], lengths: DurationRange): FaultGenerator {
  return (context) => {
    const { random } = context
    const among = filterAllowedActions(context, all)
    if (among.length === 0) return
    const react = drawReaction(context, among, random.chance(0.5), lengths)
    const patience = drawLogUniform(random, 1, 4)
    let due = context.now + context.timeout * random.next()
    context.onMoment((moment) => {
      if (context.now < due || hasActiveFault(context, moment)) return
      const leads = moment.leads ?? (!moment.isNew && isBroadcast(context, moment))
      if (!leads && context.now < due + 4 * context.timeout) return
      context.leader = leads ? moment.node : undefined
      react(moment)
      due = context.now + patience * context.timeout * random.between(0.5, 1.5)
    })
  }
}

/** Makes the leader unavailable for so long that another node replaces it. */
export const startLeaderOutages = createLeaderFaults(
  [
    isolate,
    isolate,
    isolate,
    split,
    mute,
    mute,
    fade,
    fade,
    ...blockLinks,
    ...degradeLinks,
    crash,
    ...suspendNode,
  ],
  LONG_FAULT_RANGE,
)

/** Cuts the leader off from one follower, so that only this follower times out. */
export const cutOffFollowers = createLeaderFaults([sever], LONG_FAULT_RANGE)

/** Silences the leader so briefly that only some nodes time out. */
export const muteLeaderBriefly = createLeaderFaults(
  [mute, mute, mute, ...blockLinks, ...suspendNode],
  [0.6, 1.2],
)
