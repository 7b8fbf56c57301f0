/** Finds out what the handlers of a route take from a request. */
import { fieldsOf, itemsOf, type Schema, textIn } from '../operation.js'
import { collected, type Decision } from '../rules.js'
import { flattened } from '../values.js'
import { schemaOfClass } from './classes.js'
import type { Handled } from './frameworks.js'
import { at, called, codeOf, reach, type Reached, type RunningProgram, usedBy } from './reach.js'
import { isValidator, objectOf, schemaOf } from './validators.js'

export type Part = 'body' | 'query' | 'params'
type Input = readonly [Part, Schema]

interface Route extends Handled {
  readonly program: RunningProgram
  /** The things that its handlers use, the nearest first. */
  readonly things: readonly Reached[]
}

/** The names that frameworks give the parts of a request. Other parts are not generated. */
const PARTS = new Map<unknown, Part | 'other'>([
  ['body', 'body'],
  ['json', 'body'],
  ['form', 'body'],
  ['query', 'query'],
  ['querystring', 'query'],
  ['params', 'params'],
  ['param', 'params'],
  ...['header', 'headers', 'cookie', 'cookies', 'response'].map((name) => [name, 'other'] as const),
])

/** The numbers of `@Body`, `@Query` and `@Param`. */
const NEST_PARTS = new Map<unknown, Part>([
  [3, 'body'],
  [4, 'query'],
  [5, 'params'],
])

const named = (name: string, schema: Schema): Input[] => {
  const part = PARTS.get(name)
  return part === undefined || part === 'other' ? [] : [[part, schema]]
}

/** The most reliable come first. */
const INPUTS: readonly Decision<Route, Input[]>[] = [
  {
    name: 'schema of the route',
    reason: 'Fastify validates with it.',
    decide: ({ schemas }) =>
      Object.entries(schemas ?? {}).flatMap(([name, one]) =>
        named(name, isValidator(one) ? schemaOf(one) : fieldsOf(called(one, 'valueOf'))),
      ),
  },
  {
    name: 'parameters of a controller',
    reason: 'NestJS keeps the class and the pipes of each.',
    decide: ({ things, program }) =>
      things
        .filter(({ value }) => NEST_PARTS.has(at(value, 'type')) && at(value, 'extractValue') !== undefined)
        .map(({ value }): Input => {
          const inPipe = itemsOf(at(value, 'pipes')).flatMap((pipe) => Object.values(pipe ?? {}) as unknown[])
          const validator = [at(value, 'schema'), ...inPipe].find(isValidator)
          const schema = validator ? schemaOf(validator) : schemaOfClass(program, at(value, 'metatype'))
          const [part, field] = [NEST_PARTS.get(at(value, 'type'))!, at(value, 'data')]
          if (typeof field !== 'string') return [part, schema]
          return [part, objectOf([[field, { ...schema, 'x-optional': part === 'query' }]])]
        })
        .reduce<Input[]>((all, [part, schema]) => {
          const before = all.find(([one]) => one === part)
          return [...all.filter((one) => one !== before), [part, flattened({ allOf: [before?.[1], schema] })]]
        }, []),
  },
  {
    name: 'validator nearby',
    reason: 'A middleware or a handler that uses a validator checks the request with it.',
    decide: (route) =>
      route.things
        .filter(({ value, depth }) => depth <= 3 && isValidator(value))
        .flatMap((one) => validated(route, one)),
  },
  {
    name: 'chains of express-validator',
    reason: 'Each names its fields. Their types are learnt from its answers.',
    decide({ handlers }) {
      const chains = handlers.map((one) => fieldsOf(called(at(one, 'builder'), 'build')))
      const fields = chains
        .filter(({ locations }) => itemsOf(locations).includes('body'))
        .flatMap(({ fields: names, optional }) =>
          itemsOf(names).map((name) => [textIn(name), { 'x-optional': optional !== false }] as const),
        )
        .filter(([name]) => /^\w+$/.test(name))
      return fields.length === 0 ? [] : [['body', objectOf(fields)]]
    },
  },
  {
    name: 'properties that the code reads',
    reason: 'Without a validator, only the handler knows its fields.',
    decide({ things }) {
      const fields = things
        .filter(({ depth }) => depth <= 2)
        .flatMap(({ value }) => fieldsReadIn(codeOf(value)))
      const properties = Object.fromEntries(fields.map((name) => [name, {}]))
      return fields.length === 0
        ? []
        : [['body', { type: 'object', properties, required: [...new Set(fields)] }]]
    },
  },
]

/** Returns the schemas of the parts of a route's requests. */
export function inputsOf(program: RunningProgram, route: Handled): Map<Part, Schema> {
  const things = [...reach(program, route.handlers, { depth: 5, count: 400, endsAt })]
  const all = collected(INPUTS, { ...route, program, things })
  const stated = all.filter(([, schema]) => {
    const { properties, items } = flattened(schema)
    return Object.keys(fieldsOf(properties ?? items)).length > 0
  })
  return new Map(stated.toReversed())
}

/** Behind an instance, such as a service or a client of a database, are the validators of other routes. */
const endsAt = (value: object): boolean =>
  isValidator(value) ||
  at(value, 'extractValue') !== undefined ||
  at(value, '__esModule') === true ||
  (typeof value === 'object' &&
    ![null, Object.prototype, Array.prototype].includes(Object.getPrototypeOf(value) as null))

/** Returns the part that a validator checks, or several if it checks the whole request. */
function validated({ program, method, path }: Route, { value, name, from }: Reached): Input[] {
  const schema = schemaOf(value)
  const fields = Object.entries(fieldsOf(flattened(schema).properties))
  const isWhole = fields.every(([key, one]) => PARTS.has(key) && flattened(one).type !== 'string')
  if (fields.length > 0 && isWhole) return fields.flatMap(([key, one]) => named(key, fieldsOf(one)))
  // As in `{ query: schema }`, in `schema.parse(request.query)`, and in `validate('query', schema)`.
  const applied = new RegExp(
    String.raw`\b${name.replace(/\W/g, '.')}(?:\.\w+\(|,)[\w\s.]*\.(\w+)(?:\(\))?\s*[,)]`,
  )
  const beside = [from, from?.from].flatMap((one) =>
    typeof one?.value === 'function' ? usedBy(program, one.value) : [],
  )
  const part = [name, applied.exec(codeOf(from?.value))?.[1], ...beside.map(([, one]) => one)].find((one) =>
    PARTS.has(one),
  )
  if (part !== undefined) return named(part as string, schema)
  if (fields.every(([key]) => path.includes(`:${key}`)) && fields.length > 0) return [['params', schema]]
  return [[method === 'GET' ? 'query' : 'body', schema]]
}

/** Matches the body of a request in Express, Koa, Fastify, Hono, Next.js and AdonisJS. */
const BODY = String.raw`(?:\(?await\s+)?(?:[\w$]+\.)*(?:(?:req\w*|[a-z])\.body\b(?:\(\))?|(?:req\w*|[a-z])\.(?:json|all)\(\))\)?`

/** Returns the properties of the body that a function reads. */
function fieldsReadIn(code: string): string[] {
  const aliases = [...code.matchAll(new RegExp(String.raw`(?<![\w$.])(\w+)\s*=\s*${BODY}(?![.?[\w]\S)`, 'g'))]
  const source = `(?:${[BODY, ...aliases.map(([, name]) => String.raw`(?<![\w$.])${name}\b`)].join('|')})`
  const patterns = code.matchAll(
    new RegExp(String.raw`\{((?:[^{};]|\{\}){1,1000})\}\s*=\s*${source}(?!\??\.\w)`, 'g'),
  )
  const members = code.matchAll(new RegExp(String.raw`${source}\??\.(\w+)\b(?!\()`, 'g'))
  return [
    ...[...patterns].flatMap(([, list]) =>
      list.split(',').flatMap((one) => /^\s*(\w+)/.exec(one)?.[1] ?? []),
    ),
    ...[...members].map(([, name]) => name),
  ]
}
