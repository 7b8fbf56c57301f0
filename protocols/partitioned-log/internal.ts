/** The parts of this module that other bundles of the package use. Users cannot import them. */
export { logFile } from './partition-log.js'
