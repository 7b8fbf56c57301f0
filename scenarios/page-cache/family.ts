import type { Family } from '../../protocols/family.js'
import { pageCacheMutants } from './mutants.js'
import { pageCache, pageCacheNewRule } from './index.js'

export const family: Family = { scenarios: [pageCache, pageCacheNewRule], mutants: pageCacheMutants }
