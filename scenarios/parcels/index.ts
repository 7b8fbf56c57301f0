export { parcels } from './parcels.js'
export { Tracking, trackingServer, type Scan } from './tracking.js'
export { Terminal, terminalServer } from './terminal.js'
export { Mailer, mailServer, type Notice } from './mailer.js'
