export { pageCache, pageCacheNewRule } from './page-cache.js'
export { edgeServer, type EdgeOptions } from './edge.js'
export { PageStore, type Page, type PageRequest, type Path } from './page-store.js'
export { Site, siteServer, type Edition } from './site.js'
