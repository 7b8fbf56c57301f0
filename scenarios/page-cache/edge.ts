import type { Env, NodeId, ProcessFactory } from 'seedbed'
import type { ReadThroughCacheOptions } from 'seedbed/protocols/cache'
import { type Context, remote, type Remote, type Result, Service, success } from 'seedbed/protocols/service'
import { CACHE_RULES } from '../../protocols/common/cache-rules.js'
import * as rule from '../../protocols/common/option-rules.js'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { type Page, type PageRequest, type PageSource, PageStore, type Path } from './page-store.js'

/** Options of a cache of web pages. @public */
export interface EdgeOptions extends ReadThroughCacheOptions {
  /** The node from which it gets missing pages: the site or another cache. */
  readonly from: NodeId
}

/** A cache of web pages, for users or for other caches. @internal */
export class Edge extends Service {
  private readonly pages: PageStore
  private readonly source: Remote<PageSource>
  /** The last request for each entry. The cache repeats it to fill the entry. */
  private readonly requests = new Map<string, PageRequest>()
  /** Entries that are never filled, because each user has a different page. */
  private readonly personal = new Set<string>()

  constructor(env: Env, options: EdgeOptions, store: typeof PageStore) {
    super(env)
    this.source = remote<PageSource>(env, options.from, { timeout: 200 })
    this.pages = new store(env, options, async (key, context) => {
      const page = await this.source.get(this.requests.get(key)!, context)
      return page.ok ? success({ value: page.value, version: page.value.edition }) : page
    })
  }

  async get(request: PageRequest, context: Context): Promise<Result<Page>> {
    const key = this.pages.keyOf(request)
    if (!this.personal.has(key)) {
      this.requests.set(key, request)
      const found = await this.pages.get(key, context)
      if (!found.ok) return found
      const { value: page } = found.value
      if (this.pages.isForAll(page)) return success(page)
      this.personal.add(key)
    }
    return this.source.get(request, context)
  }

  purge({ path, edition }: { readonly path: Path; readonly edition: number }): void {
    this.pages.purge(path, edition)
  }
}

/** Creates caches of web pages. @public */
export const edgeServer = readyFactory(
  'edgeServer',
  (options: EdgeOptions, store: typeof PageStore = PageStore): ProcessFactory =>
    (env: Env) =>
      new Edge(env, options, store),
  { options: { ...CACHE_RULES, from: rule.required(rule.string) } },
)

/** The caches that users connect to. @internal */
export const edges: readonly NodeId[] = ['edge-1', 'edge-2', 'edge-3']

/** The cache between the edges and the site. @internal */
export const shield: NodeId = 'shield'
