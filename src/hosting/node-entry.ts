/** The entry `seedbed/node`: programs in Node and Go, and those for Maelstrom. */
export { answersEveryRequest, answersWithoutErrors, staysUp } from './programs/checks.js'
export { withVariables } from '../runs/secrets/references.js'
export { client, type ClientOptions, type ClientSite } from './programs/client.js'
export { cluster, type ClusterOptions } from './cluster/cluster.js'
export type { ClusterMember } from './cluster/cluster-member.js'
export { asyncStore, type AsyncStore } from './cluster/storage/async-store.js'
export { memberClient, type MemberClientOptions } from './cluster/member-client.js'
export {
  deployment,
  scaling,
  type DeploymentOptions,
  type ScalingOptions,
} from './programs/deployment/deployment.js'
export type { ProgramVersion, ReplicatedProgram } from './programs/deployment/replicated.js'
export type { DeploymentStrategy } from './programs/deployment/rollout.js'
export { failover } from './programs/failover.js'
export { goTestScenario } from './programs/go-test.js'
export {
  maelstrom,
  type MaelstromOptions,
  type MaelstromParts,
  type MaelstromService,
  type MaelstromWorkload,
} from './maelstrom/maelstrom.js'
export { maelstromScenario } from './maelstrom/scenario.js'
export type { MaelstromTopology } from './maelstrom/maelstrom.js'
export type { ProgramOptions } from './machine/options.js'
export { oidcIssuer } from './programs/oidc-issuer.js'
export { inProduction, inProductionWith } from './programs/production.js'
export { programs, type ProgramFile } from './programs/programs.js'
export type { SetUpStep } from './programs/set-up.js'
export { signedWebhook } from './programs/signed-webhook.js'
export { smokeTest, type SmokeTestOptions } from './runs/smoke/expectations.js'
export { specialDates } from './programs/special-dates.js'
export {
  requestsTo,
  stub,
  type StubAnswer,
  type StubOptions,
  type StubRequest,
  type StubResponse,
} from './programs/stub.js'
export { syncDevices, type SyncDevicesOptions } from './sync/sync-devices.js'
export { visitors, type VisitorRequest, type VisitorsOptions } from './programs/visitors.js'
