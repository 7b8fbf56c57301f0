import type { NodeId } from 'seedbed'
import { whyUnknown } from '../../replicated-log/commands.js'
import {
  applyConfigurationChange,
  type Configuration,
  countDifferentServers,
  listMembers,
  isSameConfiguration,
} from './configuration.js'
import { RaftMembership } from './membership.js'
import type { AppendEntriesReply, ChangeMembership } from '../messages.js'

/**
 * Changes of the configuration: one voter at a time (dissertation §4.1, with the correction of 2015), or any number through a
 * joint configuration (§4.3). New servers catch up first (§4.2.1).
 */
export abstract class RaftReconfiguration extends RaftMembership {
  /** Volatile, on leaders: the change in progress. */
  protected change: ChangeMembership | null = null
  /** Volatile, on leaders: the new servers that are catching up, and their current catch-up round. */
  protected joining: readonly NodeId[] = []
  protected catchUp = { round: 0, target: 0, slow: false }
  /**
   * Volatile, on leaders: the progress of each new server at the last check, and the backlog at the start of the last
   * round.
   */
  declare private joinProgress: { progress?: number[]; backlog?: number } | undefined

  protected handleChangeMembership(request: ChangeMembership): void {
    const { client, serial } = request
    if (this.role !== 'leader') {
      return this.env.send(client, { type: 'notLeader', serial, leader: this.leaderId })
    }
    if (this.change?.client === client && this.change.serial === serial) return
    const reason = this.whyInvalidChange(request)
    if (reason !== undefined) return this.env.send(client, { type: 'refused', serial, reason })
    if (!this.mayChange() || !this.isAllowed(this.targetOf(request))) {
      return this.answer(client, { serial, result: false })
    }
    this.change = request
    const known = listMembers(this.configuration!)
    const newVoters = this.targetOf(request).voters.filter((id) => !known.has(id) && id !== this.env.id)
    if (newVoters.length > 0) this.bringUpToDate(newVoters)
    else this.reconfigure()
  }

  /**
   * Returns why a change is invalid, or undefined. A member can be removed even if it is missing from this leader's list
   * of servers.
   */
  private whyInvalidChange({ add, learn, remove }: ChangeMembership): string | undefined {
    const servers = this.env.nodes('server')
    const removable = [...new Set([...servers, ...(this.members ?? [])])]
    return whyUnknown({ add, learn }, servers) ?? whyUnknown({ remove }, removable)
  }

  protected targetOf(request: ChangeMembership): Configuration {
    return applyConfigurationChange(this.configuration!, request)
  }

  /** One change at a time, none before this leader knows the commitIndex, and none during a leadership transfer (§3.10). */
  protected mayChange(): boolean {
    return (
      this.settings.membership !== 'fixed' &&
      this.configuration !== undefined &&
      this.change === null &&
      this.transfer === null &&
      this.configuration.outgoing === undefined &&
      this.configurationIndex <= this.commitIndex &&
      this.hasCommittedInTerm()
    )
  }

  /**
   * Returns whether this leader has committed an entry of its term. Without this condition, two leaders could each make
   * a change that the other does not know, and have majorities that do not overlap (Ongaro, "bug in single-server
   * membership changes", raft-dev, July 2015).
   */
  protected hasCommittedInTerm(): boolean {
    return this.knowsCommitIndex()
  }

  /** If one voter changes, any old and any new majority overlap. Larger changes need a joint configuration. */
  protected isAllowed({ voters }: Configuration): boolean {
    if (voters.length === 0) return false
    return (
      this.settings.membership === 'joint' || countDifferentServers(voters, this.configuration!.voters) <= 1
    )
  }

  /**
   * Sends the log to new servers before they count towards a majority. Otherwise, nothing could be committed until they
   * have it.
   */
  protected bringUpToDate(servers: readonly NodeId[]): void {
    this.joining = servers
    this.updatePeers()
    this.catchUp = { round: 0, target: 0, slow: false }
    this.awaitJoinProgress()
    this.beginCatchUpRound()
  }

  private awaitJoinProgress(): void {
    this.joinProgress = { ...this.joinProgress, progress: this.joining.map((id) => this.joinProgressOf(id)) }
    this.env.setTimer('catchUp', 10 * this.settings.electionTimeout[1])
  }

  /** Returns a number that changes with each entry and each piece of a snapshot that a server gets. */
  private joinProgressOf(id: NodeId): number {
    return this.matchIndex[id] + (this.outgoing[id]?.offset ?? 0)
  }

  /**
   * Abandons the change if a lagging new server, or every new server, has made no progress. There is no overall
   * deadline, because a large snapshot may take any time.
   */
  protected checkProgress(): void {
    const stalled = this.joining.filter(
      (id, i) => this.joinProgressOf(id) === this.joinProgress?.progress?.[i],
    )
    const isBehind = (id: NodeId): boolean => this.matchIndex[id] < this.catchUp.target
    if (stalled.length === this.joining.length || stalled.some(isBehind)) this.abandonChange()
    else this.awaitJoinProgress()
  }

  /** Each round replicates the entries that the log had when the round began. */
  protected beginCatchUpRound(): void {
    this.joinProgress = { ...this.joinProgress, backlog: this.log.lastIndex - this.catchUp.target }
    this.catchUp = { round: this.catchUp.round + 1, target: this.log.lastIndex, slow: false }
    this.env.setTimer('catchUpRound', this.settings.electionTimeout[0])
    for (const server of this.joining) this.sendAppendEntries(server)
  }

  protected catchUpIsSlow(): void {
    this.catchUp.slow = true
  }

  protected override followerMatches(follower: NodeId, reply: AppendEntriesReply): void {
    super.followerMatches(follower, reply)
    if (this.joining.includes(follower)) this.continueCatchUp()
  }

  /**
   * Ends the catch-up after a round that was shorter than an election timeout: the remaining entries delay the cluster
   * for no longer than that. After ten rounds, it goes on only while each round has fewer entries than the one before.
   */
  protected continueCatchUp(): void {
    const { target, slow, round } = this.catchUp
    if (this.joining.some((id) => this.matchIndex[id] < target)) return
    if (!slow) this.env.setTimer('reconfigure', 0)
    else if (round < 10 || this.log.lastIndex - target < (this.joinProgress?.backlog ?? 0))
      this.beginCatchUpRound()
    else this.abandonChange()
  }

  protected abandonChange(): void {
    if (this.joining.length > 0) this.endChange(false)
  }

  /** Makes the next step of a change: into the new configuration, or out of the joint one. */
  protected reconfigure(): void {
    if (this.role !== 'leader' || this.configuration === undefined) return
    if (this.configuration.outgoing !== undefined) {
      if (this.configurationIndex <= this.commitIndex) this.leaveJoint(this.configuration)
    } else if (this.change !== null && this.configurationIndex <= this.commitIndex) {
      const target = this.targetOf(this.change)
      this.appendConfiguration(this.firstStep(target))
      this.stopCatchUp()
    }
  }

  /** Voters are exchanged through a configuration in which both the old and the new must agree (§4.3). */
  protected firstStep(target: Configuration): Configuration {
    const { voters } = this.configuration!
    const joint = this.settings.membership === 'joint' && countDifferentServers(voters, target.voters) > 0
    return joint ? { ...target, outgoing: voters } : target
  }

  protected leaveJoint({ voters, learners }: Configuration): void {
    this.env.note('left-joint', { term: this.currentTerm })
    this.appendConfiguration({ voters, learners })
  }

  protected appendConfiguration(configuration: Configuration): void {
    this.env.note('configuration', { ...configuration, term: this.currentTerm })
    const index = this.log.lastIndex + 1
    this.persistEntries([Object.freeze({ index, term: this.currentTerm, command: null, configuration })])
    this.broadcastAppendEntries()
    this.advanceCommitIndex()
  }

  /**
   * Continues when a configuration is committed: makes the next step, answers the operator, or steps down if this
   * leader is no longer a member.
   */
  protected override commitUpTo(index: number): void {
    super.commitUpTo(index)
    if (this.role !== 'leader' || this.configuration === undefined) return
    if (this.configurationIndex > this.commitIndex) return
    if (this.configuration.outgoing !== undefined) this.env.setTimer('reconfigure', 0)
    else this.changeCommitted(this.configuration)
  }

  protected changeCommitted(configuration: Configuration): void {
    if (this.change !== null && isSameConfiguration(this.targetOf(this.change), configuration))
      this.endChange(true)
    if (!this.isVoter()) this.env.setTimer('removed', 0)
  }

  /** Steps down when the removal of this leader is committed. It leads until then (§4.2.2). */
  protected leaveCluster(): void {
    if (this.role !== 'leader' || this.isVoter() || this.configurationIndex > this.commitIndex) return
    this.env.note('leader-removed', { term: this.currentTerm })
    this.leaderId = null
    this.becomeFollower(this.currentTerm)
  }

  protected endChange(result: boolean): void {
    const { change } = this
    this.change = null
    this.stopCatchUp()
    if (change !== null) this.answer(change.client, { serial: change.serial, result })
  }

  protected stopCatchUp(): void {
    if (this.joining.length === 0) return
    this.joining = []
    this.updatePeers()
    this.env.cancelTimer('catchUp')
    this.env.cancelTimer('catchUpRound')
  }

  protected override speaksToo(id: NodeId): boolean {
    return this.joining?.includes(id) ?? false
  }
}
