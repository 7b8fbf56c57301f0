import { isMember } from '../common/nodes.js'
import type { NodeView } from 'seedbed'
import { sameValue } from 'seedbed/check'
import { type Expected, fieldsOf, ProcessReader } from 'seedbed/protocols/view'
import { Acceptor, type AcceptorState } from './acceptor.js'
import type { AnyBallot } from './as-paxos.js'
import { type Acceptance, type Ballot, LOWEST, type Proposal } from './messages.js'
import { asNumber, toJson } from '../common/views.js'

/** The registers of a server by name, with the state that every correct acceptor and learner must have. @internal */
export type RegistersView = ReadonlyMap<string, AcceptorState>

/** The name of the register of a server that has only one. */
export const ONLY_REGISTER = 'the register'

const NONE: RegistersView = new Map()

/**
 * Returns the registers of a running server. Servers by other authors have one register, which is read through its
 * fields.
 * @internal
 */
export function registersOn(node: NodeView): RegistersView {
  const process = isMember(node) ? (node.process as { registers?: unknown } | null) : null
  if (process === null) return NONE
  if (isTable(process.registers) && fieldsOf(process) === undefined) return process.registers
  const isOwn = process instanceof Acceptor && fieldsOf(process) === undefined
  return new Map([[ONLY_REGISTER, isOwn ? process : stateOf(node, process)]])
}

/** Returns whether a value is a table of registers: any object with the methods of a Map. */
const isTable = (value: unknown): value is RegistersView =>
  typeof (value as Partial<RegistersView> | null | undefined)?.entries === 'function'

export const isBallot = (value: unknown): boolean =>
  Number.isFinite(asNumber(value)) ||
  Number.isFinite(asNumber((value as Partial<Ballot> | null | undefined)?.round))

const ballotIn = (vote: { readonly ballot?: unknown } | undefined): unknown => vote?.ballot

const present: Expected = {
  what: 'the value that is chosen, or null',
  accepts: (value) => value !== undefined,
  aliases: ['decided', 'decision', 'learned', 'value'],
}

const reader = new ProcessReader('asPaxos', {
  promised: {
    what: 'a number, { round, node }, or null',
    accepts: (value) => value === null || isBallot(value),
    aliases: ['promise', 'ballot', 'highest', 'minProposal'],
  },
  accepted: {
    what: '{ ballot, value }, or null',
    accepts: (value) => value === null || isBallot(ballotIn(value)),
    aliases: ['vote'],
  },
  chosen: present,
})

/** Copies the state, because servers by other authors may change theirs in place. */
function stateOf(node: NodeView, process: object): AcceptorState {
  const promised = reader.read(node, process, 'promised') as AnyBallot | null
  const accepted = reader.read(node, process, 'accepted') as { ballot: AnyBallot; value: unknown } | null
  // The value may be undefined while nothing is chosen, but a missing field is an error.
  const found = fieldsOf(process)?.chosen
  const chosen =
    found !== undefined
      ? found(process)
      : 'chosen' in process
        ? process.chosen
        : reader.read(node, process, 'chosen')
  return {
    promised: ballotOf(promised),
    accepted: accepted && { ballot: ballotOf(accepted.ballot), proposal: proposalOf(accepted.value) },
    chosen: chosen === undefined || chosen === null ? null : proposalOf(chosen),
  }
}

export const ballotOf = (ballot: AnyBallot | null): Ballot =>
  ballot === null
    ? LOWEST
    : typeof ballot === 'object'
      ? { ...ballot, round: asNumber(ballot.round) }
      : { round: asNumber(ballot), node: '' }

/** Makes a proposal of a value, because servers by other authors need not name the client. */
const proposalOf = (value: unknown): Proposal => ({ client: '', id: 0, value: value as Proposal['value'] })

export function sameProposal(a: Proposal, b: Proposal): boolean {
  return a.client === b.client && a.id === b.id && (a.client !== '' || sameValue(a.value, b.value))
}

/** Returns a key for a ballot. */
export const ballotKey = ({ round, node }: Ballot): string => `${round}/${node}`

/** Describes a proposal for a message. */
export const show = ({ client, id, value }: Proposal): string =>
  client === '' ? toJson(value) : `${toJson(value)} (request ${id} of ${client})`

/** A proposal that an acceptor has accepted. @internal */
export interface Vote {
  readonly node: string
  readonly accepted: Acceptance
}

/**
 * The votes that acceptors have cast and written to disk. A vote counts when the next event of its acceptor begins,
 * because the write is complete by then.
 * @internal
 */
export class WrittenVotes {
  private readonly before = new Map<string, { incarnation: number; votes: [string, Vote][] }>()
  private readonly known = new WeakSet<Acceptance>()

  update(node: NodeView): readonly [register: string, vote: Vote][] {
    const before = this.before.get(node.id)
    const written = before?.incarnation === node.incarnation && node.up ? before.votes : []
    for (const [, { accepted }] of written) this.known.add(accepted)
    const votes: [string, Vote][] = []
    for (const [register, { accepted }] of registersOn(node))
      if (accepted !== null && !this.known.has(accepted)) votes.push([register, { node: node.id, accepted }])
    this.before.set(node.id, { incarnation: node.incarnation, votes })
    return written
  }
}
