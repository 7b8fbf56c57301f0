export {
  certificateAuthority,
  CertificateAuthority,
  securedService,
  SecuredService,
  type Certificate,
  type IssuerCertificate,
  type SecuredAnswer,
  type SecuredRequest,
  type SecuredServiceOptions,
  type SigningRequest,
} from './certificates.js'
export type {
  ConfigPart,
  ConfigUpdate,
  MeshConfig,
  Subscribe,
  WebAnswer,
  WebRequest,
  Weight,
} from './config.js'
export { ControlPlane, controlPlane, type ControlPlaneOptions, type MeshCommand } from './control-plane.js'
export { type HostRequest, MeshHost, type RunVersions } from './host.js'
export { requestsFindAHost, schemaFitsPrograms } from './invariants/index.js'
export { MeshProxy, meshProxy } from './proxy.js'
export {
  releasePipeline,
  ReleasePipeline,
  type PipelineCommand,
  type ReleasePipelineOptions,
} from './releases.js'
export type { Migration, SchemaDatabase } from './schema.js'
