import type { Family } from '../../protocols/family.js'
import { tradingMutants } from './mutants.js'
import { trading, tradingReusedFlag } from './index.js'

export const family: Family = { scenarios: [trading, tradingReusedFlag], mutants: tradingMutants }
