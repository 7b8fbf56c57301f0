import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { remote, Service, type Context, type Failure, type ServiceOptions } from 'seedbed/protocols/service'
import * as rule from '../../protocols/common/option-rules.js'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { type Edge, edges, shield } from './edge.js'
import { type Page, type PageRequest, type Path, personalPaths } from './page-store.js'

/** A new version of a page. @internal */
export interface Edition {
  readonly path: Path
  /** Identifies the edition. A repeated request with the same name changes nothing. */
  readonly name: string
}

/** The time that the site needs for a page, ms, and the probability that its database does not answer. */
const RENDERING = 4
const TROUBLE = 0.04

/** The site behind the caches. It logs users in, and makes pages for all users or for one. @public */
export class Site extends Service {
  /** The logged-in users, by cookie. After a restart all users must log in again. */
  private readonly sessions = new Map<string, string>()
  private readonly editions = new Map<Path, string[]>()
  private readonly journal = new Journal<Edition>(this.env.disk, 'editions', ({ path, name }) =>
    this.editions.set(path, [...this.editionsOf(path), name]),
  )

  start(): void {
    this.journal.open()
  }

  /** Returns a new cookie. */
  logIn(user: string): string {
    const session = `${user}-${this.env.random('session').int(0, 1e9)}`
    this.sessions.set(session, user)
    return session
  }

  async get(request: PageRequest): Promise<Page> {
    const page = this.make(request)
    await this.env.sleep(RENDERING)
    return page
  }

  /** Publishes an edition. Returns its number when no cache has an older one any more. */
  async publish(edition: Edition, context: Context): Promise<number | Failure> {
    const { path, name } = edition
    if (!this.editionsOf(path).includes(name)) this.journal.commit(edition)
    const number = this.editionsOf(path).indexOf(name) + 1
    for (const tier of this.tiers())
      await Promise.all(tier.map((cache) => this.purge(cache, path, number, context)))
    return context.ended ?? number
  }

  /** The order of purges. The shield comes first, because a purged edge is filled from it. */
  protected tiers(): readonly (readonly NodeId[])[] {
    return [[shield], edges]
  }

  /** Repeats the request until the cache has answered. */
  protected async purge(cache: NodeId, path: Path, edition: number, context: Context): Promise<void> {
    const edge = remote<Edge>(this.env, cache, { timeout: 50 })
    while (context.ended === undefined && !(await edge.purge({ path, edition }, context)).ok)
      await this.env.sleep(20)
  }

  private make({ path, language, session }: PageRequest): Page {
    const isPersonal = (personalPaths as readonly Path[]).includes(path)
    const user = isPersonal ? (this.sessions.get(session ?? '') ?? null) : null
    const failed = this.env.random('database').chance(TROUBLE)
    return {
      status: failed ? 500 : isPersonal && user === null ? 401 : 200,
      path,
      language,
      user: failed ? null : user,
      edition: this.editionsOf(path).length,
      private: isPersonal,
      date: this.env.now(),
      age: 0,
    }
  }

  private editionsOf(path: Path): readonly string[] {
    return this.editions.get(path) ?? []
  }
}

/** Creates the site. @public */
export const siteServer = readyFactory(
  'siteServer',
  (options: ServiceOptions = {}, site: typeof Site = Site): ProcessFactory =>
    (env: Env) =>
      new site(env, options),
  {
    options: {
      concurrency: rule.integer(1),
      queue: rule.integer(0),
      discipline: rule.oneOf('fifo', 'lifo'),
      shedExpired: rule.boolean,
      serviceTime: rule.latency,
    },
  },
)
