import type { BrokerSettings, Configs } from './replica.js'

/** Kafka's value for "never", the largest number of 64 bits. */
const NEVER = '9223372036854775807'

type Rule = (value: string) => boolean

const integer =
  (least = -Infinity, most = Number(NEVER)): Rule =>
  (value) =>
    /^[+-]?\d+$/.test(value) && Number(value) >= least && Number(value) <= most
const small = (least: number): Rule => integer(least, 2 ** 31 - 1)
const matches =
  (pattern: RegExp): Rule =>
  (value) =>
    pattern.test(value)
const flag = matches(/^(true|false)$/i)
const replicas = matches(/^(\*|(\d+:\d+\s*,?\s*)*)$/)

/** All configurations of a topic, with their defaults and allowed values, from Kafka's `LogConfig`. */
const CONFIGS: Readonly<Record<string, readonly [initial: string, allows: Rule]>> = {
  'cleanup.policy': ['delete', matches(/^((compact|delete)\s*(,\s*|$))*$/)],
  'compression.gzip.level': ['-1', integer(-1, 9)],
  'compression.lz4.level': ['9', integer(1, 17)],
  'compression.type': ['producer', matches(/^(producer|uncompressed|gzip|snappy|lz4|zstd)$/)],
  'compression.zstd.level': ['3', integer(-131_072, 22)],
  'delete.retention.ms': ['86400000', integer(0)],
  'file.delete.delay.ms': ['60000', integer(0)],
  'flush.messages': [NEVER, integer(1)],
  'flush.ms': [NEVER, integer(0)],
  'follower.replication.throttled.replicas': ['', replicas],
  'index.interval.bytes': ['4096', small(0)],
  'leader.replication.throttled.replicas': ['', replicas],
  'local.retention.bytes': ['-2', integer(-2)],
  'local.retention.ms': ['-2', integer(-2)],
  'max.compaction.lag.ms': [NEVER, integer(1)],
  'max.message.bytes': ['1048588', small(0)],
  'message.downconversion.enable': ['true', flag],
  'message.format.version': ['3.0-IV1', matches(/^\d+\.\d+/)],
  'message.timestamp.after.max.ms': [NEVER, integer(0)],
  'message.timestamp.before.max.ms': [NEVER, integer(0)],
  'message.timestamp.difference.max.ms': [NEVER, integer(0)],
  'message.timestamp.type': ['CreateTime', matches(/^(CreateTime|LogAppendTime)$/)],
  'min.cleanable.dirty.ratio': ['0.5', (value) => value !== '' && Number(value) >= 0 && Number(value) <= 1],
  'min.compaction.lag.ms': ['0', integer(0)],
  'min.insync.replicas': ['1', small(1)],
  preallocate: ['false', flag],
  'remote.log.copy.disable': ['false', flag],
  'remote.log.delete.on.disable': ['false', flag],
  // Brokers without tiered storage reject true.
  'remote.storage.enable': ['false', matches(/^false$/i)],
  'retention.bytes': ['-1', integer()],
  'retention.ms': ['604800000', integer(-1)],
  'segment.bytes': ['1073741824', small(14)],
  'segment.index.bytes': ['10485760', small(4)],
  'segment.jitter.ms': ['0', integer(0)],
  'segment.ms': ['604800000', integer(1)],
  'unclean.leader.election.enable': ['false', flag],
}

/** Kafka compacts only closed segments. Below these values, it closes them within a run. */
const CLOSES_SOON = { 'segment.ms': 3_600_000, 'max.compaction.lag.ms': 3_600_000, 'segment.bytes': 2 ** 20 }

/** Returns the configuration of a topic that has none of its own. */
export const defaultConfigs = (settings: BrokerSettings): Configs => ({
  ...Object.fromEntries(Object.entries(CONFIGS).map(([name, [initial]]) => [name, initial])),
  'flush.messages': settings.flushMessages === Infinity ? NEVER : String(settings.flushMessages),
  'max.message.bytes': String(settings.maxBytes),
  'min.insync.replicas': String(settings.minInSync),
  'unclean.leader.election.enable': String(settings.uncleanElection),
})

/** Returns the configurations of a request, sorted by name. Those without a value are left out. */
export const configsOf = (
  entries: readonly { readonly name: string; readonly value: string | null }[],
): Configs =>
  Object.fromEntries(
    entries
      .flatMap(({ name, value }) => (value === null ? [] : [[name, value.trim()] as const]))
      .sort(([a], [b]) => (a < b ? -1 : Number(a > b))),
  )

/** Returns a value of a topic that does not depend on the settings of the brokers. */
export const settingOf = (configs: Configs, name: string): string => configs[name] ?? CONFIGS[name][0]

/** Returns whether Kafka keeps only the newest message of each key. */
export const isCompacted = (configs: Configs): boolean =>
  settingOf(configs, 'cleanup.policy').includes('compact')

/** Returns Kafka's message for the first invalid name or value, if there is one. */
export function problemOf(configs: Configs): string | undefined {
  for (const [name, value] of Object.entries(configs)) {
    if (!Object.hasOwn(CONFIGS, name)) return `Unknown topic config name: ${name}`
    if (!CONFIGS[name][1](value)) return `Invalid value ${value} for configuration ${name}`
  }
  if (Number(configs['min.compaction.lag.ms']) > Number(configs['max.compaction.lag.ms']))
    return 'conflict topic config setting min.compaction.lag.ms > max.compaction.lag.ms'
  return undefined
}

/** Returns the feature that a valid configuration needs and these brokers lack, if there is one. */
export function missingFor(configs: Configs): string | undefined {
  const compression = configs['compression.type']
  if (['snappy', 'lz4', 'zstd'].includes(compression)) return `compression.type=${compression} of a topic`
  const [name] = Object.entries(CLOSES_SOON).find(([one, least]) => Number(configs[one]) < least) ?? []
  return name !== undefined && isCompacted(configs) ? `compaction with ${name}=${configs[name]}` : undefined
}
