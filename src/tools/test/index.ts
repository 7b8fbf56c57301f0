export { assertPasses, SimulationFailure, type AssertPassesOptions } from './assert-passes.js'
export type { Home } from '../campaign/scenario-module.js'
