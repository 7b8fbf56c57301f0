import type { Family } from '../family.js'
import { meshMutants } from './mutants/index.js'
import { meshScenarios } from './scenarios.js'

export const family: Family = { scenarios: meshScenarios, mutants: meshMutants }
