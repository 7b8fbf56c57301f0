/** Reads schemas and operations of GraphQL from files. */
import type * as GraphQL from 'graphql'
import { InputError } from '../../../engine/input/index.js'
import { atLine, nameOf, parsed, refuseManyRoutes, textOf } from '../documents.js'
import { fieldsOf, type Operation, type Schema } from '../operation.js'
import { textOrNothing } from '../search.js'
import { operationOfCall } from './call.js'
import { graphql } from './graphql-package.js'
import { callsOfSchema, Inputs, operationsOf, scalarOf } from './schema-calls.js'
import { graphqlIn } from './written-graphql.js'

/** The largest number of names and signs in a file. The parser keeps an object for each. */
const MAX_TOKENS = 1_000_000
const BUILT_IN = ['ID', 'String', 'Int', 'Float', 'Boolean']

export const isGraphqlFile = (file: string): boolean =>
  /\.(graphqls?|gql)$/i.test(file) ||
  (/\.json$/i.test(file) && /^\s*\{\s*("data"\s*:\s*\{\s*)?"__schema"/.test(textOrNothing(file, 1e7)))

export interface GraphqlFiles {
  readonly name: string
  readonly notes: readonly string[]
  readonly operationsAt: (origin: string, endpoint: string) => Operation[]
}

/**
 * Reads files as one schema. A written operation replaces the generated one of its root field.
 *
 * @throws InputError when a file is invalid, or beyond a limit
 */
export function readGraphqlFiles(files: readonly string[]): GraphqlFiles {
  const name =
    files.length > 3 ? `${nameOf(files[0])} and ${files.length - 1} more` : files.map(nameOf).join(', ')
  const { isExecutableDefinitionNode } = graphql()
  const definitions = files.flatMap(definitionsIn)
  const types = definitions.filter((one) => !isExecutableDefinitionNode(one))
  const { schema, notes } = refusing(name, () => schemaOf(types))
  const calls = refusing(name, () => callsOfSchema(schema))
  const executable = definitions.filter(isExecutableDefinitionNode)
  const fragments = new Map(
    executable.flatMap((one) => ('typeCondition' in one ? [[one.name.value, one]] : [])),
  )
  const operations = executable
    .filter((one) => 'operation' in one)
    .filter(({ operation }) => String(operation) !== 'subscription')
  refuseManyRoutes(name, Math.max(calls.length, operations.length))
  if (calls.length + operations.length === 0)
    throw new InputError(
      name,
      'expected a type Query or Mutation with fields, or an operation such as "mutation { buy }"',
    )
  const written = operations.map((one) => ({
    query: textWith(one, fragments),
    input: variablesOf(one, schema),
  }))
  return {
    name,
    notes: notes.map((note) => `${name}: ${note}`),
    operationsAt(origin, endpoint) {
      const own = written.map(({ query, input }) => {
        const message = (variables: unknown): { method: string; target: string; body: string } => ({
          method: 'POST',
          target: endpoint,
          body: JSON.stringify({ query, variables }),
        })
        return operationOfCall({ ...graphqlIn(message({}))!, wrap: message }, origin, input)
      })
      const all = [...operationsOf(calls, origin, endpoint), ...own]
      return [...new Map(all.map((one) => [one.route, one])).values()]
    },
  }
}

/** Turns the errors of the package into those of the input. */
function refusing<T>(name: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (error instanceof InputError) throw error
    if (error instanceof RangeError) throw new InputError(name, 'it is nested too deeply')
    const { message, locations } = error as GraphQL.GraphQLError
    const cause = `this is not valid GraphQL: ${message.replace(/^Syntax Error: /, '').slice(0, 200)}`
    if (/contains more tha\w \d+ tokens/.test(message))
      throw new InputError(
        name,
        `it has more than ${MAX_TOKENS} names and signs. Leave out the types that you do not test`,
      )
    throw locations === undefined ? new InputError(name, cause) : atLine(name, locations[0].line, cause)
  }
}

function definitionsIn(file: string): readonly GraphQL.DefinitionNode[] {
  const { buildClientSchema, parse, printSchema, Source } = graphql()
  const name = nameOf(file)
  const text = textOf(file)
  return refusing(name, () => {
    const json = /\.json$/i.test(file) ? fieldsOf(parsed(name, text)) : undefined
    const introspection = (json?.data ?? json) as GraphQL.IntrospectionQuery | undefined
    const body = introspection ? printSchema(buildClientSchema(introspection, { assumeValid: true })) : text
    if (body.replace(/#.*/g, '').trim() === '') return []
    return parse(new Source(body, name), { maxTokens: MAX_TOKENS }).definitions
  })
}

/** Builds a schema as tools merge files: a type may be defined several times, or only be extended. Directives need no definition. */
function schemaOf(all: readonly GraphQL.DefinitionNode[]): {
  schema: GraphQL.GraphQLSchema
  notes: string[]
} {
  const { buildASTSchema, isTypeDefinitionNode, isTypeExtensionNode, Kind, parse, visit } = graphql()
  const defined = new Set(BUILT_IN)
  const definitions = all.flatMap((one): GraphQL.DefinitionNode[] => {
    if (!isTypeDefinitionNode(one) && !isTypeExtensionNode(one))
      return one.kind === Kind.DIRECTIVE_DEFINITION ? [] : [one]
    const kind = one.kind.replace(
      /Definition|Extension/,
      defined.has(one.name.value) ? 'Extension' : 'Definition',
    )
    defined.add(one.name.value)
    return [{ ...one, kind } as GraphQL.DefinitionNode]
  })
  const unknown = new Set<string>()
  visit(
    { kind: Kind.DOCUMENT, definitions },
    {
      NamedType: ({ name }) => void (defined.has(name.value) || unknown.add(name.value)),
    },
  )
  const scalars =
    unknown.size === 0 ? [] : parse([...unknown].map((name) => `scalar ${name}`).join(' ')).definitions
  return {
    schema: buildASTSchema(
      { kind: Kind.DOCUMENT, definitions: [...definitions, ...scalars] },
      { assumeValid: true },
    ),
    notes:
      unknown.size === 0
        ? []
        : [`types without a definition count as scalars: ${[...unknown].slice(0, 10).join(', ')}`],
  }
}

/** Returns an operation with the fragments that it uses, from any file. */
function textWith(
  operation: GraphQL.OperationDefinitionNode,
  fragments: ReadonlyMap<string, GraphQL.FragmentDefinitionNode>,
): string {
  const { print, stripIgnoredCharacters, visit } = graphql()
  const used = new Set<GraphQL.ASTNode>([operation])
  for (const node of used)
    visit(node, {
      FragmentSpread({ name, loc }) {
        const fragment = fragments.get(name.value)
        if (fragment === undefined)
          throw atLine(
            loc!.source.name,
            loc!.startToken.line,
            `there is no fragment ${name.value}; name its file too`,
          )
        used.add(fragment)
      },
    })
  return stripIgnoredCharacters([...used].map((node) => print(node)).join(' '))
}

function variablesOf(
  { variableDefinitions = [] }: GraphQL.OperationDefinitionNode,
  schema: GraphQL.GraphQLSchema,
): Schema | undefined {
  const { Kind } = graphql()
  const inputs = new Inputs()
  const schemaOfType = (node: GraphQL.TypeNode): Schema => {
    if (node.kind === Kind.LIST_TYPE) return { type: 'array', items: schemaOfType(node.type) }
    if (node.kind === Kind.NON_NULL_TYPE) return schemaOfType(node.type)
    const type = schema.getType(node.name.value)
    return type ? inputs.of(type) : scalarOf(node.name.value)
  }
  if (variableDefinitions.length === 0) return undefined
  const required = variableDefinitions.filter(
    ({ type, defaultValue }) => type.kind === Kind.NON_NULL_TYPE && !defaultValue,
  )
  return {
    type: 'object',
    properties: Object.fromEntries(
      variableDefinitions.map(({ variable, type }) => [variable.name.value, schemaOfType(type)]),
    ),
    required: required.map(({ variable }) => variable.name.value),
  }
}
