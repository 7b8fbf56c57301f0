/** Turns a GraphQL schema into calls. It may come from a program's own copy of `graphql`, so types are told apart by their tags. */
import type * as GraphQL from 'graphql'
import { at } from '../json.js'
import { type Call, fieldsOf, type Operation, type Schema } from '../operation.js'
import { wordsIn } from '../rules.js'
import { operationOfCall } from './call.js'

type Field = GraphQL.GraphQLField<unknown, unknown>
type Argument = GraphQL.GraphQLArgument | GraphQL.GraphQLInputField

/** A root field of a schema, as plain data. */
interface SchemaCall {
  readonly kind: Call['kind']
  /** Its name, after that of its group if it has one. */
  readonly keys: readonly string[]
  /** The types of its arguments in GraphQL. */
  readonly types: Readonly<Record<string, string>>
  readonly input: Schema | undefined
  /** The name of its only argument if that is an object. `input` then describes this object. */
  readonly wrapper: string | undefined
  readonly selection: string
  /** The thing that it is about. */
  readonly subject: string
}

export type SchemaCalls = readonly SchemaCall[]

/** The limits of a selection: its levels, the fields of one type, and all its fields. */
const [DEEPEST, WIDEST, MAX_FIELDS] = [4, 30, 120]

const tagOf = (value: unknown): unknown =>
  (value as Record<symbol, unknown> | undefined)?.[Symbol.toStringTag]

export const isSchema = (value: object): value is GraphQL.GraphQLSchema =>
  Object.hasOwn(value, '_typeMap') && tagOf(value) === 'GraphQLSchema'

const namedOf = (type: GraphQL.GraphQLType): GraphQL.GraphQLNamedType =>
  'ofType' in type ? namedOf(type.ofType) : type

const fieldsIn = <T = Field>(type: GraphQL.GraphQLNamedType | null | undefined): T[] =>
  type && 'getFields' in type ? (Object.values(type.getFields()) as T[]) : []

const isRequired = (one: Argument): boolean =>
  tagOf(one.type) === 'GraphQLNonNull' && (one.defaultValue ?? fieldsOf(one).default) === undefined

const isId = ({ name, type }: Field): boolean =>
  /^_?id$/.test(name) || (name === 'uuid' && namedOf(type).name === 'ID')
const isStored = (type: GraphQL.GraphQLNamedType): boolean => fieldsIn(type).some(isId)
const isLeaf = (type: GraphQL.GraphQLNamedType): boolean => !('getFields' in type || 'getTypes' in type)

export function callsOfSchema(schema: GraphQL.GraphQLSchema): SchemaCalls {
  const inputs = new Inputs()
  const callOf = (kind: Call['kind'], field: Field, group: readonly string[] = []): SchemaCall => {
    const { name, args, type } = field
    const [only] = args
    const isWrapped =
      args.length === 1 &&
      tagOf(namedOf(only.type)) === 'GraphQLInputObjectType' &&
      !String(only.type).includes('[')
    const result = namedOf(type)
    const [stored] = [
      result,
      ...membersOf(result),
      ...fieldsIn(result).map((one) => namedOf(one.type)),
    ].filter(isStored)
    // A variable may be missing only if its own type allows that.
    const typeOf = (one: Argument): string =>
      isRequired(one) ? String(one.type) : String(one.type).replace(/!$/, '')
    return {
      kind,
      keys: [...group, name],
      types: Object.fromEntries(args.map((one) => [one.name, typeOf(one)])),
      input: isWrapped ? inputs.of(only.type) : args.length === 0 ? undefined : inputs.objectOf(args),
      wrapper: isWrapped ? only.name : undefined,
      selection: new Selection().of(result, 0),
      subject: stored?.name ?? wordsIn(name).at(-1) ?? name,
    }
  }
  const mutations = fieldsIn(schema.getMutationType()).flatMap((field) => {
    // In `mutation { cart { add(id: 1) } }`, `cart` only groups mutations.
    const inner =
      field.args.length === 0 && !isStored(namedOf(field.type)) ? fieldsIn(namedOf(field.type)) : []
    const isGroup = inner.length > 0 && inner.filter(({ args }) => args.length > 0).length * 2 > inner.length
    return isGroup ? inner.map((one) => callOf('mutation', one, [field.name])) : [callOf('mutation', field)]
  })
  const queries = fieldsIn(schema.getQueryType()).filter(({ name }) => !/^_(service|entities)$/.test(name))
  return [...mutations, ...queries.map((field) => callOf('query', field))]
}

const membersOf = (type: GraphQL.GraphQLNamedType): readonly GraphQL.GraphQLObjectType[] =>
  'getTypes' in type ? type.getTypes() : []

/** The scalars of GraphQL, and usual ones of libraries. Others get a value by the name of their field. */
const SCALARS: readonly (readonly [RegExp, Schema])[] = [
  [/^(ID|ObjectI[dD])$/, { type: 'string', description: 'id' }],
  [/^String$/, { type: 'string' }],
  [/^Boolean$/, { type: 'boolean' }],
  [/Int$|^(Long|Money)$/, { type: 'integer' }],
  [/Float$|^Decimal$/, { type: 'number' }],
  [/^(UU|GU)ID$/i, { type: 'string', format: 'uuid' }],
  [/^LocalDate$/, { type: 'string', format: 'date' }],
  [/^(Date|Timestamp)/i, { type: 'string', format: 'date-time' }],
  [/^Email/, { type: 'string', format: 'email' }],
  [/^UR[LI]$/, { type: 'string', format: 'uri' }],
  [/^JSON/i, { type: 'object' }],
]

/** Makes JSON schemas from input types, which may contain themselves. */
export class Inputs {
  private readonly known = new Map<unknown, Schema>()
  private readonly waiting: (() => void)[] = []

  of(type: GraphQL.GraphQLType): Schema {
    const schema = this.begun(type)
    // A chain of thousands of types would overflow the stack.
    while (this.waiting.length > 0) this.waiting.pop()!()
    return schema
  }

  objectOf(fields: readonly Argument[], read = (type: GraphQL.GraphQLType): Schema => this.of(type)): Schema {
    const sent = fields.filter((one) => isRequired(one) || namedOf(one.type).name !== 'Upload')
    return {
      type: 'object',
      properties: Object.fromEntries(sent.map(({ name, type }) => [name, read(type)])),
      required: sent.filter(isRequired).map(({ name }) => name),
    }
  }

  private begun(type: GraphQL.GraphQLType): Schema {
    if (tagOf(type) === 'GraphQLList')
      return { type: 'array', items: this.begun((type as GraphQL.GraphQLList<GraphQL.GraphQLType>).ofType) }
    if ('ofType' in type) return this.begun(type.ofType)
    if ('getValues' in type) return { enum: type.getValues().map(({ name }) => name) }
    if (!('getFields' in type)) return scalarOf(type.name)
    if (!this.known.has(type)) {
      const schema = {}
      // An input with `@oneOf` takes exactly one field.
      const fields = fieldsIn<Argument>(type).slice(0, fieldsOf(type).isOneOf === true ? 1 : undefined)
      const required = fieldsOf(type).isOneOf === true && { required: fields.map(({ name }) => name) }
      this.known.set(type, schema)
      this.waiting.push(() =>
        Object.assign(
          schema,
          this.objectOf(fields, (one) => this.begun(one)),
          required,
        ),
      )
    }
    return this.known.get(type)!
  }
}

export const scalarOf = (name: string): Schema => SCALARS.find(([pattern]) => pattern.test(name))?.[1] ?? {}

/** Selects the values of a result. Of the things that a stored one refers to, it selects only the ids: more would cost statements and rights. */
class Selection {
  private left = MAX_FIELDS

  of(type: GraphQL.GraphQLNamedType, depth: number): string {
    if (isLeaf(type)) return ''
    // The members of a union may share a field only if it has the same type in each.
    const taken = new Map<string, string>()
    const fragments = membersOf(type)
      .slice(0, WIDEST)
      .flatMap((member) => {
        const fields = this.fieldsOf(member, depth, taken)
        return fields.length === 0 ? [] : [`... on ${member.name} { ${fields.join(' ')} }`]
      })
    const own = this.fieldsOf(type, depth, taken)
    const isTyped = own.length === 0 || tagOf(type) === 'GraphQLInterfaceType'
    return ` { ${[...(isTyped ? ['__typename'] : []), ...own, ...fragments].join(' ')} }`
  }

  private fieldsOf(type: GraphQL.GraphQLNamedType, depth: number, taken: Map<string, string>): string[] {
    const usable = fieldsIn(type).filter((one) => !one.args.some(isRequired) && !one.deprecationReason)
    const rank = (field: Field): number => (isId(field) ? 0 : isLeaf(namedOf(field.type)) ? 1 : 2)
    const sorted = usable.sort((a, b) => rank(a) - rank(b)).slice(0, WIDEST)
    return sorted.flatMap((field) => {
      const { name } = field
      const inner = namedOf(field.type)
      if ((taken.get(name) ?? String(field.type)) !== String(field.type) || (this.left <= 0 && !isId(field)))
        return []
      const isReference = isStored(type) && !isLeaf(inner)
      if (!isLeaf(inner) && (depth >= DEEPEST || inner.name === 'Query' || (isReference && !isStored(inner))))
        return []
      taken.set(name, String(field.type))
      this.left--
      return name + (isReference ? ` { ${fieldsIn(inner).find(isId)!.name} }` : this.of(inner, depth + 1))
    })
  }
}

/** Returns the operations of the calls of a schema at an endpoint. */
export function operationsOf(calls: SchemaCalls, origin: string, endpoint: string): Operation[] {
  return calls.map(({ kind, keys, types, input, wrapper, selection, subject }) => {
    const wrap: Call['wrap'] = (value) => {
      const given = wrapper === undefined ? fieldsOf(value) : { [wrapper]: value ?? {} }
      const names = Object.keys(given).filter((name) => Object.hasOwn(types, name))
      const listed = (text: (name: string) => string): string =>
        names.length === 0 ? '' : `(${names.map(text).join(', ')})`
      const field = `${keys.join(' { ')}${listed((name) => `${name}: $${name}`)}${selection}${' }'.repeat(keys.length)}`
      const query = `${kind}${listed((name) => `$${name}: ${types[name]}`)} { ${field}`
      return { method: 'POST', target: endpoint, body: JSON.stringify({ query, variables: given }) }
    }
    const unwrap = (json: unknown): unknown => at(json, 'data', ...keys)
    const operation = operationOfCall({ kind, name: keys.join('.'), endpoint, wrap, unwrap }, origin, input)
    return { ...operation, path: `/${subject}${operation.path}` }
  })
}
