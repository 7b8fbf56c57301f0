/** The parts of this module that other bundles of the package use. Users cannot import them. */
export { findFlow } from './flow/find-flow.js'
export { orGuess } from './flow/text.js'
export { findRacesWith } from './find-races.js'
export { RaceRunner } from './runner.js'
