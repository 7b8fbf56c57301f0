export {
  /** @public */
  outsideHandlers,
} from '../../../engine/kernel/guard/index.js'
export { cachedTemplate } from './cached-template.js'
export { giveUp } from './give-up.js'
export { installCommand } from './install-command.js'
export { ServerChannel } from './server-channel.js'
export { type Installation, Installations, type InstallationsOptions } from './installations.js'
export { InstalledServer, type InstalledServerOptions, type StartOptions } from './installed-server.js'
export { Pauses } from './pauses.js'
export { ServerPool } from './server-pool.js'
export { waitUntil } from './wait-until.js'
