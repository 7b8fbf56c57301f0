import type { ClientEnv, Env, NodeId } from 'seedbed'
import { type CacheMessage, ReadThroughCache, type Versioned } from 'seedbed/protocols/cache'
import { countStart } from 'seedbed/protocols/journal'
import type { ClientAnswer, NumberedRequest } from 'seedbed/protocols/replicated-log'
import { LogCalls } from '../../protocols/replicated-log/client.js'
import {
  Context,
  failure,
  remote,
  type Result,
  Service,
  type ServiceMessage,
  success,
} from 'seedbed/protocols/service'
import { type Look, type Order, type Shop, shops, stores } from './shop.js'
import { balanced, RoundRobin } from 'seedbed/protocols/load-balancer'
import type { HostAddress } from '../../protocols/load-balancer/balancer.js'

type List = readonly string[]

/** Step 5: shops without data of their own. Any number of them can use one store. @public */
export class FrontShop extends Service {
  private readonly store = remote<Shop>(this.env, 'store', { timeout: 100 })

  order(order: Order, context: Context): Promise<Result<List>> {
    return this.ask(order, context)
  }

  look(look: Look, context: Context): Promise<Result<List>> {
    return this.ask(look, context)
  }

  health(_: null): boolean {
    return true
  }

  protected ask(request: Order | Look, context: Context): Promise<Result<List>> {
    return request.f === 'order' ? this.store.order(request, context) : this.store.look(request, context)
  }
}

/** Step 7: a shop caches the answers of the store for a while. @public */
export class FrontShopWithCache extends FrontShop {
  protected readonly cache = new ReadThroughCache<List>(
    this.env,
    { ttl: 1_500, lateFills: 'versions' },
    (item, context) => this.load(item, context),
  )

  override async look({ item }: Look, context: Context): Promise<Result<List>> {
    const cached = await this.cache.get(item, context)
    return cached.ok ? success(cached.value.value) : cached
  }

  /** Loads a list. Its length serves as its version. */
  private async load(item: string, context: Context): Promise<Result<Versioned<List>>> {
    const list = await super.look({ f: 'look', item }, context)
    return list.ok ? success({ value: list.value, version: list.value.length }) : list
  }
}

/** Step 8: before a shop confirms an order, it informs all shops about the new version of the list. @public */
export class FrontShopWithNews extends FrontShopWithCache {
  override async order(order: Order, context: Context): Promise<Result<List>> {
    const ordered = await super.order(order, context)
    if (ordered.ok)
      for (const shop of shops)
        this.env.send(shop, { type: 'cache/invalidate', key: order.item, version: ordered.value.length })
    return ordered
  }

  override async receive(message: CacheMessage, from: NodeId): Promise<void> {
    if (message.type === 'cache/invalidate') this.cache.invalidate(message.key, message.version)
    else await super.receive(message as ServiceMessage, from)
  }
}

/** Steps 9 and 10: the store is a replicated log on several servers, and the shop finds the leader. @public */
export class FrontShopWithCopies extends FrontShopWithNews {
  private readonly log: LogCalls
  /** The last request. The log accepts one request of a client at a time. */
  private last: Promise<unknown> = Promise.resolve()

  constructor(env: Env) {
    super(env)
    this.log = new LogCalls(env as ClientEnv<NumberedRequest>, stores, { retry: [50, 80], timeout: 400 })
  }

  start(): void {
    this.log.begin(countStart(this.env.disk))
  }

  protected override ask(request: Order | Look, context: Context): Promise<Result<List>> {
    const answer = this.last.then(() => this.send(request, context))
    this.last = answer
    return answer
  }

  private async send(request: Order | Look, context: Context): Promise<Result<List>> {
    if (context.ended !== undefined) return context.ended
    const list = (await this.log.ask({ ...request })) as List | undefined
    return list === undefined ? failure('deadline-exceeded') : success(list)
  }

  override async receive(message: CacheMessage | ClientAnswer, from: NodeId): Promise<void> {
    if ('serial' in message) this.log.receive(message, from)
    else await super.receive(message, from)
  }

  async timeout(name: string): Promise<void> {
    this.log.timeout(name)
  }
}

/** How long a shop may take for an answer, ms. */
const TIMEOUT = 100

/** Step 5: sends each request to the next shop. @public */
export class ShopBalancer extends Service {
  protected hosts: readonly HostAddress[] = shops.map((id) => ({ id }))

  private readonly shops = balanced<FrontShop>(this.env, () => this.hosts, {
    timeout: TIMEOUT,
    picker: new RoundRobin(this.env.random('picker')),
  })

  order(order: Order, context: Context) {
    return this.shops.order(order, context)
  }

  look(look: Look, context: Context) {
    return this.shops.look(look, context)
  }
}

/** The time between two health checks of a shop, ms. */
const HEALTH_CHECKS = 100

/** Step 6: checks the health of the shops. A shop that does not answer gets no requests until it answers again. @public */
export class ShopBalancerWithHealth extends ShopBalancer {
  async start(): Promise<void> {
    await Promise.all(shops.map((shop) => this.watch(shop)))
  }

  private async watch(id: NodeId): Promise<void> {
    const shop = remote<FrontShop>(this.env, id, { timeout: TIMEOUT })
    for (;;) {
      const { ok } = await shop.health(null, Context.background(this.env))
      this.hosts = this.hosts.map((host) => (host.id === id ? { id, healthy: ok } : host))
      await this.env.sleep(HEALTH_CHECKS)
    }
  }
}
