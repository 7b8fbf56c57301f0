export * from './certificates.js'
export { MeshClient, SecuredVisitor } from './client.js'
export * from './config.js'
export {
  ControlPlane,
  controlPlane,
  type ControlPlaneOptions,
  type MeshCommand,
  type RolloutState,
} from './control-plane.js'
export { type HostRequest, MeshHost, type RunVersions } from './host.js'
export * from './invariants/index.js'
export { meshMutants } from './mutants/index.js'
export { MeshProxy, meshProxy } from './proxy.js'
export * from './releases.js'
export * from './schema.js'
