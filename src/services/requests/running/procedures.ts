/** Reads the procedures of a running router of tRPC 10 or 11. */
import { operationOfCall } from '../calls/call.js'
import { procedureOf } from '../calls/trpc.js'
import { at } from '../json.js'
import { fieldsOf, itemsOf, type Operation, type Schema, textIn } from '../operation.js'
import { flattened } from '../schemas.js'
import { called } from './reach.js'
import { schemaOf } from './validators.js'

export const isRouter = (value: unknown): boolean =>
  at(value, '_def', 'router') === true && typeof at(value, '_def', 'procedures') === 'object'

export function proceduresOf(router: unknown, origin: string, endpoint: string): Operation[] {
  const transformer = at(router, '_def', '_config', 'transformer', 'input')
  const isSuperjson = at(called(transformer, 'serialize', { a: 1 }), 'json', 'a') === 1
  return Object.entries(fieldsOf(at(router, '_def', 'procedures'))).flatMap(([name, procedure]) => {
    const def = fieldsOf(at(procedure, '_def'))
    const kind = (['query', 'mutation'] as const).find((one) => def.type === one || def[one] === true)
    if (kind === undefined) return []
    const inputs = itemsOf(def.inputs).map((one) => schemaOf(one))
    const schema = inputs.length > 1 ? { allOf: inputs } : inputs.at(0)
    const serialize = (input: unknown): unknown => (isSuperjson ? asSuperjson(input, schema) : input)
    return [operationOfCall(procedureOf({ kind, name, endpoint }, serialize), origin, schema)]
  })
}

/** Returns an input with the types of its dates and big integers. The transformer of the program is gone when the request is sent. */
function asSuperjson(json: unknown, schema: Schema | undefined): unknown {
  if (json === undefined) return undefined
  const typesIn = (value: unknown, given: unknown, path: readonly string[]): [string, [string]][] => {
    const { properties, items, 'x-type': type } = flattened(given)
    if (typeof value !== 'object' || value === null) return type ? [[path.join('.'), [textIn(type)]]] : []
    return Object.entries(value).flatMap(([key, one]) =>
      typesIn(one, items ?? fieldsOf(properties)[key], [...path, key.replaceAll('.', '\\.')]),
    )
  }
  const types = typesIn(json, schema, [])
  if (types.length === 0) return { json }
  return { json, meta: { values: types[0][0] === '' ? types[0][1] : Object.fromEntries(types) } }
}
