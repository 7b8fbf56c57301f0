/** Selects the steps that a report shows: those that are near the violation, and those that are rare. */
import { normalizeLogLine } from '../../../engine/trace/log-level.js'
import { grouped, plain } from '../values.js'
import type { Analysis } from './analysis.js'
import { fieldOf } from './changes.js'
import { greetingsIn, kindOf, triggerOf } from './step-kinds.js'
import { changesSomething, hasEffect, hasError, SMALL_PLAN } from './step-list.js'
import type { TraceStep } from './steps.js'

/** The default number of rows. Hosted programs get more, because only their messages reveal their state. */
const MAX_ROWS = { processes: 40, programs: 72 }
/** A run with at most this many steps is listed completely. */
const SHORT_RUN = 32
/** The maximum number of nodes whose final state is shown. */
export const MAX_STATES = 5
/** The number of most recent state changes to show for each stuck node. */
const LAST_CHANGES = 3
/** The maximum length of the message chain that is always shown before a witness, which is a step whose result the check compared. */
const MAX_CHAIN = 8
/** The limits on selected steps that are identical except for their time, and on steps of the same kind. */
const MAX_REPEATS = 2
const MAX_OF_KIND = 10
const MAX_DISTANCE = 9
/** The maximum number of witness steps that are shown untruncated. A counterexample may have hundreds of operations. */
const MAX_COMPARED = 8

/** The weights for ranking steps; cheaper steps are shown first. One unit equals one edge of distance in the step graph. */
const COST = { doubling: 3, client: 2, noChange: 2, noEffect: 2, outsidePast: 2, clue: -4 }

/** Returns the selected steps in chronological order. @param most - the maximum number of steps */
export function selectSteps(
  analysis: Analysis,
  keySteps: ReadonlySet<TraceStep>,
  most?: number,
): TraceStep[] {
  const { listed, past, isStuck, cycle } = analysis
  if (listed.length <= Math.min(most ?? Infinity, SHORT_RUN)) return [...listed]
  const witnesses = [...witnessesOf(analysis), ...(isStuck ? lastChangesOf(analysis) : [])]
  // Sort by depth, so that a small row budget still keeps the direct causes of every witness step.
  const chains = witnesses
    .flatMap((witness) => chainTo(witness, analysis).map((step, depth) => ({ step, depth })))
    .sort((a, b) => a.depth - b.depth)
    .map(({ step }) => step)
  const landmarks = landmarksOf(analysis)
  const isListed = new Set(listed)
  const required = new Set([...past.ends, ...landmarks, ...chains].filter((step) => isListed.has(step)))
  const budget = most ?? defaultBudgetOf(analysis)
  const selected = new Set([...required].slice(0, budget))
  const restarts = landmarks.filter(({ event }) => event.kind === 'start')
  const ranked = rankSteps(analysis, [...chains, ...(cycle?.steps ?? [])], restarts)
  fill(selected, ranked, budget, analysis)
  // Key steps do not count against the budget, because they would displace other evidence.
  return listed.filter((step) => selected.has(step) || keySteps.has(step))
}

/** Returns the steps to show untruncated: those that the check compared, their direct causes, and those with values from the violation. */
export function findKeySteps(analysis: Analysis): ReadonlySet<TraceStep> {
  const compared = witnessesOf(analysis).slice(-MAX_COMPARED)
  return new Set([...compared.flatMap((step) => chainTo(step, analysis).slice(0, 2)), ...analysis.followed])
}

interface Candidate {
  readonly step: TraceStep
  readonly kind: string
  readonly cost: number
}

/**
 * Ranks steps by their distance from the violation and their rarity, the most relevant first.
 *
 * @param origins - the steps from which distances are counted
 * @param restarts - additional origins. Steps whose changes were lost in these restarts rank higher
 */
function rankSteps(
  analysis: Analysis,
  origins: readonly TraceStep[],
  restarts: readonly TraceStep[],
): Candidate[] {
  const links = new Links(analysis.run.all)
  const distances = links.distancesFrom([...origins, ...restarts])
  const lost = new Set(restarts.flatMap((step) => links.writersOf(step)))
  const isRelevant = relevanceIn(analysis)
  const candidates = [...grouped(analysis.listed, (step) => signatureOf(step, analysis))].flatMap(
    ([kind, alike]) =>
      alike.filter(isRelevant).map((step) => {
        // Halve the frequency penalty for the first step of a kind, because it shows when the behaviour began.
        const frequency = (COST.doubling * Math.log2(alike.length)) / (step === alike[0] ? 2 : 1)
        const surcharge = surchargeOf(step, analysis) + (lost.has(step) ? COST.clue : 0)
        return { step, kind, cost: (distances.get(step) ?? MAX_DISTANCE) + frequency + surcharge }
      }),
  )
  return candidates.sort((a, b) => a.cost - b.cost || b.step.event.id - a.step.event.id)
}

/** Adds ranked candidates to `selected` until the budget is reached, with a limit on similar steps. */
function fill(
  selected: Set<TraceStep>,
  ranked: readonly Candidate[],
  budget: number,
  analysis: Analysis,
): void {
  const counts = new Map<string, number>()
  const isWithin = (key: string, limit: number): boolean =>
    counts.set(key, (counts.get(key) ?? 0) + 1).get(key)! <= limit
  for (const { step, kind } of ranked) {
    if (selected.size >= budget) return
    if (selected.has(step) || !isWithin(repeatKeyOf(step, analysis), hasEffect(step) ? MAX_REPEATS : 1))
      continue
    // Requests to hosted programs are exempt from the limit per kind, because each may change hidden state differently.
    const { event, operation } = step
    const isRequest = analysis.run.hosts.has(event.node) && operation && analysis.isOperation(operation)
    if (isRequest || isWithin(kind, MAX_OF_KIND)) selected.add(step)
  }
}

/** Returns the default number of steps: the row limit minus the rows for headings, the cycle and final states. */
function defaultBudgetOf({ run, past, cycle, trace, isShrunk }: Analysis): number {
  const states = past.ends.length === 0 ? Math.min(MAX_STATES, run.lastFields.size) : 0
  const others = states + (cycle ? cycle.steps.length + 1 : 0) + (trace.processes.fairPhase ? 1 : 0)
  return MAX_ROWS[run.hosts.size > 0 && isShrunk ? 'programs' : 'processes'] - others
}

/** Returns the steps that a reader expects in any case: faults, the operations of the violation, and restarts. */
function landmarksOf({ listed, run, past, isFault, isOperation }: Analysis): TraceStep[] {
  const isNamed = (step: TraceStep): boolean => past.named.has(step.ends ?? step)
  const lifecycle = listed.filter(
    ({ event }) => ['exit', 'start', 'resume', 'operate'].includes(event.kind) && event.payload !== 1,
  )
  return [
    ...listed.filter(isFault),
    ...listed.filter(isNamed).slice(-SMALL_PLAN / 2),
    ...(lifecycle.length <= SMALL_PLAN ? lifecycle : []),
    // A hosted program's work on an operation is visible only in its messages.
    ...listed
      .filter(({ event, operation }) => run.hosts.has(event.node) && past.named.has(operation!))
      .slice(-SMALL_PLAN),
    ...(run.hosts.size > 0 ? listed.filter(isOperation) : []),
  ]
}

/** Returns the witnesses of a violation: the steps whose results the check has compared. */
function witnessesOf({ listed, run, past, violation, isStuck }: Analysis): TraceStep[] {
  const isServer = ({ event }: TraceStep): boolean => run.serverIds.has(event.node)
  const ofOperations = [...past.named]
    .slice(-4)
    .map(
      (begin) =>
        listed.find(({ ends, received }) => ends === begin && received) ??
        listed.findLast((step) => step.operation === begin && isServer(step) && changesSomething(step)) ??
        begin,
    )
  if (ofOperations.length > 0 || isStuck) return [...past.ends, ...ofOperations]
  // A check often compares two nodes, so look for another node's step whose values appear in the violation message.
  const words = wordsOf(violation.message)
  const score = ({ event, changes, results }: TraceStep): number => {
    const values = [...changes.map(({ to }) => to), ...results.map(({ payload }) => payload)]
    return [...wordsOf(`${event.node} ${plain(values, 600)}`)].filter((word) => words.has(word)).length
  }
  const others = listed.filter(
    (step) => isServer(step) && changesSomething(step) && step.event.node !== past.ends.at(-1)?.event.node,
  )
  const best = [...grouped(others, ({ event }) => event.node).values()].map((own) =>
    own.map((step) => ({ step, score: score(step) })).reduce((a, b) => (b.score >= a.score ? b : a)),
  )
  best.sort((a, b) => b.score - a.score || b.step.event.id - a.step.event.id)
  return [...past.ends, ...best.slice(0, past.ends.length > 0 ? 1 : 2).map(({ step }) => step)]
}

const wordsOf = (text: string): Set<string> => new Set(text.match(/[\p{L}\p{N}]+/gu))

/** Returns the last steps of each server that changed a field which then stayed constant through the second half of the recovery phase. */
export function lastChangesOf({ listed, run, trace, isClock }: Analysis): TraceStep[] {
  const middle = (trace.processes.fairPhase!.from + (listed.at(-1)?.event.at ?? 0)) / 2
  const lastWriters = new Map<string, TraceStep>()
  for (const step of listed)
    for (const change of run.serverIds.has(step.event.node) ? step.changes : [])
      if (!isClock(change)) lastWriters.set(`${step.event.node} ${normalizeLogLine(change.path)}`, step)
  const lasting = [...new Set(lastWriters.values())]
    .filter(({ event }) => event.at <= middle)
    .sort((a, b) => b.event.id - a.event.id)
  const byNode = [...grouped(lasting, ({ event }) => event.node).values()]
  return byNode.slice(0, MAX_STATES).flatMap((own) => own.slice(0, LAST_CHANGES))
}

/** Follows the messages that have led to a step back to a timer or a client. */
function chainTo(last: TraceStep, { run, isStuck }: Analysis): TraceStep[] {
  const chain = [last]
  for (let step = last; chain.length < (isStuck ? 1 : MAX_CHAIN); step = step.cause) {
    const { event, received, cause } = step
    // Follow short timers too, because they usually simulate disk latency.
    const isWait =
      cause !== undefined && event.at - cause.event.at < 5 && triggerOf(cause) !== triggerOf(step)
    const continues = received !== undefined || isWait
    if (!continues || step.cause?.event.node === undefined) break
    if (step !== last && !run.serverIds.has(event.node)) break
    chain.push(step.cause)
  }
  return chain
}

/** Links each step to its cause, to the receivers of its messages, and to the earlier steps of its node that it depends on. */
class Links {
  private readonly writers = new Map<TraceStep, TraceStep[]>()

  constructor(all: readonly TraceStep[]) {
    const lastWriters = new Map<string, TraceStep>()
    for (const step of all) {
      const keys = step.changes.map((one) =>
        [one.path, fieldOf(one)].map((name) => `${step.event.node} ${name}`),
      )
      const own = keys.flatMap(([path, field]) => lastWriters.get(path) ?? lastWriters.get(field) ?? [])
      if (own.length > 0) this.writers.set(step, own)
      for (const key of keys.flat()) lastWriters.set(key, step)
    }
  }

  /** Returns the last earlier steps that have changed the same fields. */
  writersOf(step: TraceStep): readonly TraceStep[] {
    return this.writers.get(step) ?? []
  }

  distancesFrom(steps: readonly TraceStep[]): Map<TraceStep, number> {
    const distances = new Map(steps.map((step) => [step, 0]))
    for (const [step, distance] of distances) {
      if (distance + 1 >= MAX_DISTANCE) break
      const linked = [step.cause, ...step.sent.map(({ receiver }) => receiver), ...this.writersOf(step)]
      // Link all steps back to the node's last state change: the bug may be a missing update in any of these steps.
      for (let one = step.previous; one !== undefined && linked.length < 100; one = one.previous)
        if (linked.push(one) && one.changes.length > 0) break
      for (const one of linked) if (one !== undefined && !distances.has(one)) distances.set(one, distance + 1)
    }
    return distances
  }
}

/** Returns a grouping key made of a step's trigger, its changed fields, and the kinds of its messages, notes and log lines. */
function signatureOf(step: TraceStep, { isLate, isClock }: Analysis): string {
  const { received, changes, results, logs, sent } = step
  const parts = [
    ...changes.flatMap((change) => (isClock(change) ? [] : fieldOf(change))),
    ...results.map(({ kind, payload }) => (kind === 'note' ? normalizeLogLine(plain(payload, 80)) : kind)),
    ...logs.map(({ text }) => normalizeLogLine(text)),
    ...sent.map(kindOf),
  ]
  return `${triggerOf(step)} ${received !== undefined && isLate(received)} ${[...new Set(parts)].join()}`
}

/** Returns a key that is equal for steps of one node that differ only in their time. */
function repeatKeyOf(step: TraceStep, { isClock }: Analysis): string {
  const { event, received, changes, results, logs, sent, operation } = step
  const effects = [
    changes.filter((change) => !isClock(change)),
    [...results, ...step.writes].map(({ payload }) => payload),
    logs.map(({ text }) => text),
    sent.map((message) => [kindOf(message), message.to, message.arrival?.kind]),
  ]
  const content = received?.content ?? (received ? undefined : event.payload)
  return plain([event.node, event.peer, triggerOf(step), operation?.event.id, effects, content], 1_000)
}

function surchargeOf(step: TraceStep, { run, past, isLate, isClock }: Analysis): number {
  const { event, received, logs } = step
  const isClue = hasError(step) || logs.some(({ severity }) => severity) || (received && isLate(received))
  const changes = step.changes.filter((change) => !isClock(change))
  // The state of a program is unknown, so any request may change it.
  const mayChange = run.hosts.has(event.node) ? step.operation !== undefined : false
  return (
    (isClue ? COST.clue : 0) +
    (run.serverIds.has(event.node) ? 0 : COST.client) +
    (mayChange || changesSomething({ ...step, changes }) ? 0 : COST.noChange) +
    (hasEffect(step) ? 0 : COST.noEffect) +
    (past.steps.has(step) ? 0 : COST.outsidePast)
  )
}

/** Returns a filter that drops the background traffic of hosted programs: connection handshakes, and gossip among servers such as databases. */
function relevanceIn({ listed, run: { servers } }: Analysis): (step: TraceStep) => boolean {
  const greetings = greetingsIn(listed)
  return (step) => {
    const { node, peer = node } = step.event
    const isGossip = servers.has(node) && servers.has(peer) && !step.operation && !changesSomething(step)
    return !isGossip && !greetings.has(step)
  }
}
