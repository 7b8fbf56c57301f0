import { pageCache, pageCacheNewRule } from './page-cache.js'

export { pageCache, pageCacheNewRule }
export { edgeServer, type EdgeOptions } from './edge.js'
export { PageStore, type Page, type PageRequest, type Path } from './page-store.js'
export { Site, siteServer, type Edition } from './site.js'

/** All scenarios of web pages in caches. @internal */
export const pageCacheScenarios = [pageCache, pageCacheNewRule] as const
