import { type Check, type MessageView, type NodeView } from 'seedbed'
import { encodeSnapshot, refusalIn } from '../../src/engine/kernel/internal.js'
import { PASS } from 'seedbed/check'
import { readingInvariant, readingMonitor, Unreadable } from 'seedbed/protocols/view'
import { describe, nameOf } from '../view/process-reader.js'
import type { ClientRequest } from './messages.js'
import type { LogCommand, ReplicatedLog } from './replicated-log.js'
import type { StateMachine } from 'seedbed/protocols/state-machines'
import { sameJson } from '../state-machines/machines.js'
import { sameJsonText } from '../common/same-json-text.js'
import { guarantee } from '../common/kinds.js'
import { LOG_SERVER_RULES } from '../common/consensus-rules.js'
import { readOptions } from '../common/read-options.js'
import { formatFirstDifference } from '../common/first-difference.js'

/** Returns the log of a running server. */
export function logOn<P extends ReplicatedLog>(node: NodeView<P>): P | null {
  const { role, process } = node
  if (role !== 'server' || process === null) return null
  if (typeof process.chosenIndex === 'number' && typeof process.appliedIndex === 'number') return process
  const field = typeof process.chosenIndex === 'number' ? 'appliedIndex' : 'chosenIndex'
  throw new Unreadable(
    `"${field}" of ${nameOf(node, process)} is ${describe(process[field])}; it must be an index that counts from 1, or 0 for none: ` +
      'checks of replicated logs need servers that implement ReplicatedLog',
  )
}

/**
 * Checks agreement, total order and durability: a value that any server has known to be chosen at an index is the same
 * on all servers, also after restarts. Each server knows a prefix of the log, which never becomes shorter while it
 * runs.
 * @public
 */
export const agreement = guarantee(
  readingInvariant<ReplicatedLog>('log-agreement', () => {
    const chosen: ({ readonly command: LogCommand | null; readonly node: string } | undefined)[] = []
    const seen = new Map<string, { incarnation: number; chosenIndex: number }>()
    return (node): string | void => {
      const { id, incarnation } = node
      const process = logOn(node)
      if (process === null) return
      const before = seen.get(id)
      const known = before?.incarnation === incarnation ? before.chosenIndex : 0
      const { chosenIndex, appliedIndex } = process
      if (chosenIndex < known) return `${id} moved its chosenIndex backwards from ${known} to ${chosenIndex}`
      if (appliedIndex > chosenIndex)
        return `${id} has applied index ${appliedIndex}, although its chosenIndex is only ${chosenIndex}`
      if (chosenIndex === known) return
      for (let index = known + 1; index <= chosenIndex; index++) {
        const command = process.chosen(index)
        if (command === undefined) continue
        const other = (chosen[index - 1] ??= { command, node: id })
        if (other.command !== command && !sameCommand(other.command, command))
          return `at index ${index}, ${other.node} has ${show(other.command)} chosen and ${id} has ${show(command)}`
      }
      seen.set(id, { incarnation, chosenIndex })
    }
  }),
)

function sameCommand(a: LogCommand | null, b: LogCommand | null): boolean {
  if (a === null || b === null) return a === b
  return a.client === b.client && a.serial === b.serial && sameJson(a.input, b.input)
}

function show(command: LogCommand | null): string {
  return command === null ? 'no command' : `request ${command.serial} of ${command.client}`
}

/**
 * Checks validity: every chosen command was requested. A client or a server has sent the request in its own name, or a client has shown it
 * in its field `request`.
 * @internal
 */
export const validity = guarantee<Check>({
  name: 'log-validity',
  monitor() {
    const asked = new Set<string>()
    /**
     * Clients that have crashed. If a client crashes right after sending a request in a format of its own, the check does
     * not see that request.
     */
    const crashed: string[] = []
    const seen = new Map<string, { incarnation: number; chosenIndex: number }>()
    function sent({ from, body }: MessageView<Partial<ClientRequest> | undefined>): void {
      // A forwarded request does not count, because the server may have invented it.
      if (body?.client === from && body.forwarded !== true) asked.add(`${from} ${body.serial}`)
    }
    function changed(node: NodeView<ReplicatedLog & { request?: { serial: number } | null }>): string | void {
      const { id, role, process, incarnation } = node
      if (process === null) {
        if (role === 'client') crashed.push(id)
        return
      }
      if (role === 'client') {
        const { request } = process
        if (request !== null && request !== undefined) asked.add(`${id} ${request.serial}`)
        return
      }
      const before = seen.get(id)
      const known = before?.incarnation === incarnation ? before.chosenIndex : 0
      const { chosenIndex } = process
      if (chosenIndex === known) return
      for (let index = known + 1; index <= chosenIndex; index++) {
        const command = process.chosen(index)
        if (!command || asked.has(`${command.client} ${command.serial}`)) continue
        const hidden = crashed.indexOf(command.client)
        if (hidden >= 0) {
          crashed.splice(hidden, 1)
          asked.add(`${command.client} ${command.serial}`)
        } else
          return `at index ${index}, ${id} has request ${command.serial} of ${command.client} chosen, which the client has not requested`
      }
      seen.set(id, { incarnation, chosenIndex })
    }
    return { sent, changed }
  },
})

/**
 * Checks integrity (Hadzilacos & Toueg, "A Modular Approach to Fault-Tolerant Broadcasts and Related Problems", 1994):
 * the state of a server is the result of the chosen commands in the order of the log, each applied once, even if it was
 * chosen repeatedly. For logs in which all commands go to the state machine.
 *
 * @param stateMachine - makes the state machine. The check applies the commands to its own copy
 *
 * @example
 * ```ts
 * import { integrity } from 'seedbed/protocols/replicated-log'
 * import { kv } from 'seedbed/protocols/state-machines'
 * integrity(kv).name // => 'log-integrity'
 * ```
 * @public
 */
export function integrity(stateMachine: () => StateMachine): Check {
  readOptions('integrity', { stateMachine }, { stateMachine: LOG_SERVER_RULES.stateMachine })
  return guarantee(
    readingInvariant<ReplicatedLog>('log-integrity', () => {
      const states = new States(stateMachine())
      const looked = new Map<string, { readonly incarnation: number; readonly appliedIndex: number }>()
      return (node): string | void => {
        const { id, incarnation } = node
        const process = logOn(node)
        if (process === null) return
        states.learnFrom(process)
        const { appliedIndex } = process
        const before = looked.get(id)
        if (before?.appliedIndex === appliedIndex && before.incarnation === incarnation) return
        looked.set(id, { incarnation, appliedIndex })
        const should = states.after(appliedIndex)
        const is = stateOf(process.stateMachine)
        if (should !== undefined && !sameJsonText(should, is))
          return `${id} has applied the log up to index ${appliedIndex}${formatFirstDifference(is, should)} and is in state ${is}; the chosen commands result in ${should}`
      }
    }),
  )
}

const stateOf = (machine: ReplicatedLog['stateMachine']): string => encodeSnapshot(machine.snapshot())

/** The state after each index, computed from the commands that servers show as chosen. */
class States {
  private readonly states: string[]
  private readonly serials = new Map<string, number>()

  constructor(private readonly machine: StateMachine) {
    this.states = [stateOf(machine)]
  }

  after(index: number): string | undefined {
    return this.states[index]
  }

  learnFrom(server: ReplicatedLog): void {
    while (this.states.length <= server.chosenIndex) {
      const command = server.chosen(this.states.length)
      if (command === undefined) return
      this.apply(command)
      this.states.push(stateOf(this.machine))
    }
  }

  private apply(command: LogCommand | null): void {
    if (command === null || command.serial <= (this.serials.get(command.client) ?? -1)) return
    this.serials.set(command.client, command.serial)
    try {
      this.machine.apply(command.input)
    } catch (error) {
      if (refusalIn(error) === undefined) throw error
    }
  }
}

/**
 * Checks that servers that have applied the log up to the same index have the same state, including sessions
 * (Schneider, state machine approach, 1990). The result of a command may depend only on the log. This also covers
 * snapshots, because a server that installs one adopts its state.
 * @internal
 */
export const replicasAgree = createReplicaCheck(Infinity)

/** Like `replicasAgree`, but compares a large state less often, so that the cost of an applied command has a limit. */
export const sampledReplicasAgree = createReplicaCheck(4_096)

/** @param budget - how many characters of state the check may encode for each applied command, on average */
function createReplicaCheck(budget: number): Check {
  const monitor: Check['monitor'] = (run) => {
    const states = new Map<number, { readonly node: string; readonly state: string }>()
    const looked = new Map<string, { incarnation: number; appliedIndex: number; skipped: number }>()
    const compare = (node: NodeView, maySkip: boolean): string | void => {
      const { id, incarnation } = node
      const process = logOn(node as NodeView<ReplicatedLog>)
      if (process === null) return
      const { appliedIndex, stateMachine, sessions } = process
      const before = looked.get(id)
      const gap =
        before?.incarnation === incarnation ? Math.abs(appliedIndex - before.appliedIndex) : Infinity
      if (gap <= (maySkip ? (before?.skipped ?? 0) : 0)) return
      const content = [stateMachine.snapshot(), sessions.snapshot()]
      const other = states.get(appliedIndex)
      // Encoding costs several times as much as plain JSON, which is enough to recognise an equal plain state.
      const isEqual = other !== undefined && toPlainJson(content) === other.state
      const state = isEqual ? other.state : encodeSnapshot(content)
      looked.set(id, { incarnation, appliedIndex, skipped: Math.floor(state.length / budget) })
      if (other === undefined) states.set(appliedIndex, { node: id, state })
      else if (!sameJsonText(other.state, state)) {
        return `${other.node} and ${id} have applied the log up to index ${appliedIndex}${formatFirstDifference(other.state, state)}, and are in states ${other.state} and ${state}`
      }
    }
    return readingMonitor(run, {
      changed: (node) => compare(node, true),
      end() {
        const sampled = run.nodes.filter(({ id }) => looked.get(id)?.skipped)
        const message = sampled.map((node) => compare(node, false)).find(Boolean)
        return message ? { verdict: 'fail', message } : PASS
      },
    })
  }
  return { name: 'replicas-agree', kind: 'guarantee', monitor }
}

/** Returns undefined for a value that JSON rejects, such as a bigint. */
function toPlainJson(value: unknown): string | undefined {
  try {
    return JSON.stringify(value)
  } catch {
    return undefined
  }
}

/** The safety properties of every replicated log, for any protocol. @public */
export const replicatedLogInvariants: readonly Check[] = [agreement, validity, replicasAgree]
