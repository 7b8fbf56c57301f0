/** The parts of this module that other bundles of the package use. Users cannot import them. */
export { Declarations, withFields } from './trial/declarations.js'
export { trialOf } from './trial/trial.js'
