import type { Env, NodeId, Process, Makes, ProcessFactory } from 'seedbed'
import { redirect, type ClientRequest, type Session } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'
import { LOG_SERVER_RULES, ZAB_RULES } from '../common/consensus-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { Numbered } from './channel.js'
import { Leader } from './leader.js'
import {
  type FollowerMessage,
  type LeaderMessage,
  type ZabMessage,
  type ZabOptions,
  type ZabPing,
  zabSettings,
  type ZabSettings,
} from './messages.js'

/**
 * A server of a state machine replicated by ZAB (F. Junqueira, B. Reed and M. Serafini, "Zab: High-performance broadcast for
 * primary-backup systems", 2011), with the election and the synchronisation of ZooKeeper.
 * @public
 */
export class Zab extends Leader implements Process<ZabMessage> {
  /** Volatile, on leaders: for each client, the serial number of the last command proposed in this epoch. */
  protected proposed: Record<NodeId, number> = {}

  /** `leader` if this server may propose. For the checks of replicated logs, all others are followers. */
  get role(): 'leader' | 'follower' {
    return this.state === 'leading' && this.phase === 'broadcast' ? 'leader' : 'follower'
  }

  start(): void {
    this.restore()
    this.lookForLeader()
  }

  receive(message: ZabMessage, from: NodeId): void {
    switch (message.type) {
      case 'notification':
        return this.handleNotification(message, from)
      case 'clientRequest':
        return this.handleClientRequest(message)
      case 'clientReply':
      case 'notLeader':
        return
      case 'ping':
        return this.handlePing(message, from)
      case 'followerInfo':
      case 'ackEpoch':
      case 'ackNewLeader':
      case 'ack':
        return this.receiveFromFollower(message, from)
      default:
        return this.receiveFromLeader(message, from)
    }
  }

  timeout(name: string): void {
    switch (name) {
      case 'notify':
        return this.notifyAll()
      case 'finalize':
        return this.finalizeElection()
      case 'ping':
        return this.ping()
      case 'silence':
        return this.state === 'leading' ? this.lookForFollowers() : this.giveUp('the leader is silent')
      case 'snapshot':
        return this.takeSnapshot()
    }
  }

  /** Handles messages of a follower. It ignores those of closed channels, and stops if this server gives up. */
  protected receiveFromFollower(message: FollowerMessage & Numbered, from: NodeId): void {
    if (this.state !== 'leading') return
    this.admit(message, from)
    const learner = this.learnerOn(message, from)
    for (const next of learner?.channel.take(message) ?? [])
      if (this.learners.get(from) === learner) this.handleFollower(next, from)
  }

  protected receiveFromLeader(message: LeaderMessage & Numbered, from: NodeId): void {
    const { leader } = this
    if (leader === null || from !== this.leaderId || !leader.carries(message)) return
    for (const next of leader.take(message)) {
      this.hearLeader()
      if (this.leader === leader) this.handleLeader(next)
    }
  }

  protected ping(): void {
    if (this.state === 'leading') this.pingFollowers()
    else this.pingLeader()
    this.env.setTimer('ping', this.settings.tickTime / 2)
  }

  protected handlePing(message: ZabPing, from: NodeId): void {
    const learner = this.learnerOn(message, from)
    if (learner !== undefined) return this.handleFollowerPing(message, learner)
    if (from !== this.leaderId || !this.leader?.carries(message)) return
    this.leader.confirm(message.taken)
    this.hearLeader()
  }

  /** Handles a client's request. Only the leader proposes it. Reads are transactions like any other command. */
  protected handleClientRequest(request: ClientRequest): void {
    if (this.role !== 'leader') return this.redirect(request)
    const { client, serial, command } = request
    const session = this.sessions.of(client)
    if (session?.serial === serial) return this.answerAgain(client, session)
    if (serial <= (session?.serial ?? -1) || this.isUnderWay(request)) return
    this.proposed[client] = serial
    this.propose({ client, serial, input: command })
  }

  /** Returns whether this leader has proposed the request and will answer it. */
  protected isUnderWay({ client, serial }: ClientRequest): boolean {
    return serial <= (this.proposed[client] ?? -1)
  }

  protected override lead(): void {
    this.proposed = {}
    super.lead()
  }

  protected redirect(request: ClientRequest): void {
    redirect(this.env, request, this.leaderId === this.env.id ? null : this.leaderId)
  }

  /** Answers the client if this server leads, also for requests that an earlier leader has proposed. */
  protected override delivering(client: NodeId, session: Session): void {
    if (this.state === 'leading') this.answer(client, session)
  }

  /** Answers a retry with the stored result. */
  protected answerAgain(client: NodeId, session: Session): void {
    this.env.note('retry-recognised', { client, serial: session.serial })
    this.answer(client, session)
  }

  protected answer(client: NodeId, { serial, result }: Session): void {
    this.env.send(client, { type: 'clientReply', serial, result })
  }
}

/** A class of ZAB servers: `Zab`, or one with a mistake in it. @internal */
export type ZabClass = new (env: Env<ZabMessage>, settings: ZabSettings) => Zab

/**
 * Makes ZAB servers. Their clients are those of every replicated log: `logClient`.
 *
 * @param server - a subclass of `Zab`, to change a rule
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { zab } from 'seedbed/protocols/zab'
 * import { kv } from 'seedbed/protocols/state-machines'
 * const server = zab({ stateMachine: kv, tickTime: 100, syncLimit: 3 })
 * typeof server // => 'function'
 * ```
 * @public
 */
export const zab = readyFactory(
  'zab',
  (options: ZabOptions, server: ZabClass = Zab): ProcessFactory<ZabMessage> & Makes<Zab> => {
    const filled = zabSettings(options)
    return (env: Env<ZabMessage>) => new server(env, filled)
  },
  { options: { stateMachine: LOG_SERVER_RULES.stateMachine, ...ZAB_RULES }, usual: { stateMachine: kv } },
)
