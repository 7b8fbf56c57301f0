/** Guesses under which names the value of a field is remembered. */
import { plain, singular } from './operation.js'
import { collected, type Decision } from './rules.js'
import { REFERENCE } from './words/fields.js'

/** The name of a field, taken apart. */
interface Query {
  /** The plain name, and its end that says by what it refers to a thing: `orderid` and `id`. */
  readonly key: string
  readonly end: string
  /** The kinds that the name itself names, the longest first. */
  readonly own: readonly string[]
  /** The kinds that the route names. */
  readonly context: readonly string[]
  readonly tables: readonly string[]
  /** Returns the indexes of the ids of a kind, or of its codes if the name asks for those. */
  readonly of: (kind: string, score: number) => Lookup[]
}

/** An index of the memory, and how likely its values fit, up to 100. */
type Lookup = readonly [index: string, score: number]

export const LOOKUPS: readonly Decision<Query, Lookup[]>[] = [
  {
    name: 'table with a prefix',
    reason: 'Orders may be in `shop_orders`.',
    decide({ own, context, tables, of }) {
      const subject = own.at(-1) ?? context[1] ?? ''
      return tables
        .filter((kind) => subject.length >= 3 && kind.endsWith(subject))
        .flatMap((kind) => of(kind, 72))
    },
  },
  {
    name: 'kind in the name',
    reason: '`toBeFollowedUserId` may be the id of a `followeduser`, or of a `user`.',
    decide: ({ own, of }) => own.flatMap((kind) => of(kind, kind === own[0] ? 100 : 80)),
  },
  {
    name: 'field of the resource',
    reason: 'In `/articles/{title}`, it is the title of an article.',
    decide: ({ context, key }) => context.map((kind, i) => [`${kind} ${key}`, 95 - i * 8]),
  },
  {
    name: 'id with the name of its kind',
    reason: 'An answer may name the id in `/orders/{id}` `orderId`.',
    decide: ({ own, context, key }) =>
      own.length > 0 ? [] : context.map((kind, i) => [kind + key, 85 - i * 8]),
  },
  {
    name: 'kind as a field',
    reason: 'An answer may have the `authorId` in `author`.',
    decide: ({ own, end }) => (end.endsWith('id') ? own.map((kind) => [kind, 60]) : []),
  },
  {
    name: 'same name',
    reason: 'A service uses one name for one thing. A bare `id` says too little.',
    decide: ({ key }) =>
      /^(uu)?ids?$/.test(key)
        ? []
        : [
            [key, 75],
            [singular(key), 70],
          ],
  },
  {
    name: 'id of the resource',
    reason: 'A parameter after `/orders` is the id of an order, whatever its name.',
    decide: ({ context, own, end, of }) =>
      context.slice(0, own.length > 0 && end !== '' ? 1 : 2).flatMap((kind) => of(kind, 70)),
  },
]

/** Returns the indexes under which the value of a field may be remembered. */
export function indexesFor(name: string, context: readonly string[], tables: readonly string[]): Lookup[] {
  const key = plain(name)
  const end = REFERENCE.exec(key)?.[1] ?? ''
  const words = name
    .split(/[^\p{L}\d]+|(?<=[a-z])(?=[A-Z])/u)
    .map(plain)
    .filter(Boolean)
  const own = words
    .map((_, i) =>
      singular(
        words
          .slice(i)
          .join('')
          .replace(new RegExp(`${end}s?$`), ''),
      ),
    )
    .filter(Boolean)
  const keys = end === '' || end.endsWith('id') ? [...new Set([end || 'id', 'id', 'uuid'])] : [end]
  const of = (kind: string, score: number): Lookup[] => keys.map((one) => [`${kind} ${one}`, score])
  return collected(LOOKUPS, { key, end, own, context, tables, of })
}
