import { InputError, invalidValue, unknownWord } from '../../engine/input/index.js'
import { clientIds, serverIds } from './node-ids.js'
import type { ScenarioOptions } from './options.js'

/**
 * Validates `servers.groups`, the named sets of servers that faults can target.
 *
 * @throws InputError if a name already has another meaning, or a group contains a node that is not a server
 */
export function validateGroups(field: string, parts: ScenarioOptions): void {
  const { groups } = parts.servers
  if (groups === undefined) return
  if (typeof groups !== 'object' || groups === null)
    throw invalidValue(field, 'an object that maps group names to nodes, such as { payment: "n3" }', groups)
  const servers = serverIds(parts)
  const taken = ['server', 'client', ...servers, ...clientIds(parts)]
  for (const [name, nodes] of Object.entries(groups)) {
    if (taken.includes(name))
      throw new InputError(
        `${field}.${name}`,
        `"${name}" is already the name of a node or role. Choose another name.`,
      )
    for (const id of [nodes].flat())
      if (!servers.includes(id)) throw unknownWord(`${field}.${name}`, id, servers, 'a server')
  }
}
