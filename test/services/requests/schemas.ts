/** Generates JSON schemas together with a value that fits, so that each schema can be satisfied. */
import fc from 'fast-check'

type Schema = Record<string, unknown>
export interface Case {
  readonly schema: Schema
  readonly witness: unknown
}

/** Returns a schema with its type and some of these keywords. */
const someOf = (type: string, witness: unknown, keywords: Schema, fixed: Schema = {}): fc.Arbitrary<Case> =>
  fc
    .subarray(Object.entries(keywords))
    .map((some) => ({ schema: { type, ...fixed, ...Object.fromEntries(some) }, witness }))

const slack = fc.nat(3)

const numbers = fc
  .tuple(fc.integer({ min: -60, max: 3000 }), fc.constantFrom(1, 5, 100, 0.5, 0.25), slack, slack)
  .chain(([n, step, below, above]) =>
    someOf(step >= 1 && n % 2 === 0 ? 'integer' : 'number', n * step, {
      ...{ multipleOf: step, minimum: (n - below) * step, maximum: (n + above) * step },
      ...{ exclusiveMinimum: (n - below - 0.5) * step, exclusiveMaximum: (n + above + 0.5) * step },
      ...{ not: { const: (n - 1) * step }, examples: [1] },
    }),
  )

/** Texts with a pattern that they have, and their format. */
const TEXTS: readonly (readonly [string, string, string?])[] = [
  ['2031-01-02', '^\\d{4}-\\d{2}-\\d{2}$', 'date'],
  ['2031-01-02T03:04:05Z', '^[\\d-]+T[\\d:]+Z$', 'date-time'],
  ['02/01/2031', '^\\d\\d/\\d\\d/\\d{4}$'],
  ['annabel@corp.example', '@corp\\.example$', 'email'],
  ['ann@e.co', '^[a-z]+@', 'email'],
  ['https://shop.example/abcdefghijk', '^https://shop\\.', 'uri'],
  ['1b4e28ba-2fa1-41d2-883f-0016d3cca427', '^[0-9a-f-]{36}$', 'uuid'],
  ['Ärger', '^\\p{Lu}\\p{Ll}+$'],
  ['αβγ', '^\\p{Script=Greek}{3}$'],
  ['aA1!aaaaaaaaaaaaaaaa', '^(?=.*[a-z])(?=.*[A-Z])(?=.*\\d)(?=.*[!#])\\S{14,}$'],
  ['12345', '^(?!0)(?!.*[a-z])\\w+$'],
  ['ab'.repeat(32), '^[a-f0-9]+$'],
  ['AB-123', '^(AB|CD)-\\d{3}$'],
  ['a-bc-d', '^[a-z]+(?:-[a-z]+)+$'],
  ['SKU17 and more', '\\bSKU\\d'],
]

const texts = fc
  .tuple(fc.constantFrom(...TEXTS), slack, slack)
  .chain(([[text, pattern, format], less, more]) =>
    someOf('string', text, {
      ...{ pattern, minLength: Math.max(0, text.length - less), maxLength: text.length + more },
      ...{ examples: ['an example'], ...(format && { format }) },
    }),
  )

const choices = fc.constantFrom<Case>(
  { schema: { type: 'boolean' }, witness: true },
  { schema: { type: 'null' }, witness: null },
  { schema: { const: { a: [1] } }, witness: { a: [1] } },
  { schema: { enum: ['a', 'b', 3], not: { const: 'a' } }, witness: 'b' },
  { schema: { type: ['null', 'integer'], enum: [null, 4, 9], minimum: 5 }, witness: 9 },
)

/** The names for which the generator has its own ideas, and others. */
const NAMES = ['dueDate', 'email', 'price', 'imageUrl', 'password', 'quantity', 'userId', 'zuw', 'qoh']

const distinct = fc.integer({ min: 2, max: 6 }).chain((n) =>
  fc
    .constantFrom<Schema>(
      { type: 'integer', minimum: 1, maximum: n },
      { enum: ['a', 'b', 'c', 'd', 'e', 'f'] },
      { type: 'string', format: 'date' },
      { type: 'string', examples: ['same'] },
      { type: 'object', required: ['n'], properties: { n: { type: 'integer' } } },
    )
    .map((items) => ({
      schema: { type: 'array', minItems: n, uniqueItems: true, items },
      witness: undefined,
    })),
)

export const { schemas } = fc.letrec<{ schemas: Case; list: Case; object: Case; combined: Case }>((tie) => ({
  schemas: fc.oneof(
    { maxDepth: 3, depthIdentifier: 'schema' },
    numbers,
    texts,
    texts,
    choices,
    distinct,
    tie('list'),
    tie('object'),
    tie('object'),
    tie('combined'),
  ),
  list: fc
    .tuple(tie('schemas'), tie('schemas'), fc.integer({ min: 2, max: 4 }))
    .chain(([a, b, n]) =>
      fc.oneof(
        someOf('array', undefined, { minItems: n, maxItems: n }, { items: a.schema }),
        someOf('array', undefined, { minItems: 2, items: false }, { prefixItems: [a.schema, b.schema] }),
        someOf('array', undefined, { minContains: 2, maxItems: n }, { contains: a.schema }),
      ),
    ),
  object: fc
    .tuple(
      fc.shuffledSubarray(NAMES, { minLength: 3, maxLength: 3 }),
      tie('schemas'),
      tie('schemas'),
      tie('schemas'),
    )
    .chain(([[a, b, c], ...parts]) => {
      const properties = { [a]: parts[0].schema, [b]: parts[1].schema, [c]: parts[2].schema }
      const when = { if: { required: [a] }, ...Object.fromEntries([['then', { required: [b] }]]) }
      return fc.oneof(
        someOf(
          'object',
          undefined,
          { required: [a], minProperties: 2, maxProperties: 2, additionalProperties: false },
          { properties },
        ),
        someOf(
          'object',
          undefined,
          { required: [a], dependentRequired: { [a]: [c] }, allOf: [when] },
          { properties },
        ),
        someOf(
          'object',
          undefined,
          { oneOf: [{ required: [a] }, { required: [b] }], not: { required: [c] } },
          { properties },
        ),
        someOf(
          'object',
          undefined,
          { propertyNames: { pattern: '^x-' } },
          { minProperties: 2, additionalProperties: parts[0].schema },
        ),
      )
    }),
  combined: fc.oneof(
    // The keywords of one schema, in two parts.
    fc.oneof(numbers, texts).map(({ schema, witness }) => {
      const half = (rest: number): Schema =>
        Object.fromEntries(Object.entries(schema).filter((_, i) => i === 0 || i % 2 === rest))
      return { schema: { allOf: [half(0), half(1)] }, witness }
    }),
    fc
      .tuple(numbers, texts)
      .map(([a, b]) => ({ ...a, schema: { oneOf: [{ type: 'null' }, a.schema, b.schema] } })),
    fc
      .tuple(tie('schemas'), tie('schemas'))
      .map(([a, b]) => ({ ...a, schema: { anyOf: [a.schema, b.schema] } })),
  ),
}))
