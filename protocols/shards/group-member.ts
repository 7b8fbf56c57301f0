import type { Env, NodeId, Process } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import type { ClientRequest, ReplicatedLog } from 'seedbed/protocols/replicated-log'
import { amongMembers } from '../replicated-log/client.js'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import { type GroupId, replicaGroups, type ShardsSettings } from './configuration.js'
import type { ShardMessage } from './messages.js'

/** A server of any replicated log that shows its role. @internal */
export type GroupLog = Process & ReplicatedLog & { readonly role: string }

/**
 * A server of a replica group. Its log can use any protocol without changes, because the log sees only the members of the group.
 * @internal
 */
export abstract class GroupMember<
  Machine extends StateMachine = StateMachine,
> implements Process<ShardMessage> {
  readonly log: GroupLog

  constructor(
    protected readonly env: Env<ShardMessage>,
    protected readonly settings: ShardsSettings,
    readonly group: GroupId,
    stateMachine: () => Machine,
  ) {
    const members = this.membersOf(group)
    this.log = createProcess(settings.log(stateMachine), amongMembers(env, members)) as GroupLog
  }

  /** The state machine of the log, as far as this server has applied it. */
  get machine(): Machine {
    return this.log.stateMachine as Machine
  }

  get leads(): boolean {
    return this.log.role === 'leader'
  }

  start(): void {
    void this.log.start?.()
  }

  receive(message: ShardMessage, from: NodeId): void {
    void this.log.receive?.(message, from)
  }

  timeout(name: string): void {
    void this.log.timeout?.(name)
  }

  protected membersOf(group: GroupId): readonly NodeId[] {
    return replicaGroups(this.env.nodes('server'), this.settings.replicas)[group]
  }

  /**
   * Proposes a command of the group itself. No one waits for the answer: if the command is still needed, it is proposed again.
   * The serial number grows with the log, so that a command in progress is not appended twice.
   */
  protected propose(command: object, serial: number = this.log.appliedIndex + 1): void {
    const request: ClientRequest = {
      type: 'clientRequest',
      client: this.env.id,
      serial,
      command: command as Json,
    }
    void this.log.receive?.(request, this.env.id)
  }
}
