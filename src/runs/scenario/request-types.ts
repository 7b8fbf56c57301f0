/** Compares the requests of `callers` with those that the servers declare. */
import type { ClientProtocol, IsUntyped } from './types.js'

/** The requests that the client process `C` may send to the servers `N`; `unknown` if their type is not declared. */
export type ExpectedRequest<C, N, Q = ClientProtocol<C, N>['request']> =
  IsUntyped<N> extends true ? unknown : [Q] extends [never] ? unknown : 0 extends 1 & Q ? unknown : Q

/**
 * Whether a value of type `Q` may be an `E`. A request that was written apart from the scenario has `string` or `number` in place of
 * literals, and arrays in place of tuples. Only four levels are compared, because both types may be recursive.
 */
type MayFit<Q, E, Depth extends 0[]> = unknown extends Q
  ? true
  : Depth['length'] extends 4
    ? true
    : Q extends E
      ? true
      : true extends MayFitMember<Q, E, [...Depth, 0]>
        ? true
        : false

type MayFitMember<Q, E, Depth extends 0[]> = E extends string | number
  ? Q extends string | number
    ? E extends Q
      ? true
      : false
    : false
  : E extends readonly (infer Item)[]
    ? Q extends readonly (infer Given)[]
      ? AreAllTrue<MayFit<Given, Item, Depth>>
      : false
    : E extends object
      ? Q extends object
        ? AreAllTrue<
            {
              [K in keyof E]-?: K extends keyof Q
                ? MayFit<Q[K], E[K], Depth>
                : undefined extends E[K]
                  ? true
                  : false
            }[keyof E]
          >
        : false
      : false

type AreAllTrue<T> = false extends T ? false : true

/** Accepts a request of type `Q` unless it is certainly no `Expected`. */
export type CheckedRequest<Q, Expected> = unknown extends Expected
  ? Q
  : Expected | (Q extends unknown ? (MayFit<Q, Expected, []> extends true ? Q : never) : never)

/** The usual names of the field that says which kind of request it is. */
type KindField = 'f' | 'type' | 'kind' | 'method' | 'op' | 'tag' | 't'

/**
 * Resolves to `never`. While `Q` is being inferred, it makes the compiler keep a literal such as `op: 'read'`. `Expected` cannot do that,
 * because it is not known yet.
 */
export type KeepKind<Q> = [Q] extends [never] ? 'literal' | Record<KindField, 'literal'> : never

/** Resolves to `unknown`. It infers `Q` from a function's result as a whole, whereas a union infers it from one member of that result. */
export type InferResult<Q> = [Q] extends [never] ? (...given: never) => Q : unknown
