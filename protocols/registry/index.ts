export {
  Discovery,
  type DiscoveryChange,
  WatchDiscovery,
  type WatchDiscoveryOptions,
  DnsDiscovery,
  type DnsDiscoveryOptions,
} from './discovery.js'
export { Registration, type RegistrationOptions } from './instance.js'
export { RegistryAgent, registryAgent, InstanceHealth } from './agent.js'
export { RegistryCatalogue, registryCatalogue } from './catalogue.js'
export { nameResolver, type NameResolverOptions } from './name-resolver.js'
export type {
  RegistryAgentOptions,
  RegistryAgentSettings,
  RegistryCatalogueOptions,
  RegistryCatalogueSettings,
} from './options.js'
export type {
  AgentList,
  CheckStatus,
  HealthAnswer,
  HealthQuery,
  NameAnswer,
  ServiceDefinition,
  ServiceInstance,
} from './messages.js'
export { registryInvariants } from './invariants.js'
