import type { ProcessFactory } from 'seedbed'
import { seenAs, type Fields } from 'seedbed/protocols/view'
import type { Factory } from '../view/process-reader.js'
import { invalidArgument, unknownWord } from '../../src/engine/input/input-error.js'
import { isObject } from '../../src/engine/input/is-object.js'

/**
 * Calls `seenAs` with the fields of one protocol.
 *
 * @param owner - the function that gets the fields, such as `asRaft`
 * @throws InputError for an unknown field, or one that is not a function
 */
export function attachFields<S extends object, F extends object>(
  owner: string,
  server: Factory<S>,
  fields: F | undefined,
  known: Record<keyof F, true>,
): ProcessFactory {
  if (fields !== undefined && !isObject(fields))
    throw invalidArgument(owner, 'fields', 'an object of functions', fields)
  for (const [name, read] of Object.entries(fields ?? {})) {
    if (!Object.hasOwn(known, name))
      throw unknownWord(`${owner}.${name}`, name, Object.keys(known), 'a field')
    if (read !== undefined && typeof read !== 'function')
      throw invalidArgument(owner, name, 'a function that returns this field', read)
  }
  return seenAs(server, fields as Fields<S>)
}
