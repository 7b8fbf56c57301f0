import type { Makes, ProcessFactory } from 'seedbed'
import type { AnyOf } from '../../src/runs/scenario/check-types.js'
import type { NamedWithoutNull } from '../../src/runs/scenario/sim.js'

type InstanceOf<Class> = Class extends new (...given: never) => infer P ? P : never

/**
 * The factory of a commit protocol's servers. The position of a node decides its role, so its process has the fields of all roles.
 *
 * @typeParam Roles - the processes of the protocol
 * @typeParam Classes - the subclasses that replace some of them, by role
 * @typeParam R - the resource of the participants
 * @internal
 */
export type CommitServers<Roles, Classes, R> = ProcessFactory &
  Makes<AnyOf<Roles | InstanceOf<Classes[keyof Classes]>> & { readonly resource: R } & NamedWithoutNull>
