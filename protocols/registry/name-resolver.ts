import { type Env, type NodeId, type ProcessFactory } from 'seedbed'
import { type Context, remote, type Result, Service, success } from 'seedbed/protocols/service'
import type { NameAnswer } from './messages.js'
import { checkTimes } from './options.js'
import { positive } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'

/** Asks the next cache or the catalogue for a name. @internal */
export type NameSource = (name: string, context: Context) => Promise<Result<NameAnswer>>

/** Options of a `NameCache`. Times in ms. @internal */
export interface NameCacheOptions {
  /**
   * How long after its TTL an answer may still be used while the source does not answer (RFC 8767); 0 is never. Default: 864 s.
   */
  readonly staleFor?: number
  /** The TTL of such an answer. Default: 300. */
  readonly staleTtl?: number
  /** The longest TTL of the answer "no such service". With 0, it is not cached. Default: 3 hours, as in BIND. */
  readonly maxNegativeTtl?: number
}

/** Fills in the defaults. @throws RangeError when an option makes no sense. */
function nameCacheSettings({
  staleFor = 864_000,
  staleTtl = 300,
  maxNegativeTtl = 10_800_000,
}: NameCacheOptions): Required<NameCacheOptions> {
  checkTimes({ staleFor, staleTtl, maxNegativeTtl }, 0)
  return { staleFor, staleTtl, maxNegativeTtl }
}

/** An answer, and the time at which it arrived, by the uptime of its cache. @internal */
export interface CachedAnswer {
  readonly answer: NameAnswer
  readonly received: number
}

/** Caches answers for as long as their TTL allows. A cached answer is returned with the remaining TTL. @internal */
export class NameCache {
  private readonly answers = new Map<string, CachedAnswer>()
  protected readonly settings: Required<NameCacheOptions>

  /** @throws RangeError when an option makes no sense */
  constructor(
    protected readonly env: Env,
    private readonly source: NameSource,
    options: NameCacheOptions = {},
  ) {
    this.settings = nameCacheSettings(options)
  }

  async resolve(name: string, context: Context): Promise<Result<NameAnswer>> {
    const cached = this.answers.get(name)
    const ttl = cached === undefined ? 0 : this.lifeLeft(cached)
    if (ttl > 0) return this.handOn({ ...cached!.answer, ttl })
    const fresh = await this.source(name, context)
    if (fresh.ok) return this.keep(name, fresh.value)
    const stale = this.staleAnswer(name)
    return stale === undefined ? fresh : this.handOn(stale)
  }

  /** Returns how long the answer may still be used, ms. */
  protected lifeLeft({ answer, received }: CachedAnswer): number {
    return received + answer.ttl - this.env.uptime()
  }

  private keep(name: string, given: NameAnswer): Result<NameAnswer> {
    const received = this.env.uptime()
    this.env.note('name-received', noteOf(given, received))
    const longest = given.instances.length > 0 ? given.ttl : this.settings.maxNegativeTtl
    const answer = { ...given, ttl: Math.min(given.ttl, longest) }
    if (answer.ttl > 0) this.answers.set(name, { answer, received })
    else this.forget(name)
    return success(answer)
  }

  /** Removes the old answer after a new one that must not be cached. */
  protected forget(name: string): void {
    this.answers.delete(name)
  }

  private staleAnswer(name: string): NameAnswer | undefined {
    const cached = this.answers.get(name)
    const { staleFor, staleTtl } = this.settings
    if (cached === undefined || cached.answer.instances.length === 0) return undefined
    if (this.lifeLeft(cached) < -staleFor) return undefined
    return { ...cached.answer, ttl: staleTtl, stale: true }
  }

  private handOn(answer: NameAnswer): Result<NameAnswer> {
    this.env.note('name-served', noteOf(answer, this.env.uptime()))
    return success(answer)
  }
}

/** The note of a cache about an answer that it receives or gives. @internal */
export interface NameNote {
  readonly answer: string
  readonly ttl: number
  readonly found: boolean
  readonly stale: boolean
  /** The time by the uptime of the cache, ms. */
  readonly at: number
}

const noteOf = ({ answer, ttl, instances, stale }: NameAnswer, at: number): NameNote => ({
  answer,
  ttl,
  found: instances.length > 0,
  stale: stale === true,
  at,
})

/** Options of `nameResolver`. Times in ms. @public */
export interface NameResolverOptions extends NameCacheOptions {
  /** The catalogue or another resolver. Default: `catalogue`. */
  readonly source?: NodeId
  /** How long it waits for the source. Default: 50. */
  readonly timeout?: number
}

const RULES: rule.OptionRules<NameResolverOptions> = {
  source: rule.string,
  timeout: positive,
  staleFor: rule.number,
  staleTtl: rule.number,
  maxNegativeTtl: rule.number,
}

/** A service that answers names: a resolver or the catalogue. @internal */
export abstract class NameServer extends Service {
  abstract resolve(question: { readonly name: string }, context: Context): Promise<Result<NameAnswer>>
}

/** Returns a source that asks another node, for a `NameCache`. @internal */
export function nameSource(env: Env, node: NodeId, timeout: number): NameSource {
  const server = remote<NameServer>(env, node, { timeout })
  return (name, context) => server.resolve({ name }, context)
}

/** A DNS server with a cache, between callers and the catalogue. Several resolvers can form a chain. @internal */
export class NameResolver extends NameServer {
  constructor(
    env: Env,
    protected readonly cache: NameCache,
  ) {
    super(env)
  }

  resolve({ name }: { readonly name: string }, context: Context): Promise<Result<NameAnswer>> {
    return this.cache.resolve(name, context)
  }
}

/**
 * Makes a resolver.
 *
 * @throws RangeError when the options make no sense
 *
 * @example
 * ```ts
 * import { nameResolver } from 'seedbed/protocols/registry'
 * const resolver = nameResolver({ source: 'catalogue', staleFor: 0 })
 * ```
 * @public
 */
export const nameResolver = readyFactory(
  'nameResolver',
  (options: NameResolverOptions = {}, cache: typeof NameCache = NameCache): ProcessFactory => {
    const { source = 'catalogue', timeout = 50 } = options
    const settings = nameCacheSettings(options)
    checkTimes({ timeout })
    return (env: Env) => new NameResolver(env, new cache(env, nameSource(env, source, timeout), settings))
  },
  { options: RULES },
)
