/**
 * Types that fit both fast-check 4, which seedbed loads, and a fast-check 5 of the user. Their arbitraries differ in the result of `shrink`:
 * a `Stream` in 4, and a built-in iterator in 5. Each version calls only methods that both have, such as `map`, `filter` and `drop`.
 */
import type { Arbitrary, Stream, Value } from 'fast-check'

/** An arbitrary from fast-check 4 or 5. */
export interface AnyVersionArbitrary<T> extends Pick<Arbitrary<T>, 'generate' | 'canShrinkWithoutContext'> {
  shrink(value: T, context: unknown): Iterable<Value<T>>
}

/**
 * A fast-check 4 arbitrary that fast-check 5 accepts too. It is exported only so that users' declaration files can name it.
 * @internal
 */
export interface SharedArbitrary<T> extends Arbitrary<T> {
  shrink(value: T, context: unknown): Stream<Value<T>>
  /** Matches the iterator of fast-check 5. It is generic so that a variable of this type still takes any arbitrary of fast-check 4. */
  shrink<I extends Iterator<Value<T>>>(value: T, context: unknown): I
  filter<U extends T>(refinement: (value: T) => value is U): SharedArbitrary<U>
  filter(predicate: (value: T) => boolean): SharedArbitrary<T>
  map<U>(mapper: (value: T) => U, unmapper?: (mapped: unknown) => T): SharedArbitrary<U>
  chain<U>(chainer: (value: T) => AnyVersionArbitrary<U>): SharedArbitrary<U>
}
