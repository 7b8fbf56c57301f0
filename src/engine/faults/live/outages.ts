import type { NodeId } from '../../kernel/index.js'
import { constant } from '../../network/index.js'
import { findLinkFaultKinds } from './roles.js'
import type { RunContext, FaultGenerator } from './run-context.js'
import { filterAllowedActions, ACTIONS_BY_ROLE, createPartition, FAULT_ACTIONS } from './strikes.js'

const BLOCKING_LINK_KINDS = findLinkFaultKinds('blocks links')

/** Draws the length of an outage that begins now: a large part of the remaining time, or all of it. */
function drawOutageDuration({ random, scope, now }: RunContext): number {
  return (scope.end - now) * random.between(0.3, 1.1)
}

/** Cuts a client off from the servers, or blocks its messages. */
function isolateClient(context: RunContext, client: NodeId): void {
  const { random, scope } = context
  const servers = scope.servers.filter((id) => scope.allowsLink(client, id))
  const kinds = BLOCKING_LINK_KINDS.filter(({ kind }) => scope.allows(kind))
  const isCut = kinds.length === 0 || (scope.allows('partition') && !random.chance(0.25))
  const ms = drawOutageDuration(context)
  if (servers.length === 0) return
  if (isCut) return createPartition([client], servers).forEach((effect) => context.strike(effect, ms, 0))
  // `random.pick` consumes a random number even for a single item, which would change the faults that existing seeds generate.
  const { make } = kinds.length === 1 ? kinds[0] : random.pick(kinds)
  context.strike(
    make({ from: [client], to: servers }, random, () => constant(Math.ceil(ms))),
    ms,
    0,
  )
}

/** Cuts some clients off just when a response is on its way, for long enough to exhaust their retries and sessions. */
export const startClientOutages: FaultGenerator = (context) => {
  const { random, scope } = context
  const victims = random.shuffle(scope.clients).slice(0, random.int(1, Math.ceil(scope.clients.length / 2)))
  const due = new Map(
    victims.map((client) => [
      client,
      context.now + (scope.end - context.now) * drawOutageStartFraction(context),
    ]),
  )
  context.onMessage((_from, to) => {
    if (context.now < (due.get(to) ?? Infinity) || random.chance(0.5)) return
    due.delete(to)
    isolateClient(context, to)
  })
}

/** Makes a node unavailable for so long that the others move far ahead. */
export const startServerOutage: FaultGenerator = (context) => {
  const { random, scope } = context
  const { isolate, mute, deafen, crash } = FAULT_ACTIONS
  const { blockLinks, suspendNode } = ACTIONS_BY_ROLE
  const among = filterAllowedActions(context, [
    isolate,
    mute,
    mute,
    deafen,
    ...blockLinks,
    crash,
    ...suspendNode,
  ])
  if (among.length === 0) return
  context.repeat((scope.end - context.now) * drawOutageStartFraction(context), () => {
    random
      .pick(among)
      .apply(context, { node: random.pick(scope.targets), length: drawOutageDuration(context) })
    return Infinity
  })
}

/** Draws a start time as a fraction of the run. Early times are the most likely, because they leave room for a long outage. */
function drawOutageStartFraction({ random }: RunContext): number {
  return 0.7 * random.next() * random.next()
}
