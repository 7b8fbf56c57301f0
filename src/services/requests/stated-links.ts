/** Reads and follows the `links` of OpenAPI. A link states which values of an answer another route uses. */
import type { Built } from './builder.js'
import { at, keysIn, unescaped } from './json.js'
import {
  type Fields,
  fieldsOf,
  isScalar,
  type Link,
  type Operation,
  type Scalar,
  textIn,
} from './operation.js'
import type { HttpAnswer } from './source.js'

/** An operation as its document states it. */
interface Stated {
  readonly route: string
  /** Its path and its method, as the document writes them. */
  readonly path: string
  readonly method: string
  readonly fields: Fields
}

/** The place that may precede the name of a parameter, as in `path.id`. */
const PLACE = /^(path|query|header|cookie)\./

/** Returns a function that gives the links of an operation's successful responses. Links to unknown operations are left out. */
export function linksAmong(all: readonly Stated[]): (operation: Fields) => Link[] {
  const byId = new Map(all.map(({ fields, route }) => [fields.operationId, route]))
  const byPointer = new Map(
    all.map(({ path, method, route }) => [`paths ${path} ${method.toLowerCase()}`, route]),
  )
  const routeOf = ({ operationId, operationRef }: Fields): string | undefined =>
    operationId === undefined
      ? byPointer.get(keysIn(unescaped(textIn(operationRef))).join(' '))
      : byId.get(operationId)
  return ({ responses }) =>
    Object.entries(fieldsOf(responses))
      .filter(([status]) => /^([23]|default$)/.test(status))
      .flatMap(([, response]) => Object.values(fieldsOf(fieldsOf(response).links)).map(fieldsOf))
      .flatMap((link) => {
        const route = routeOf(link)
        const pairs = Object.entries(fieldsOf(link.parameters))
        const parameters = Object.fromEntries(pairs.map(([name, one]) => [name.replace(PLACE, ''), one]))
        const { requestBody: body } = link
        return route === undefined ? [] : [{ route, parameters, ...(body !== undefined && { body }) }]
      })
}

const EXPRESSION = /^\$(request|response)\.(body|header|path|query)(?:[.#](.*))?$/

/** Returns the values that a successful request gives to the parameters and fields of other routes. */
export function statedValues(
  { links = [] }: Operation,
  built: Built,
  answer: HttpAnswer,
): [route: string, name: string, value: Scalar][] {
  const evaluated = (value: unknown): unknown => {
    if (typeof value !== 'string') return value
    const [, side, part, place = ''] = EXPRESSION.exec(value) ?? []
    if (side === undefined)
      return value.replace(/\{(\$[^}]+)\}/g, (_, inner: string) => textIn(evaluated(inner)))
    if (part === 'body') return at(side === 'request' ? built.data : answer.json, ...keysIn(place))
    if (part === 'header') return (side === 'request' ? built.request : answer).headers[place.toLowerCase()]
    return built.fields.find((field) => field.place === part && field.name === place)?.value
  }
  return links.flatMap(({ route, parameters, body }) =>
    Object.entries({ ...fieldsOf(evaluated(body)), ...parameters }).flatMap(([name, given]) => {
      const value = evaluated(given)
      return isScalar(value) ? [[route, name, value] satisfies [string, string, Scalar]] : []
    }),
  )
}
