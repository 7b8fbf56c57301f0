/** Follows the `links` of OpenAPI. A link states which values of an answer another route uses. */
import type { Built } from './builder.js'
import { fieldsOf, isScalar, type Operation, type Scalar, textIn } from './operation.js'
import type { HttpAnswer } from './source.js'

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
    if (part === 'body') return valueAt(side === 'request' ? built.data : answer.json, place)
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

/** Returns the part of a value that a JSON pointer names. */
const valueAt = (value: unknown, pointer: string): unknown =>
  pointer
    .split('/')
    .slice(1)
    .reduce(
      (at, key) =>
        Reflect.get(Object(at) as object, key.replaceAll('~1', '/').replaceAll('~0', '~')) as unknown,
      value,
    )
