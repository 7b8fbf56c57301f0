/** The parts of this module that other bundles of the package use. Users cannot import them. */
export { goTestPackages } from './programs/go-test.js'
