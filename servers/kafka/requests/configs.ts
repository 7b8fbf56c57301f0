import type { KafkaBroker } from '../broker.js'
import type { Handlers } from '../conversation.js'
import type { Configs } from '../replica.js'
import { configsOf, defaultConfigs, missingFor, problemOf } from '../topic-configs.js'
import { errors } from '../wire/errors.js'
import type { Request } from '../wire/messages.js'

/** The types of resources. */
const [TOPIC, BROKER] = [2, 4]
/** The sources of a value. */
const [OWN, DEFAULT] = [1, 5]
/** The operations of `IncrementalAlterConfigs`. The fourth one removes items from a list. */
const [SET, DELETE, APPEND] = [0, 1, 2]
/** The time for which a change waits for the controller, ms. These requests have no time limit of their own. */
const TIMEOUT = 30_000

interface Resource {
  readonly type: number
  readonly name: string
}

type Change = Request<'IncrementalAlterConfigs'>['resources'][number]['configs'][number]

/** Handles the requests about the configuration of topics and brokers. */
export function configHandlers(
  broker: KafkaBroker,
): Pick<Handlers, 'DescribeConfigs' | 'AlterConfigs' | 'IncrementalAlterConfigs'> {
  const defaults = defaultConfigs(broker.settings)

  /** Returns the error for a resource that is not an existing topic. */
  const refusal = ({ type, name }: Resource) => {
    if (type !== TOPIC)
      return {
        type,
        name,
        error: errors.INVALID_REQUEST,
        message: broker.refuse('the configuration of resources other than topics'),
      }
    if (Object.hasOwn(broker.cluster.topics, name)) return undefined
    return { type, name, error: errors.UNKNOWN_TOPIC_OR_PARTITION }
  }

  const alter = async (resource: Resource, validateOnly: boolean, next: (before: Configs) => Configs) => {
    const { type, name } = resource
    const refused = refusal(resource)
    if (refused !== undefined) return refused
    const configs = next(broker.cluster.topics[name].configs ?? {})
    const message = rejectionOf(broker, configs)
    if (message !== undefined) return { type, name, error: errors.INVALID_CONFIG, message }
    const isDone = validateOnly || (await broker.configureTopic(name, configs, TIMEOUT))
    return { type, name, error: isDone ? errors.NONE : errors.REQUEST_TIMED_OUT }
  }

  return {
    DescribeConfigs: ({ resources }) => ({
      resources: resources.map(({ type, name, names }) => {
        if (type === BROKER) return { type, name, configs: described(brokerConfigs(broker), {}, names) }
        const own = (): Configs => broker.cluster.topics[name].configs ?? {}
        return refusal({ type, name }) ?? { type, name, configs: described(defaults, own(), names) }
      }),
    }),

    // This request replaces the whole configuration: values that it leaves out return to their defaults.
    AlterConfigs: async ({ resources, validateOnly }) => ({
      resources: await Promise.all(
        resources.map((one) => alter(one, validateOnly, () => configsOf(one.configs))),
      ),
    }),

    IncrementalAlterConfigs: async ({ resources, validateOnly }) => ({
      resources: await Promise.all(
        resources.map((one) => alter(one, validateOnly, (before) => changed(before, one.configs, defaults))),
      ),
    }),
  }
}

/** Returns the message for a configuration that is invalid or not simulated. */
export function rejectionOf(broker: KafkaBroker, configs: Configs): string | undefined {
  const missing = missingFor(configs)
  return problemOf(configs) ?? (missing && broker.refuse(missing))
}

/** Returns the entries with these names, or all if there is no name. */
const described = (defaults: Configs, own: Configs, names: readonly string[]) =>
  Object.entries({ ...defaults, ...own })
    .filter(([name]) => names.length === 0 || names.includes(name))
    .map(([name, value]) => ({ name, value, isDefault: !(name in own), source: name in own ? OWN : DEFAULT }))

function changed(before: Configs, changes: readonly Change[], defaults: Configs): Configs {
  const after: Record<string, string | null> = { ...before }
  for (const { name, operation, value } of changes) {
    if (operation === SET || operation === DELETE) {
      after[name] = operation === SET ? value : null
      continue
    }
    const [old, given] = [after[name] ?? defaults[name], value].map((list) => (list ? list.split(',') : []))
    const items = operation === APPEND ? [...old, ...given] : old.filter((item) => !given.includes(item))
    after[name] = [...new Set(items)].join()
  }
  return configsOf(Object.entries(after).map(([name, value]) => ({ name, value })))
}

const brokerConfigs = ({ settings }: KafkaBroker): Configs => ({
  'auto.create.topics.enable': String(settings.autoCreate),
  'default.replication.factor': String(settings.replicationFactor),
  'group.initial.rebalance.delay.ms': String(settings.rebalanceDelay),
  'group.max.session.timeout.ms': String(settings.maxSession),
  'group.min.session.timeout.ms': String(settings.minSession),
  'message.max.bytes': String(settings.maxBytes),
  'min.insync.replicas': String(settings.minInSync),
  'num.partitions': String(settings.numPartitions),
  'transaction.max.timeout.ms': String(settings.maxTransaction),
  'unclean.leader.election.enable': String(settings.uncleanElection),
})
