/** Finds the operation of GraphQL in a request. */
import type { DocumentNode, FieldNode, OperationDefinitionNode, SelectionSetNode, ValueNode } from 'graphql'
import { queryOf } from '../encoding.js'
import { type Fields, fieldsOf, itemsOf, jsonIn, type Message, textIn } from '../operation.js'
import type { WrittenCall } from './call.js'
import { graphql } from './graphql-package.js'

/** Matches the beginning of a document, so that the package is not loaded for `{ "query": "shoes" }`. */
const DOCUMENT = /^(?:\s|#.*\n)*(?:(query|mutation|fragment)\b\s*(\w*)[^{]*)?\{/
/** Matches a string, or a variable of a `.http` file outside strings. */
const STRING_OR_VARIABLE = /"(?:[^"\\\n]|\\.)*"|\{\{[^{}]*\}\}/g

/** Returns the operation in a request; undefined if it has none. Of a batch, it returns the input of the first. */
export function graphqlIn({ method, target, body }: Message): WrittenCall | undefined {
  const [endpoint, search = ''] = target.split(/\?(.*)/s)
  const isInUrl = method === 'GET'
  const sent = isInUrl ? fieldsInUrl(search) : (jsonIn(body ?? '') ?? { query: body })
  const envelopes = [sent].flat().map(fieldsOf)
  const all = envelopes.map((envelope) => operationIn(envelope, isInUrl))
  if (all.length === 0 || !all.every((one) => one !== undefined)) return undefined
  const [{ input, keys, withInput }] = all
  return {
    kind: all.some(({ kind }) => kind === 'mutation') ? 'mutation' : 'query',
    name: [...new Set(all.flatMap(({ names }) => names))].join('+'),
    endpoint,
    input,
    wrap(value) {
      const envelope = withInput(value)
      if (isInUrl) return { method, target: `${endpoint}?${queryOf(envelope)}` }
      const whole = Array.isArray(sent) ? [envelope, ...envelopes.slice(1)] : envelope
      return { method, target, body: JSON.stringify(whole) }
    },
    unwrap: (json) => keys.reduce((at, key) => fieldsOf(at)[key], fieldsOf([json].flat()[0]).data),
  }
}

const fieldsInUrl = (search: string): Fields =>
  Object.fromEntries([...new URLSearchParams(search)].map(([name, text]) => [name, jsonIn(text) ?? text]))

interface Found {
  readonly kind: string
  readonly names: readonly string[]
  /** The keys of its result in `data`. */
  readonly keys: readonly string[]
  /** The arguments of its first field, whether they are variables or literals. */
  readonly input: unknown
  readonly withInput: (input: unknown) => Fields
}

function operationIn(envelope: Fields, isInUrl: boolean): Found | undefined {
  const { query, variables, operationName, extensions } = envelope
  const unparsed = (kind: string, name: string): Found => ({
    kind,
    names: [name],
    keys: [],
    input: variables,
    withInput: (input) => ({ ...envelope, variables: input }),
  })
  const { sha256Hash } = fieldsOf(fieldsOf(extensions).persistedQuery)
  // Only the service knows the text of a persisted operation. A POST may write.
  if (query === undefined && sha256Hash !== undefined)
    return unparsed(isInUrl ? 'query' : 'mutation', textIn(operationName) || textIn(sha256Hash).slice(0, 8))
  const [start, keyword, label] = DOCUMENT.exec(textIn(query)) ?? []
  if (start === undefined) return undefined
  const text = textIn(query).replace(STRING_OR_VARIABLE, (part) => (part.startsWith('"') ? part : 'null'))
  const document = documentOf(text)
  const operations = (document?.definitions ?? []).filter((one) => 'operation' in one)
  const operation = operations.find(({ name }) => name?.value === operationName) ?? operations.at(0)
  if (operation === undefined)
    return keyword === 'mutation' || keyword === 'query' ? unparsed(keyword, label || '(invalid)') : undefined
  return described(document!, operation, { ...envelope, query: text })
}

function documentOf(text: string): DocumentNode | undefined {
  try {
    return graphql().parse(text)
  } catch {
    return undefined
  }
}

function described(document: DocumentNode, operation: OperationDefinitionNode, envelope: Fields): Found {
  const fieldsIn = (set: SelectionSetNode | undefined, depth = 0): FieldNode[] =>
    (depth > 10 ? [] : (set?.selections ?? [])).flatMap((one) => {
      if ('arguments' in one) return one.name.value === '__typename' ? [] : [one]
      if ('selectionSet' in one) return fieldsIn(one.selectionSet, depth + 1)
      const fragment = document.definitions.find(
        (other) => 'typeCondition' in other && other.name.value === one.name.value,
      )
      return fieldsIn((fragment as { selectionSet?: SelectionSetNode } | undefined)?.selectionSet, depth + 1)
    })
  // In `mutation { cart { add(id: 1) } }`, `cart` only groups mutations.
  const chainsOf = (field: FieldNode): FieldNode[][] => {
    const inner = field.arguments!.length === 0 ? fieldsIn(field.selectionSet) : []
    const isGroup = inner.length > 0 && inner.every((one) => one.arguments!.length > 0)
    return isGroup && kind === 'mutation' ? inner.map((one) => [field, one]) : [[field]]
  }
  const kind: string = operation.operation
  const chains = fieldsIn(operation.selectionSet).flatMap(chainsOf)
  const [first = []] = chains
  const fields = first.at(-1)?.arguments ?? []
  const variables = fieldsOf(jsonIn(textIn(envelope.variables)) ?? envelope.variables)
  const { valueFromASTUntyped } = graphql()
  const values = fields.map(({ name, value }) => [name.value, valueFromASTUntyped(value, variables)] as const)
  return {
    kind,
    names: chains.length === 0 ? ['__typename'] : chains.map((one) => one.map(nameOf).join('.')),
    keys: first.map(({ alias, name }) => (alias ?? name).value),
    input: JSON.parse(JSON.stringify(Object.fromEntries(values))) as unknown,
    withInput(input) {
      const changed = { query: textIn(envelope.query), variables: { ...variables } }
      for (const { name, value } of fields.toReversed()) put(changed, value, fieldsOf(input)[name.value])
      return { ...envelope, ...changed }
    },
  }
}

const nameOf = ({ name }: FieldNode): string => name.value

/** Puts a value in the place of an argument. Later places must come first, because the text moves. */
function put(
  envelope: { query: string; readonly variables: Record<string, unknown> },
  node: ValueNode,
  value: unknown,
): void {
  const kind: string = node.kind
  if (value === undefined) return
  if ('name' in node) envelope.variables[node.name.value] = value
  else if ('fields' in node)
    for (const one of node.fields.toReversed()) put(envelope, one.value, fieldsOf(value)[one.name.value])
  else if ('values' in node)
    for (const [i, one] of [...node.values.entries()].reverse()) put(envelope, one, itemsOf(value)[i])
  else if (kind !== 'EnumValue') {
    const { query } = envelope
    envelope.query = query.slice(0, node.loc!.start) + JSON.stringify(value) + query.slice(node.loc!.end)
  }
}

/** Returns the JSON for a body of a `.http` file that has an operation, and after it the variables. */
export function envelopeOf(body: string): string {
  const [, query = body, variables] = /^([^]*?\})\s*(\{\s*(?:"[^]*)?\})$/.exec(body) ?? []
  const name = /^\s*(?:query|mutation)\s+(\w+)/m.exec(query)?.[1]
  const text = JSON.stringify({ query, operationName: name })
  return variables === undefined ? text : `${text.slice(0, -1)},"variables":${variables}}`
}
