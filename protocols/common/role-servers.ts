import type { Makes, ProcessFactory } from 'seedbed'
import type { Extensible } from '../../src/runs/scenario/check-types.js'

type InstanceOf<Class> = Class extends new (...given: never) => infer P ? P : never

/** Intersects the fields that the processes `All` have in addition to `P`. `Omit` keeps the types of these fields out of a user's declarations. */
type OtherFields<P, All> = (
  All extends unknown ? ([keyof All] extends [keyof P] ? never : (fields: Omit<All, keyof P>) => void) : never
) extends (fields: infer Fields) => void
  ? Fields
  : never

type WithOtherRoles<P, All = P> = P extends unknown ? Extensible<P, All> & OtherFields<P, All> : never

/**
 * The factory of servers whose position decides their role. A process has the fields of all roles. The conditional type keeps this name
 * out of the declarations of a user's library.
 *
 * @typeParam Roles - the processes of the protocol
 * @typeParam Classes - the subclasses that replace some of them, by role
 * @typeParam More - further fields of each process
 */
export type RoleServers<Roles, Classes, More = unknown> = [Roles] extends [never]
  ? never
  : ProcessFactory & Makes<WithOtherRoles<Roles | InstanceOf<Classes[keyof Classes]>> & More>

/** The factory of a commit protocol's servers, whose participants have the resource `R`. */
export type CommitServers<Roles, Classes, R> = RoleServers<
  Roles,
  Classes,
  { readonly resource: R; readonly '~withoutNull'?: true }
>
