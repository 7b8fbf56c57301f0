/** Finds the GraphQL endpoints of a service by asking. */
import type { IntrospectionQuery } from 'graphql'
import { fieldsOf } from '../operation.js'
import type { RequestOptions, Session } from '../source.js'
import { graphql } from './graphql-package.js'
import { callsOfSchema, type SchemaCalls } from './schema-calls.js'

export interface Endpoint {
  readonly origin: string
  readonly path: string
  /** Its answer to the introspection, or else the calls of the schema in its program. */
  readonly introspection?: unknown
  readonly calls?: SchemaCalls | undefined
}

const TYPE = `kind name${' ofType { kind name'.repeat(7)}${' }'.repeat(7)}`
const VALUE = `name defaultValue type { ${TYPE} }`
/** The package is not loaded for a service without GraphQL, so this is not its query. */
const INTROSPECTION = `query IntrospectionQuery { __schema { queryType { name } mutationType { name } types { kind name interfaces { name } possibleTypes { name } enumValues { name } inputFields { ${VALUE} } fields(includeDeprecated: true) { name deprecationReason args { ${VALUE} } type { ${TYPE} } } } } }`

/**
 * Returns the paths at which an origin answers GraphQL. Runs in the simulation.
 *
 * @param schemaAt - looks for the schema in the program, if introspection is refused
 */
export async function endpointsAmong(
  session: Pick<Session, 'send'>,
  origin: string,
  paths: readonly string[],
  schemaAt: (path: string) => Promise<SchemaCalls | undefined>,
  options: RequestOptions,
): Promise<Endpoint[]> {
  const headers = { 'content-type': 'application/json', ...options.headers }
  const found: Endpoint[] = []
  for (const path of paths) {
    // A server that answers at all paths has one endpoint.
    if (path === '/' && found.length > 0) continue
    const request = { route: `POST ${path}`, method: 'POST', url: origin + path, headers }
    const { json } = await session.send({ ...request, body: JSON.stringify({ query: INTROSPECTION }) })
    const { data, errors } = fieldsOf(json)
    if (fieldsOf(fieldsOf(data).__schema).types !== undefined)
      found.push({ origin, path, introspection: data })
    else if (isOfGraphql(errors)) found.push({ origin, path, calls: await schemaAt(path) })
  }
  return found
}

/** Validators of ordinary routes answer with `errors` too. */
const isOfGraphql = (errors: unknown): boolean =>
  Array.isArray(errors) &&
  errors
    .map(fieldsOf)
    .some((one) => 'locations' in one || 'extensions' in one || /introspection/i.test(String(one.message)))

/** Returns the calls of an endpoint; undefined if its schema is unknown. */
export function callsAt({ introspection, calls }: Endpoint): SchemaCalls | undefined {
  try {
    if (introspection === undefined) return calls
    return callsOfSchema(
      graphql().buildClientSchema(introspection as IntrospectionQuery, { assumeValid: true }),
    )
  } catch {
    return undefined
  }
}
