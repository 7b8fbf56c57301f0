/** Writes a value as XML, by the keyword `xml` of its schema. */
import { isObject } from '../../engine/input/index.js'
import { fieldsOf, type Schema, textIn } from './operation.js'
import { flattened, variantOf } from './schemas.js'
import { written } from './styles.js'

const escaped = (value: unknown): string =>
  written(value).replace(/[<>&"]/g, (one) => `&#${one.charCodeAt(0)};`)

/** The root element is named after its schema. */
export const xmlOf = (value: unknown, schema: Schema): string =>
  `<?xml version="1.0" encoding="UTF-8"?>${element(variantOf(schema, 0).names[0] ?? 'root', value, flattened(schema), true)}`

function tagOf(name: string, { xml }: Schema): string {
  const { name: own = name, prefix } = fieldsOf(xml)
  return [prefix, own].map(textIn).filter(Boolean).join(':')
}

function element(name: string, value: unknown, schema: Schema, isRoot = false): string {
  const { namespace, prefix, wrapped, name: own = name } = fieldsOf(schema.xml)
  const tag = tagOf(name, schema)
  const attributes = namespace ? [` xmlns${prefix ? `:${textIn(prefix)}` : ''}="${escaped(namespace)}"`] : []
  const around = (content: string): string => `<${tag}${attributes.join('')}>${content}</${tag}>`
  if (Array.isArray(value)) {
    const isWrapped = wrapped === true || isRoot
    const items = value.map((one) => element(isWrapped ? textIn(own) : name, one, flattened(schema.items)))
    return isWrapped ? around(items.join('')) : items.join('')
  }
  if (!isObject(value)) return around(value === null ? '' : escaped(value))
  const children = Object.entries(value).map(([key, one]) => {
    const property = flattened(fieldsOf(schema.properties)[key])
    if (fieldsOf(property.xml).attribute !== true) return element(key, one, property)
    attributes.push(` ${tagOf(key, property)}="${escaped(one)}"`)
    return ''
  })
  return around(children.join(''))
}
