import { InputError, invalidArgument, invalidValue, unknownWord } from '../../engine/input/index.js'
import { createProcess, type Env, type ProcessFactory } from '../../engine/kernel/index.js'
import { type FactoryModifier, getTraits } from './factory-traits.js'
import type { Makes, ProcessOf } from './types.js'

type FactoryBuilder = (options?: any, classes?: any) => ProcessFactory

type ClassesOf<F extends FactoryBuilder> = NonNullable<Parameters<F>[1]>

/** Whether `F` takes a class, and says that its processes are instances of it. */
type MakesItsClass<F extends FactoryBuilder> = '~makes' extends keyof ReturnType<F>
  ? ClassesOf<F> extends new (...given: never) => ProcessOf<ReturnType<F>>
    ? true
    : false
  : false

type SubclassFactory<F extends FactoryBuilder, C> = C extends new (...given: never) => infer P
  ? ProcessFactory & Makes<P>
  : ReturnType<F>

/** `F` with the type of the given subclass in its result. `C` has no constraint, so that a union of such functions can be called. */
type WithSubclass<F extends FactoryBuilder> = undefined extends Parameters<F>[0]
  ? <C>(options?: Parameters<F>[0], subclass?: C & ClassesOf<F>) => SubclassFactory<F, C>
  : <C>(options: Parameters<F>[0], subclass?: C & ClassesOf<F>) => SubclassFactory<F, C>

/**
 * A function that creates process factories, such as `raft(options, Class)`. Its method `with` modifies a scenario's processes:
 * `raft.with(Class)`. @public
 */
export type Adaptable<F extends FactoryBuilder> = (MakesItsClass<F> extends true ? WithSubclass<F> : F) & {
  /**
   * Replaces classes of a scenario's own processes. The processes keep the options of the scenario, including its parameters, except those
   * given here. Pass the result to `variant` or to a mutant.
   *
   * Without such a scenario, the processes have the protocol's usual options.
   */
  with<C>(
    classes: MakesItsClass<F> extends true ? C & ClassesOf<F> : ClassesOf<F>,
    options?: Partial<NonNullable<Parameters<F>[0]>>,
  ): MakesItsClass<F> extends true
    ? SubclassFactory<F, C>
    : '~makes' extends keyof ReturnType<F>
      ? ProcessFactory
      : ReturnType<F>
}

/**
 * Records how a process factory was made: the function's name, such as `raft`, and its arguments. These are plain properties of the
 * factory, so that a second loaded copy of seedbed can read them.
 */
interface FactoryOrigin {
  readonly madeBy: string
  readonly options: object | undefined
  readonly classes: unknown
}

/** Options of `adaptable`. @public */
export interface AdaptableOptions<O> {
  /** The protocol options that `.with(Class)` falls back on if it cannot inherit any from the scenario's processes. Default: none. */
  readonly usual?: O
  /** The keys that `.with({ … })` accepts, if the protocol has several replaceable classes. */
  readonly classes?: readonly string[]
}

/**
 * Adds the method `with` to a function that creates processes. With it, a variant of a scenario can replace a class and keep everything
 * else.
 *
 * @param name - the name of the function, which identifies processes that it created
 * @param make - takes options and a class, or several classes by name
 *
 * @example
 * ```ts
 * import { adaptable, scenario, variant, type Env } from 'seedbed'
 * class Ticker {
 *   constructor(readonly env: Env, readonly every: number) {}
 *   start() { this.env.setTimer('tick', this.every) }
 * }
 * const ticker = adaptable('ticker', ({ every = 10 }: { every?: number }, Class = Ticker) =>
 *   (env: Env) => new Class(env, every))
 * const slow = scenario({ name: 'slow', servers: { count: 1, process: ticker({ every: 50 }) }, duration: 100, checks: [] })
 * class Silent extends Ticker { override start() {} }
 * variant(slow, { name: 'silent', server: ticker.with(Silent) }).name // => 'silent'
 * ```
 * @public
 */
export function adaptable<F extends FactoryBuilder>(
  name: string,
  make: F,
  { usual, classes: names }: AdaptableOptions<NonNullable<Parameters<F>[0]>> = {},
): Adaptable<F> {
  const made = (options?: object, classes?: unknown): ProcessFactory =>
    Object.assign(make(options, classes), { madeBy: name, options, classes } satisfies FactoryOrigin)
  const change = (classes: unknown, options: object = {}): ProcessFactory => {
    checkClasses(name, classes, names)
    const applyTo = (own: ProcessFactory): ProcessFactory => {
      const { madeBy, options: given, classes: present } = own as Partial<FactoryOrigin>
      if (madeBy === name) return made({ ...given, ...options }, mergeClasses(present, classes))
      const { adaptPart } = getTraits(own)
      const embedding = adaptPart?.({ changes: name, applyTo })
      if (embedding !== undefined) return embedding
      if (adaptPart !== undefined)
        throw new InputError('', `${name}.with() changes processes made by ${name}(), but these embed none`)
      if (madeBy === undefined) return alone
      throw new InputError(
        '',
        `${name}.with() changes processes made by ${name}(), not those made by ${madeBy}()`,
      )
    }
    const alone = (env: Env) => createProcess(made({ ...usual, ...options }, classes), env)
    return Object.assign(alone, { changes: name, applyTo } satisfies FactoryModifier)
  }
  return Object.assign(made, { with: change }) as unknown as Adaptable<F>
}

/**
 * Returns the process factory to use in place of a scenario's `own`. That is `given`, unless it comes from a call such as
 * `raft.with(Class)`: then it is `own` with that class swapped in.
 * @public
 */
export function adapted<F extends ProcessFactory>(own: F, given: ProcessFactory | undefined): F {
  if (given === undefined) return own
  const applyTo = (given as Partial<FactoryModifier> | null)?.applyTo
  return (applyTo === undefined ? given : applyTo(own)) as F
}

/** Applies a change to an embedded factory, or to one that it embeds in turn. Returns undefined if the change is for other processes. */
export function adaptEmbedded(own: unknown, change: FactoryModifier): ProcessFactory | undefined {
  const { madeBy } = (own ?? {}) as Partial<FactoryOrigin>
  if (madeBy !== undefined && madeBy === change.changes) return change.applyTo(own as ProcessFactory)
  return getTraits(own).adaptPart?.(change)
}

/** Applies the argument of `.with()` to a factory's current classes. A single class replaces them; an object overrides only its own keys. */
function mergeClasses(present: unknown, classes: unknown): unknown {
  return typeof classes === 'function'
    ? classes
    : { ...(present as object | undefined), ...(classes as object) }
}

/** Validates the argument of `.with()`. A class under an unknown key is rejected, because it would silently never run. */
function checkClasses(maker: string, classes: unknown, names: readonly string[] | undefined): void {
  if (names === undefined) {
    if (typeof classes !== 'function')
      throw invalidArgument(maker, 'the argument of with()', 'a class', classes)
    return
  }
  if (typeof classes !== 'object' || classes === null)
    throw invalidArgument(
      maker,
      'the argument of with()',
      `an object of classes (${names.join(', ')})`,
      classes,
    )
  for (const [name, found] of Object.entries(classes)) {
    if (!names.includes(name)) throw unknownWord(maker, name, names, 'the name of a class')
    if (found !== undefined && typeof found !== 'function')
      throw invalidValue(`${maker}.${name}`, 'a class', found)
  }
}
