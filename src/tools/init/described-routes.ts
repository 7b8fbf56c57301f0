import { InputError, isObject } from '../../engine/input/index.js'
import {
  type Document,
  documentsAmong,
  escaped,
  type Field,
  flattened,
  isHttpFile,
  isOpenApi,
  type Operation,
  parsed,
  prefixOf,
  queryOf,
  readOpenApi,
  type Schema,
  Values,
} from '../requests/index.js'
import { UNIQUE, UNIQUE_ADDRESS, valueForField } from './bodies.js'
import { fieldsOf, nameOf, readText, type Sources, stringsIn } from './files.js'
import { isAvoided, pathOf, type Route } from './route.js'
import { decided, type Decision, isAmong, wordsIn } from './rules.js'

/** The time from which the dates in requests are counted. It is later than that of a simulation. */
const NOW = Date.UTC(2030, 0)

/** Texts that replace those of the reader of documents. They are the same in each request, which a unique column refuses. */
export const UNIQUE_TEXTS: readonly Decision<Field & { readonly isFree: boolean }, unknown>[] = [
  {
    name: 'unique-address',
    reason: 'A sign-up with the address of an example succeeds only once.',
    decide: ({ name, schema }) =>
      schema.format === 'email' || valueForField(name) === UNIQUE_ADDRESS ? UNIQUE_ADDRESS : undefined,
  },
  {
    name: 'unique-name',
    reason: 'Names of users and slugs are unique, even if they have an example.',
    decide: ({ name }) => (isAmong(wordsIn(name).join(''), 'username login slug') ? UNIQUE : undefined),
  },
  {
    name: 'unique-text',
    reason: 'Any text about which a document says nothing may have to be unique.',
    decide: ({ name, isFree }) => (isFree && valueForField(name) === UNIQUE ? UNIQUE : undefined),
  },
]

/** The bodies for a schema, the most likely first. */
export const DESCRIBED_BODIES: readonly Decision<Schema, unknown>[] = [
  {
    name: 'required-fields',
    reason: 'An optional field may refer to something that does not exist.',
    decide(schema) {
      const [body, required] = [
        valueOf('', schema, { isUnique: true }),
        stringsIn(flattened(schema).required),
      ]
      return isObject(body) && required.length > 0
        ? Object.fromEntries(Object.entries(body).filter(([name]) => required.includes(name)))
        : body
    },
  },
  {
    name: 'all-fields',
    reason: 'Services require more than their documents say, and check texts such as URLs.',
    decide: (schema) => valueOf('', schema, {}),
  },
  {
    name: 'without-examples',
    reason: 'An example may be outdated, or its value may be accepted only once.',
    decide: (schema) => valueOf('', schema, { isUnique: true, isMinimal: true }),
  },
]

function valueOf(name: string, given: Schema, { isUnique = false, isMinimal = false }): unknown {
  const known = (field: Field): unknown => {
    const { schema, example } = field
    // Of a field that a handler reads, only the name is known.
    const isText = schema.type === 'string' || (name !== '' && Object.keys(schema).length === 0)
    if (!isText || 'enum' in schema || 'const' in schema) return undefined
    const isStated = example !== undefined || 'format' in schema || 'pattern' in schema
    return decided(UNIQUE_TEXTS, { ...field, isFree: isUnique && !isStated })
  }
  return new Values(NOW).of(name, given, { known, corrections: new Map(), isMinimal, isFresh: false })
}

/** Returns the value of a parameter: the one that the document states, or else 1 for a path. Only a header differs in each request. */
function parameterValue({ name, place, schema }: Operation['parameters'][number]): string {
  const stated = flattened(schema)
  const isStated = ['example', 'default', 'enum', 'format', 'pattern'].some((key) => key in stated)
  const value = place === 'path' && !isStated ? 1 : valueOf(name, schema, {})
  return [value]
    .flat()
    .map((one) => (typeof one === 'string' ? one : JSON.stringify(one)))
    .join()
    .replaceAll('{id}', place === 'header' ? '{id}' : '1')
}

export function routeOf({ method, path: template, servers, parameters, body }: Operation): Route[] {
  const valuesAt = (place: string): Record<string, string> =>
    Object.fromEntries(
      parameters.filter((one) => one.place === place).map((one) => [one.name, parameterValue(one)]),
    )
  const prefix = prefixOf(servers[0] ?? '')
  const whole = pathOf(`${template}/`.startsWith(`${prefix}/`) ? '' : prefix, template)
  const filled = (values: (value: string) => string): string =>
    Object.entries(valuesAt('path')).reduce(
      (text, [name, value]) => text.replaceAll(`{${name}}`, values(value)),
      whole,
    )
  const path = filled(escaped)
  if (!/^[\w/.~%-]*$/.test(path) || isAvoided(filled(() => '1'))) return []
  const query = queryOf(valuesAt('query'))
  const type = body?.type ?? ''
  const headers = { ...valuesAt('header'), ...(type.endsWith('+json') && { 'content-type': type }) }
  const route = {
    path,
    ...(query !== '' && { query: `?${query}` }),
    ...(Object.keys(headers).length > 0 && { headers }),
  }
  if (method === 'GET') return [route]
  if (method !== 'POST' || body === undefined) return []
  return [{ ...route, bodies: bodiesFor(body.schema), ...(!type.includes('json') && { isForm: true }) }]
}

export function bodiesFor(schema: Schema): unknown[] {
  const all = DESCRIBED_BODIES.map((rule) => rule.decide(schema) ?? {})
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()]
}

/**
 * Returns the GET and POST requests of an OpenAPI document.
 *
 * @param folder - the folder from which it may refer to other files
 * @throws InputError when the document is invalid
 */
export function routesIn(document: Document, folder: string): Route[] {
  const routes = readOpenApi(document, folder, false).operations.flatMap(routeOf)
  return [
    ...routes.filter(({ bodies }) => bodies === undefined),
    ...routes.filter(({ bodies }) => bodies !== undefined),
  ]
}

/** Returns the requests of the OpenAPI documents among the files of a package, and a note for each invalid one. */
export function describedRoutes({ folder, files }: Sources): { routes: Route[]; notes: string[] } {
  const notes: string[] = []
  const routes = documentsAmong(files)
    .filter((file) => !isHttpFile(file))
    .flatMap((file) => {
      try {
        const value = parsed(nameOf(file), readText(file))
        return isOpenApi(value) && 'paths' in fieldsOf(value)
          ? routesIn({ name: nameOf(file), file, value }, folder)
          : []
      } catch (error) {
        if (!(error instanceof InputError)) throw error
        notes.push(`not used: ${error.message}`)
        return []
      }
    })
  return { routes, notes }
}
