import type { KafkaBroker } from '../broker.js'
import type { Handlers } from '../conversation.js'
import type { GroupCoordinator } from '../groups/coordinator.js'
import type { Group } from '../groups/group.js'
import type { TransactionCoordinator } from '../transactions/coordinator.js'
import { errors } from '../wire/errors.js'
import type { Request, Response } from '../wire/messages.js'
import { eachPartition, eachPartitionLater } from './each.js'

type GroupRequests =
  | 'JoinGroup'
  | 'SyncGroup'
  | 'Heartbeat'
  | 'LeaveGroup'
  | 'OffsetCommit'
  | 'OffsetFetch'
  | 'ListGroups'
  | 'DescribeGroups'
  | 'DeleteGroups'

/** Handles the requests of consumer groups. */
export function groupHandlers(
  { settings: { minSession, maxSession } }: KafkaBroker,
  coordinator: GroupCoordinator,
  transactions: TransactionCoordinator,
): Pick<Handlers, GroupRequests> {
  /** Returns the error of a broker that is not the coordinator, or does not know all groups yet. */
  const refusal = (): number => {
    if (!coordinator.leads) return errors.NOT_COORDINATOR
    return coordinator.isReady ? errors.NONE : errors.COORDINATOR_LOAD_IN_PROGRESS
  }
  const offsets = (group: string, topics: Request<'OffsetFetch'>['topics'], requireStable: boolean) => {
    const error = refusal()
    const asked = topics ?? (error === errors.NONE ? allOf(coordinator, group) : [])
    const found = eachPartition(asked, (topic, index) => {
      if (requireStable && transactions.isUnstable(group, topic, index))
        return { offset: -1, leaderEpoch: -1, error: errors.UNSTABLE_OFFSET_COMMIT }
      const {
        offset = -1,
        leaderEpoch = -1,
        metadata = '',
      } = (error === errors.NONE ? coordinator.committed(group, topic, index) : undefined) ?? {}
      return { offset, leaderEpoch, metadata, error }
    })
    return { error, topics: found }
  }

  return {
    JoinGroup(request, asker, version) {
      const { group, member, sessionTimeout } = request
      const error = refusal()
      if (error !== errors.NONE) return { error, member }
      if (group === '') return { error: errors.INVALID_GROUP_ID, member }
      if (sessionTimeout < minSession || sessionTimeout > maxSession)
        return { error: errors.INVALID_SESSION_TIMEOUT, member }
      if (member !== '' && coordinator.find(group) === undefined)
        return { error: errors.UNKNOWN_MEMBER_ID, member }
      return coordinator.group(group).join(request, asker, version)
    },
    SyncGroup(request) {
      const error = refusal()
      if (error !== errors.NONE) return { error }
      return coordinator.find(request.group)?.sync(request) ?? { error: errors.UNKNOWN_MEMBER_ID }
    },
    Heartbeat(request) {
      const error = refusal()
      if (error !== errors.NONE) return { error }
      return { error: coordinator.find(request.group)?.heartbeat(request) ?? errors.UNKNOWN_MEMBER_ID }
    },
    LeaveGroup({ group: id, member, members }, _asker, version) {
      const error = refusal()
      if (error !== errors.NONE) return { error }
      const group = coordinator.find(id)
      const leave = (one: Parameters<Group['leave']>[0]): number =>
        group?.leave(one) ?? errors.UNKNOWN_MEMBER_ID
      if (version < 3) return { error: leave({ member, instance: null }) }
      return { members: members.map((one) => ({ ...one, error: leave(one) })) }
    },
    async OffsetCommit({ group: id, topics, ...named }): Promise<Response<'OffsetCommit'>> {
      const isUnknown = named.generation >= 0 && coordinator.find(id) === undefined
      const ofGroup =
        refusal() || (isUnknown ? errors.ILLEGAL_GENERATION : coordinator.group(id).errorOfCommit(named))
      return {
        topics: await eachPartitionLater(
          topics,
          async (topic, partition, { offset, leaderEpoch, metadata }) => {
            const error = ofGroup || coordinator.errorOfOffset(topic, partition, metadata)
            if (error !== errors.NONE) return { error }
            const isSaved = await coordinator.commit({
              group: id,
              topic,
              partition,
              offset,
              leaderEpoch,
              metadata,
            })
            return { error: isSaved ? errors.NONE : errors.NOT_COORDINATOR }
          },
        ),
      }
    },
    OffsetFetch({ group, topics, groups, requireStable }, _asker, version) {
      if (version < 8) return offsets(group, topics, requireStable)
      return {
        groups: groups.map((one) => ({ group: one.group, ...offsets(one.group, one.topics, requireStable) })),
      }
    },
    ListGroups({ states }) {
      const error = refusal()
      // Clients ask all brokers. Those that coordinate no group return an empty list.
      if (error !== errors.NONE) return { groups: [] }
      const wanted = states.map((state) => state.toLowerCase())
      const found = coordinator.all.filter(
        ({ state }) => wanted.length === 0 || wanted.includes(state.toLowerCase()),
      )
      return { groups: found.map(({ id, type, state }) => ({ group: id, type, state })) }
    },
    DescribeGroups({ groups }) {
      const error = refusal()
      return {
        groups: groups.map((id) => {
          const group = coordinator.find(id)
          if (error !== errors.NONE || group === undefined) return { error, group: id, state: 'Dead' }
          const { state, type } = group
          const protocol = state === 'Stable' ? group.protocol : ''
          const members = [...group.members.values()].map(({ record, assignment }) => ({
            member: record.id,
            instance: record.instance ?? null,
            clientId: record.clientId,
            host: `/${record.address.replace(/:\d+$/, '')}`,
            metadata:
              group.state === 'Stable'
                ? record.protocols.find(({ name }) => name === protocol)?.metadata
                : '',
            assignment: state === 'Stable' ? assignment : '',
          }))
          return { group: id, state, type, protocol, members }
        }),
      }
    },
    async DeleteGroups({ groups }) {
      const results = groups.map(async (id) => {
        const group = coordinator.find(id)
        let error = refusal()
        if (error === errors.NONE && group === undefined) error = errors.GROUP_ID_NOT_FOUND
        else if (error === errors.NONE && group!.members.size > 0) error = errors.NON_EMPTY_GROUP
        else if (error === errors.NONE && !(await coordinator.delete(id))) error = errors.NOT_COORDINATOR
        return { group: id, error }
      })
      return { results: await Promise.all(results) }
    },
  }
}

/** Returns all partitions for which a group has committed an offset. */
function allOf(coordinator: GroupCoordinator, group: string): NonNullable<Request<'OffsetFetch'>['topics']> {
  const partitions = new Map<string, number[]>()
  for (const { topic, partition } of coordinator.offsetsOf(group))
    partitions.set(topic, [...(partitions.get(topic) ?? []), partition])
  return [...partitions].map(([name, all]) => ({ name, partitions: all }))
}
