/** Reads the `links` of the responses in an OpenAPI document. */
import { type Fields, fieldsOf, type Link, textIn } from './operation.js'

/** An operation as its document states it. */
export interface Stated {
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
    all.map(({ path, method, route }) => [`#/paths/${path}/${method.toLowerCase()}`, route]),
  )
  const routeOf = ({ operationId, operationRef }: Fields): string | undefined =>
    operationId === undefined ? byPointer.get(unescaped(textIn(operationRef))) : byId.get(operationId)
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

const unescaped = (pointer: string): string =>
  pointer.replace(/%7B/gi, '{').replace(/%7D/gi, '}').replaceAll('~1', '/').replaceAll('~0', '~')
