/** Derives the arguments of a scenario's checks from the types of its nodes. */
import type { UntypedServers } from '../../checks/check/inference.js'
import type { IsUntyped } from './types.js'

type FieldName<P> = P extends unknown ? keyof P : never
type FieldType<P, K> = P extends unknown ? (K extends keyof P ? P[K] : never) : never

/** Unlike `keyof`, this omits a field that is private in one member of an intersection. */
type PublicName<T> = keyof { [K in keyof T as K]: 0 }

type IsPrivateIn<P, K> = K extends PropertyKey
  ? [P & Record<K, 0>] extends [never]
    ? true
    : K extends PublicName<P & Record<K, 0>>
      ? false
      : true
  : never

/** `P`, or only its public members if a private one has the name of a field of `All`. An intersection of the two would hide that field. */
export type Extensible<P, All> =
  true extends IsPrivateIn<P, Exclude<FieldName<All>, keyof P>> ? Pick<P, keyof P> : P

/**
 * One of several kinds of processes, with the fields of the others. A check usually selects nodes by their name or role, which the compiler
 * cannot follow, so it rejects only a field that no process has.
 */
export type AnyOf<P, All = P> = 0 extends 1 & P
  ? P
  : P extends unknown
    ? [Exclude<FieldName<All>, keyof P>] extends [never]
      ? P
      : Extensible<P, All> & { readonly [K in Exclude<FieldName<All>, keyof P>]: FieldType<All, K> }
    : never

/** The type of a name such as `node2` among numbered servers. An error about one of its fields shows this name. */
interface NoServerHasThisName {
  readonly '~unknown': true
}

/** Accepts a computed name, as in `servers[n1.leader]`. */
interface ComputedNames<P> {
  readonly [name: string]: P
}

/** Matches each literal name, but not `string`, and takes precedence over `ComputedNames`. */
interface LiteralNames {
  readonly [name: Capitalize<string> | Uncapitalize<string>]: NoServerHasThisName
}

/** With `noUncheckedIndexedAccess`, only a literal key is never undefined. */
type FirstServer = `n${'' | 1}${1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9}` | 'n10'

/** Servers whose names the compiler does not know are untyped, because `noUncheckedIndexedAccess` would reject each name. */
type ServersByName<N> = string extends keyof N
  ? UntypedServers
  : `n${number}` extends keyof N
    ? N & Record<FirstServer, N[`n${number}` & keyof N]> & ComputedNames<AnyOf<N[keyof N]>> & LiteralNames
    : N

type Known<P> = 0 extends 1 & P ? never : P
type KnownProcesses<N> = { [K in keyof N]: Known<N[K]> }[keyof N]

/** The processes that may be members. Programs beside a cluster are untyped, and do not count. */
type Members<N> = [Extract<KnownProcesses<N>, { readonly view: unknown }>] extends [never]
  ? N[keyof N]
  : KnownProcesses<N>

/** Mirrors `getMemberState`. */
type MemberState<P> = P extends { readonly view: infer V; readonly exports: unknown } ? V : P

/**
 * The type argument of the `Check` that a scenario expects. Each check function reads one field, and uses its default if the type is `unknown`.
 *
 * @typeParam N - the processes of the servers, by name
 * @typeParam C - the process of the clients; `never` if they have no state
 */
export type CheckedNodes<N, C> =
  IsUntyped<N> extends true
    ? unknown
    : {
        servers: ServersByName<N>
        process: AnyOf<N[keyof N] | C>
        state: AnyOf<MemberState<Members<N> | Known<C>>>
      }
