import type { KafkaBroker } from '../broker.js'
import type { KafkaView } from '../controller.js'
import { errors } from '../wire/errors.js'
import { Group, type GroupRecord } from './group.js'

/** A committed offset, as the coordinator stores it: the group has finished all messages before it. */
export interface CommittedOffset {
  readonly group: string
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string | null
}

/** The longest metadata of an offset, characters: `offset.metadata.max.bytes`. */
const METADATA = 4096

const groupKey = (group: string): string => `group ${group}`
/** Returns the key of an offset in the coordinator's partition. */
export const offsetKey = ({
  group,
  topic,
  partition,
}: Pick<CommittedOffset, 'group' | 'topic' | 'partition'>): string =>
  `offset ${JSON.stringify([group, topic, partition])}`

/** The consumer groups of a cluster. The broker that leads the partition with their state is the coordinator of all groups. */
export class GroupCoordinator {
  private readonly groups = new Map<string, Group>()
  private epoch = 0
  private isLoaded = false
  /** The topics at the last search for offsets of deleted topics. */
  private topics: KafkaView['topics'] | undefined

  constructor(private readonly broker: KafkaBroker) {
    broker.watchers.add(() => this.follow())
  }

  /** Whether this broker is the coordinator. */
  get leads(): boolean {
    return this.broker.table.leads
  }

  /** Whether it knows all groups. */
  get isReady(): boolean {
    return this.isLoaded
  }

  get all(): readonly Group[] {
    return [...this.groups.values()]
  }

  find(id: string): Group | undefined {
    return this.groups.get(id)
  }

  group(id: string): Group {
    let group = this.groups.get(id)
    if (group === undefined) this.groups.set(id, (group = this.create(id)))
    return group
  }

  /** Returns the error for an offset that no group can commit. */
  errorOfOffset(topic: string, partition: number, metadata: string | null): number {
    if (!this.broker.hasPartition(topic, partition)) return errors.UNKNOWN_TOPIC_OR_PARTITION
    return (metadata ?? '').length > METADATA ? errors.OFFSET_METADATA_TOO_LARGE : errors.NONE
  }

  commit(offset: CommittedOffset): Promise<boolean> {
    return this.broker.table.put(offsetKey(offset), { ...offset, metadata: offset.metadata ?? '' })
  }

  committed(group: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.broker.table.get(offsetKey({ group, topic, partition }))
  }

  /** Returns all committed offsets of a group. */
  offsetsOf(group: string): readonly CommittedOffset[] {
    return this.offsets.filter((one) => one.group === group)
  }

  async delete(id: string): Promise<boolean> {
    const { table } = this.broker
    this.groups.get(id)?.close()
    this.groups.delete(id)
    const keys = [groupKey(id), ...this.offsetsOf(id).map(offsetKey)]
    const removed = await Promise.all(keys.map((key) => table.put(key, null)))
    return removed.every(Boolean)
  }

  private get offsets(): readonly CommittedOffset[] {
    const rows = [...this.broker.table.all].filter(([key]) => key.startsWith('offset '))
    return rows.map(([, value]) => value as unknown as CommittedOffset)
  }

  /** Removes the offsets of topics that were deleted. A topic with the same name may exist again. */
  private forgetDeleted(): void {
    const { cluster, table } = this.broker
    const before = this.topics ?? cluster.topics
    if (this.topics === cluster.topics) return
    this.topics = cluster.topics
    for (const offset of this.offsets) {
      const [old, current] = [before, cluster.topics].map((topics) => topics[offset.topic]?.createdBy)
      if (current === undefined || (old !== undefined && old !== current))
        void table.put(offsetKey(offset), null)
    }
  }

  /** Loads the groups when this broker becomes the coordinator, and forgets them when another one does. */
  private follow(): void {
    const { table } = this.broker
    if (table.state.epoch !== this.epoch) {
      this.epoch = table.state.epoch
      this.isLoaded = false
      this.topics = undefined
      for (const group of this.groups.values()) group.close()
      this.groups.clear()
    }
    if (table.isLoaded) this.forgetDeleted()
    if (this.isLoaded || !table.isLoaded) return
    this.isLoaded = true
    for (const [key, value] of table.all)
      if (key.startsWith('group ')) {
        const id = key.slice('group '.length)
        this.groups.set(id, this.create(id, value as unknown as GroupRecord))
      }
  }

  private create(id: string, record?: GroupRecord): Group {
    const { machine, settings, table } = this.broker
    const save = (next: GroupRecord): Promise<boolean> => table.put(groupKey(id), next)
    return new Group(id, { machine, rebalanceDelay: settings.rebalanceDelay, save }, record)
  }
}
