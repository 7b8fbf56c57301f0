import type { Makes, ProcessFactory } from 'seedbed'
import type { AnyOf } from '../../src/runs/scenario/check-types.js'
import type { NamedWithoutNull } from '../../src/runs/scenario/sim.js'

type InstanceOf<Class> = Class extends new (...given: never) => infer P ? P : never

/**
 * The factory of servers whose position decides their role. A process has the fields of all roles.
 *
 * @typeParam Roles - the processes of the protocol
 * @typeParam Classes - the subclasses that replace some of them, by role
 * @typeParam More - further fields of each process
 */
export type RoleServers<Roles, Classes, More = unknown> = ProcessFactory &
  Makes<AnyOf<Roles | InstanceOf<Classes[keyof Classes]>> & More>

/** The factory of a commit protocol's servers, whose participants have the resource `R`. */
export type CommitServers<Roles, Classes, R> = RoleServers<
  Roles,
  Classes,
  { readonly resource: R } & NamedWithoutNull
>
