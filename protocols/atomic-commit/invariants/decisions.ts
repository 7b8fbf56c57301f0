import type { Check, CheckResult, MessageView, Monitor, NodeView, RunView } from 'seedbed'
import type { Outcome, Vote } from '../messages.js'
import { readingMonitor } from 'seedbed/protocols/view'
import {
  bodyOf,
  branchesOn,
  deriveMessageFact,
  exposesCommitFields,
  type MessageFact,
  FieldFactReader,
} from './facts.js'
import { isInDoubt } from '../resource-manager.js'
import { guarantee } from '../../common/kinds.js'
import { nodeOf } from '../../common/nodes.js'
import { attributed, laterStep, type Step } from '../../common/late-findings.js'

/** The outcome of a transaction in a note. @internal */
export interface Decision {
  readonly transaction: string
  readonly outcome: Outcome
}

/** A decision and its server. @internal */
export interface Decided extends Decision {
  readonly node: string
  /** The step that made the decision. */
  readonly step?: Step
}

/**
 * Returns whether a note contains a decision. A server that voted read-only does not decide: when it is asked again
 * after a crash, it votes no and assumes an abort, which does no harm.
 * @internal
 */
export const isDecision = (kind: string, vote: Vote | undefined): boolean =>
  kind === 'decided' || (kind === 'learned' && vote !== 'read-only')

/** Returns the vote that counts if a participant votes again. After read-only, later votes do not matter. @internal */
export const countedVote = (before: Vote | undefined, vote: Vote): Vote =>
  before === 'read-only' ? before : vote

interface PendingFacts {
  readonly incarnation: number
  readonly facts: any[]
  /** Whether the event that emitted these notes has finished. */
  over: boolean
}

/**
 * Facts that are valid only after a forced write. With a slow disk, a node may send a note and crash before the write
 * is complete. Therefore, these facts count from the node's next event on.
 * @internal
 */
export class HeldFacts<F> {
  private readonly held = new Map<string, PendingFacts>()

  hold({ id, incarnation }: NodeView, fact: F): void {
    const held = this.held.get(id)
    if (held !== undefined) held.facts.push(fact)
    else this.held.set(id, { incarnation, facts: [fact], over: false })
  }

  /** Returns the facts that are valid now. Call it for each note and after each event of a node. */
  release({ id, up, incarnation }: NodeView): readonly F[] {
    const held = this.held.get(id)
    if (held === undefined) return []
    const isRunning = up && held.incarnation === incarnation
    if (isRunning && !held.over) return []
    this.held.delete(id)
    return isRunning ? (held.facts as F[]) : []
  }

  /** Records that the event is over. */
  over({ id }: NodeView): void {
    const held = this.held.get(id)
    if (held !== undefined) held.over = true
  }

  /** Returns the remaining facts at the end, by node. */
  *rest(): Generator<readonly [node: string, fact: F]> {
    for (const [node, { facts }] of this.held) for (const fact of facts) yield [node, fact as F]
  }
}

/**
 * Creates a monitor of decisions. A `decided` note counts when its write is complete, a `learned` note at once.
 *
 * @param findWrong - returns an error message for a wrong decision
 */
export function createDecisionMonitor(
  run: RunView,
  findWrong: (decided: Decided) => string | undefined,
): Monitor {
  const judge = (decided: Decided): string | undefined => attributed(run, findWrong(decided), decided.step)
  const held = new HeldFacts<Decided>()
  const votes = new Map<string, Vote>()
  const release = (node: NodeView): string | undefined => {
    for (const decided of held.release(node)) {
      const wrong = judge(decided)
      if (wrong !== undefined) return wrong
    }
    return
  }
  return {
    noted(node, kind, data: Decision & { readonly vote?: Vote }) {
      const wrong = release(node)
      if (wrong !== undefined) return wrong
      const { transaction, outcome, vote } = data
      const part = `${transaction} ${node.id}`
      if (kind === 'voted') votes.set(part, countedVote(votes.get(part), vote!))
      if (!isDecision(kind, votes.get(part))) return
      const decided = { transaction, outcome, node: node.id, step: run.currentStep?.() }
      if (kind === 'learned') return findWrong(decided)
      held.hold(node, decided)
      return
    },
    changed(node) {
      const wrong = release(node)
      held.over(node)
      return wrong
    },
    end(): CheckResult {
      for (const [, decided] of held.rest()) {
        const message = judge(decided)
        if (message !== undefined) return { verdict: 'fail', message }
      }
      return { verdict: 'pass' }
    },
  }
}

/** Creates a monitor that compares each decision with the first one that has the same key. */
export function createComparingMonitor(
  run: RunView,
  keyOf: (decided: Decided) => string,
  contradiction: (first: Decided, decided: Decided) => string | undefined,
): Monitor {
  const firsts = new Map<string, Decided>()
  return createDecisionMonitor(run, (decided) => {
    const key = keyOf(decided)
    const first = firsts.get(key) ?? decided
    firsts.set(key, first)
    return attributed(run, contradiction(first, decided), laterStep(first.step, decided.step))
  })
}

/** The past tense of an outcome. @internal */
export const past: Readonly<Record<Outcome, string>> = { commit: 'committed', abort: 'aborted' }

/**
 * Wraps a check so that it also derives votes and decisions from messages and from the fields of `asCommit`. The check
 * then works without notes.
 */
export function withDerivedNotes(check: Check): Check {
  return {
    ...check,
    monitor(run) {
      const inner = check.monitor(run)
      const shown = new FieldFactReader()
      const forwardFact = (id: string, fact: MessageFact | undefined): string | undefined => {
        if (fact === undefined) return undefined
        const node = nodeOf(run.nodes, id)
        return exposesCommitFields(node) ? undefined : (inner.noted!(node, ...fact) as string | undefined)
      }
      return readingMonitor(run, {
        ...inner,
        noted: (node, kind, data) => (shown.counts(node, kind) ? inner.noted!(node, kind, data) : undefined),
        sent: (message: MessageView) =>
          forwardFact(message.from, deriveMessageFact(message)) ?? inner.sent?.(message),
        /** A participant in doubt follows the decision that it receives. */
        received(message: MessageView) {
          const body = bodyOf(message)
          if (body?.type !== 'decision') return undefined
          const { transaction, outcome } = body
          const branch = branchesOn(nodeOf(run.nodes, message.to)).get(transaction)
          if (branch === undefined || !isInDoubt(branch)) return undefined
          return forwardFact(message.to, ['learned', { transaction, outcome } as MessageFact[1]])
        },
        changed(node) {
          for (const [of, kind, data] of shown.since(node)) {
            const wrong = inner.noted!(of, kind, data)
            if (wrong !== undefined) return wrong
          }
          return inner.changed!(node)
        },
        end(end) {
          shown.end()
          return inner.end!(end)
        },
      })
    },
  }
}

/** Returns an error message if a server changes its decision, also after a restart (AC4). @internal */
export function decidedAnew(before: Decided, now: Decided): string | undefined {
  if (before.node !== now.node || before.outcome === now.outcome) return undefined
  return `${now.node} had ${past[before.outcome]} transaction ${now.transaction}, and has ${past[now.outcome]} it now`
}

/** Checks that no server changes its decision (AC4). @internal */
export const decisionsAreFinal: Check = guarantee(
  withDerivedNotes({
    name: 'decisions-are-final',
    monitor: (run) =>
      createComparingMonitor(run, ({ transaction, node }) => `${transaction} ${node}`, decidedAnew),
  }),
)

/** Returns an error message if two servers decide differently (AC1). @internal */
export function decidedOtherwise(one: Decided, other: Decided): string | undefined {
  if (one.outcome === other.outcome || one.node === other.node) return undefined
  return `${one.node} has ${past[one.outcome]} transaction ${one.transaction}, and ${other.node} has ${past[other.outcome]} it`
}

/** Checks that all servers make the same decision (AC1). @internal */
export const decidersAgree: Check = guarantee(
  withDerivedNotes({
    name: 'deciders-agree',
    monitor: (run) => createComparingMonitor(run, ({ transaction }) => transaction, decidedOtherwise),
  }),
)

/** Returns an error message if a response differs from the decision. @internal */
export function toldOtherwise(answer: Decision, decision: Decision): string | undefined {
  if (answer.outcome === decision.outcome) return undefined
  return `a client received the response that transaction ${answer.transaction} is ${past[answer.outcome]}, but it was ${past[decision.outcome]}`
}

/** Checks that clients get the outcome that was decided. @internal */
export const answersHold: Check = guarantee(
  withDerivedNotes({
    name: 'answers-hold',
    monitor: (run) => {
      const answers = new Map<string, Decision & { readonly step: Step }>()
      const latest = new Map<string, Decided>()
      const contradiction = (transaction: string): string | undefined => {
        const answer = answers.get(transaction)
        const decision = latest.get(transaction)
        if (answer === undefined || decision === undefined) return undefined
        return attributed(run, toldOtherwise(answer, decision), laterStep(answer.step, decision.step))
      }
      const decisions = createDecisionMonitor(run, (decided) => {
        latest.set(decided.transaction, decided)
        return contradiction(decided.transaction)
      })
      return {
        ...decisions,
        noted(node, kind, data: Decision) {
          if (kind !== 'answered') return decisions.noted!(node, kind, data)
          answers.set(data.transaction, { ...data, step: run.currentStep?.() })
          return contradiction(data.transaction)
        },
      }
    },
  }),
)
