export { defineServer, type Server, type ServerDefinition } from './define-server.js'
export { option, type ServerOption } from './option.js'
export { asData, ReceivedLog } from './received-log.js'
export type { DataRow, DataStatement, DataTables, ServerData, StatementReader } from './server-data.js'
export {
  type Peer,
  type PeerHandler,
  ServerProcess,
  type Uplink,
  type UplinkHandler,
} from './server-process.js'
export { type ServerHost, type ServerProgram, serverProgram, setUpOf } from './server-program.js'
export type { SetUpState } from '../../runs/scenario/set-up.js'
export type { HostEnv } from '../../engine/kernel/index.js'
export type { Effects } from '../machine/effects.js'
export { asText, type DecodedMessage, type MessageFormat } from '../../engine/trace/message-format.js'
export {
  /** @public */
  formatValue as shown,
  /** @public */
  unknownWord,
} from '../../engine/input/index.js'
export {
  canJudge,
  checkName,
  deliveryChecks,
  isConfirmed,
  keepsConfirmed,
  tablesUsedBy,
  type Delivery,
  type DeliveryChecks,
  type KeepsConfirmedOptions,
  type SentMessage,
  type TableAccess,
} from './checks/index.js'
export {
  cachedTemplate,
  giveUp,
  Installations,
  InstalledServer,
  outsideHandlers,
  Pauses,
  ServerChannel,
  ServerPool,
  waitUntil,
  type Installation,
  type InstallationsOptions,
  type InstalledServerOptions,
  type StartOptions,
} from './installed/index.js'
