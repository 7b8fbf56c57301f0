/**
 * Infers the types of nodes, requests and parameters from a scenario's definition. They become phantom type arguments of `Scenario`, which
 * no field uses, so that all scenarios stay assignable to each other.
 */
import type { Process } from '../../engine/kernel/index.js'

/** Values that `--set key=value` can change. @public */
export type Parameters = Readonly<Record<string, number | string | boolean>>

/**
 * Says which process a `ProcessFactory` creates, as in `ProcessFactory & Makes<Raft>`. A class, and a function with its own return type, do not
 * need it.
 * @public
 */
export interface Makes<P> {
  /** A phantom field that carries the process type. It does not exist at run time. */
  readonly '~makes'?: Makes<P>
}

type FactoryResult<F> = '~makes' extends keyof F
  ? NonNullable<F['~makes']> extends Makes<infer P>
    ? P
    : never
  : F extends new (env: any) => infer P
    ? P
    : F extends (env: any) => infer P
      ? P
      : any

/** The type of the process that a factory creates; `any` if only the generic `Process` is known. */
export type ProcessOf<F> = 0 extends 1 & F
  ? any
  : F extends unknown
    ? keyof Process extends keyof FactoryResult<F>
      ? any
      : unknown extends FactoryResult<F>
        ? any
        : FactoryResult<F>
    : never

/** Maps each server's name to the type of its process. */
export type NodesOf<F, Name extends string> = [F] extends [never]
  ? Record<string, any>
  : 0 extends 1 & ProcessOf<F>
    ? Record<string, any>
    : [ProcessOf<F>] extends [{ '~nodes': infer N }]
      ? N
      : Record<[Name] extends [never] ? `n${number}` : Name, ProcessOf<F>>

/** Whether nothing is known about the nodes `N`, also because the compiler has not inferred them yet. */
export type IsUntyped<N> = [N] extends [never]
  ? true
  : unknown extends N
    ? true
    : string extends keyof N
      ? 0 extends 1 & N[keyof N]
        ? true
        : false
      : false

export type NameOf<N> = keyof N & string

/**
 * Checks a node name at compile time: a string literal must be one of `Names`. The general type `string`, as for a message's sender, is
 * accepted.
 */
export type KnownName<T extends string, Names extends string> = string extends T
  ? T
  : T extends Names
    ? T
    : Names

/** The process type of the node named `T`; the union of all process types if the name is unknown. */
export type ProcessAt<N, T> = T extends keyof N ? N[T] : N[keyof N]

/** The fallback for TypeScript 5.0, where a function with fewer overloads does not match the patterns below. The handler is then untyped. */
type UntypedFallback<F, Result> = F extends (...given: any[]) => void ? Result : never

/** The argument and return type of each overload of a function. With fewer than eight overloads, the first one is repeated. */
type Signatures<F> = F extends {
  (first: infer A, ...rest: any[]): infer RA
  (first: infer B, ...rest: any[]): infer RB
  (first: infer C, ...rest: any[]): infer RC
  (first: infer D, ...rest: any[]): infer RD
  (first: infer E, ...rest: any[]): infer RE
  (first: infer G, ...rest: any[]): infer RG
  (first: infer H, ...rest: any[]): infer RH
  (first: infer I, ...rest: any[]): infer RI
}
  ? [A, RA] | [B, RB] | [C, RC] | [D, RD] | [E, RE] | [G, RG] | [H, RH] | [I, RI]
  : UntypedFallback<F, [any, any]>

/**
 * The first-argument types of a function's overloads. It avoids return types, whose inference is circular if a handler calls a node of its
 * own type.
 */
type Arguments<F> = F extends {
  (first: infer A, ...rest: any[]): void
  (first: infer B, ...rest: any[]): void
  (first: infer C, ...rest: any[]): void
  (first: infer D, ...rest: any[]): void
  (first: infer E, ...rest: any[]): void
  (first: infer G, ...rest: any[]): void
  (first: infer H, ...rest: any[]): void
  (first: infer I, ...rest: any[]): void
}
  ? { any: A | B | C | D | E | G | H | I; last: I }
  : UntypedFallback<F, { any: any; last: any }>

/** The first argument of a handler; `never` if the process lacks the handler. */
export type HandlerInput<P, Handler extends string> = 0 extends 1 & P
  ? any
  : P extends Record<Handler, infer F>
    ? Arguments<F>['any']
    : never

/**
 * The parameter type for a request to process `P`. It prefers the declared input type of `serve`, so that the compiler reports excess
 * properties. Only an overloaded `serve` needs the inferred type `Q`, to select the overload.
 */
export type ServeRequest<P, Q> = true extends HasOverloads<P> ? Q : HandlerInput<P, 'serve'>

type HasOverloads<P> = 0 extends 1 & P
  ? false
  : P extends { serve: infer F }
    ? [Arguments<F>['any']] extends [Arguments<F>['last']]
      ? false
      : true
    : false

/** The return types of the overloads that accept the request `Q`. */
export type MatchingResults<S, Q> = S extends [infer A, infer R] ? (Q extends A ? Awaited<R> : never) : never

/** The reply of `serve` to the request `Q`. If `serve` has a signature for each kind of request, only the one that fits counts. */
export type ReplyTo<P, Q = HandlerInput<P, 'serve'>> = 0 extends 1 & P
  ? any
  : P extends { serve: infer F }
    ? [MatchingResults<Signatures<F>, Q>] extends [never]
      ? Awaited<Signatures<F>[1]>
      : MatchingResults<Signatures<F>, Q>
    : never

/** The request and reply types of each method of a cluster member. The request's field `f` holds the method name. */
type MemberCalls<I> = I extends unknown
  ? {
      [K in keyof I]-?: I[K] extends (request: infer Q) => infer R
        ? [
            request: { readonly f: K } & Q,
            reply: [Awaited<R>] extends [void] ? null : UndefinedToNull<Awaited<R>>,
          ]
        : never
    }[keyof I]
  : never

type UndefinedToNull<R> = R extends undefined ? null : R

/**
 * The request and reply types of `memberClient`, derived from a cluster member's exports. They are `any` for a program that is given as a
 * file path.
 */
type MemberProtocol<I> = 0 extends 1 & I
  ? { request: any; reply: any }
  : [MemberCalls<I>] extends [never]
    ? { request: any; reply: any }
    : { request: MemberCalls<I>[0]; reply: MemberCalls<I>[1]; calls: MemberCalls<I> }

/** Infers the request and reply types of the client process `C`, given the servers `N`. */
export type ClientProtocol<C, N> = 0 extends 1 & C
  ? { request: any; reply: any }
  : C extends { '~calls': infer To }
    ? {
        request: HandlerInput<ProcessAt<N, To>, 'serve'>
        reply: ReplyTo<ProcessAt<N, To>>
        server: ProcessAt<N, To>
      }
    : C extends { '~members': true }
      ? MemberProtocol<Extract<N[keyof N], { exports: unknown }>['exports']>
      : { request: HandlerInput<C, 'invoke'>; reply: C extends { '~reply': infer R } ? R : any }

/** The process that checks see on a client with the factory `G`; `never` for the clients of `callers`, which have no state. */
export type ClientState<G> = [G] extends [never]
  ? never
  : 0 extends 1 & ProcessOf<G>
    ? ProcessOf<G>
    : Exclude<ProcessOf<G>, { '~calls': unknown } | { '~members': true }>

type PrimitiveOf<T> = T extends string ? string : T extends number ? number : boolean

/** Widens a single literal type. A default such as `'fast' as Mode` keeps its union type. */
type Widened<T, All = T> = T extends unknown ? ([All] extends [T] ? PrimitiveOf<T> : T) : never

/** The types of a scenario's parameters, derived from `choices` or else from the defaults. */
export type ParameterValues<P, C> = P extends unknown
  ? {
      readonly [K in keyof P]: C extends Record<K, readonly (infer V)[]>
        ? Extract<V, PrimitiveOf<P[K]>>
        : Widened<P[K]>
    }
  : never

/** The parameter types that `build` receives. A string without known choices keeps its default's literal type, because user code indexes objects with it. */
export type BuildParameters<P, C> = {
  readonly [K in keyof P]: C extends Record<K, readonly (infer V)[]>
    ? PrimitiveOf<P[K]> extends V
      ? TypeFromDefault<P[K]>
      : Extract<V, PrimitiveOf<P[K]>>
    : TypeFromDefault<P[K]>
}

type TypeFromDefault<T> = [T] extends [string] ? T : Widened<T>

/** The keys of `G` that are unknown parameters or have a wrong type. Strings such as `'5'` are converted, so any `string` is accepted. */
type InvalidParameterKeys<P, G> = {
  [K in keyof G]-?: string extends K
    ? never
    : K extends keyof P
      ? [G[K] & (P[K] | `${P[K] & (string | number | boolean)}`)] extends [never]
        ? K
        : never
      : K
}[keyof G]

type AreValidParameters<P, G> = unknown extends P
  ? true
  : string extends keyof P
    ? true
    : [InvalidParameterKeys<P, G>] extends [never]
      ? true
      : false

/** Accepts the parameters `G` unless they are certainly wrong for a scenario with `P`. */
export type ParameterOverrides<P, G> = AreValidParameters<P, G> extends true ? G | Parameters : Partial<P>
