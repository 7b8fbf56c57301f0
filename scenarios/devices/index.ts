export { devices } from './devices.js'
export { Device, meterDevice } from './device.js'
export { Ingest, ingestServer, type Shown, type Reading } from './ingest.js'
