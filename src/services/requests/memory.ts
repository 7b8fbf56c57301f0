/** Gives a reference its first values by its name. If these are wrong, the statements of its request show the right ones. */
import { leavesOf, type Operation, plain, singular } from './operation.js'
import { collected, type Decision } from './rules.js'
import { TOKEN } from './words/fields.js'
import { NO_RESOURCE } from './words/routes.js'

/** The weights of the places from which values come: earlier rows, reading answers, the rows of a request, and its answer. */
const WEIGHTS = { seeded: 0, read: 12, stored: 16, written: 24 }
const MAX_OF_A_KIND = 6
/** Added to the score of a value that the same user has received. */
const OWN_BONUS = 5

interface Fact {
  readonly value: string
  readonly weight: number
  readonly user: string | undefined
}

/** Returns the kinds that a name may mean, the longest first: `db/shop_orders` has `shoporder` and `order`. */
export function kindsIn(name: string): string[] {
  const words = name
    .replace(/.*[/.]/, '')
    .split(/[^\p{L}\d]+|(?<=[a-z])(?=[A-Z])/u)
    .filter(Boolean)
  return words.map((_, i) => singular(words.slice(i).join('')).replace(/uuid$/, 'id'))
}

/** Returns the kinds of things that a route is about. A POST to a thing makes something else. */
export function kindsOf({ method, path }: Pick<Operation, 'method' | 'path'>): string[] {
  const parts = (method === 'POST' ? path : path.replace(/(\/\{[^}]*\})+\/?$/, '')).split('/')
  const [last = '', before = ''] = parts
    .filter((part) => part.includes('{') || !NO_RESOURCE.test(plain(part)))
    .reverse()
  // A word before a plural is the name of a module, as in `/shop/products`.
  return [last, /[s}]$/.test(last) ? '' : before].filter((part) => !part.includes('{')).flatMap(kindsIn)
}

/** Returns the kind under which the answers of a path are remembered. */
export const kindOfPath = (path: string): string =>
  path.replace(/\{[^}]*\}/g, '{}').replace(/\/(create|add|new)?$/, '')

/** Returns what a parameter or a field of a route may be about: first the path above it, then the words of this path. */
export function contextOf(path: string, name: string): string[] {
  const above = path.includes(`{${name}}`) ? path.split(`{${name}}`)[0] : path.replace(/[^/]+\/?$/, '')
  return [kindOfPath(above), ...kindsOf({ method: 'GET', path: above })]
}

type Scored = [name: string, score: number]

/** Finds the names under which the value of a field may be remembered, each with a score of up to 100. */
export const LOOKUPS: readonly Decision<{ names: string[]; context: readonly string[] }, Scored[]>[] = [
  {
    name: 'same name',
    reason: '`toUserId` may be the `id` of a `user`, and so may `user`.',
    decide: ({ names }) => [
      [`${names[0]}id`, 85],
      ...names.slice(0, -1).map((name): Scored => [name, 80]),
      [names[0], names.length > 1 ? 100 : 75],
    ],
  },
  {
    name: 'field of the resource',
    reason: 'In `/articles/{title}`, it is the title of an article.',
    decide: ({ names, context }) => context.map((kind, i) => [kind + names[0], 95 - i * 8]),
  },
  {
    name: 'id of the resource',
    reason: 'A parameter after `/orders` is the id of an order, even if it has another name.',
    decide: ({ names, context }) =>
      context.slice(0, names.length > 1 ? 1 : 2).map((kind) => [`${kind}id`, 70]),
  },
]

/** Remembers values under their keys, and under these keys after the kinds of their things, as in `orderid`. */
export class Memory {
  private readonly facts = new Map<string, Fact[]>()

  /** Remembers the values in a row or an answer. If a key occurs at several levels, only the outermost level belongs to `kinds`. */
  learn(thing: unknown, kinds: readonly string[], origin: keyof typeof WEIGHTS, user?: string): void {
    const leaves = leavesOf(thing)
      .filter(([keys, value]) => value !== '' && value.length < 4000 && !keys.some((key) => Number(key) > 2))
      .slice(0, 1000)
      .map(([keys, value]) => ({ names: keys.filter((key) => !/^\d$/.test(key)).reverse(), value }))
    // The latest fact wins, and the first item of a list should.
    for (const { names, value } of leaves.toReversed()) {
      const [name = 'id', parent = ''] = names
      const isOutermost = !leaves.some((one) => one.names[0] === name && one.names.length < names.length)
      const fact = { value, user, weight: WEIGHTS[origin] - (isOutermost ? 0 : 2) }
      for (const kind of ['', ...kindsIn(parent)]) this.add(kind + kindsIn(name)[0], fact)
      if (TOKEN.ends(name)) this.add('token', fact)
      for (const kind of isOutermost ? kinds : [])
        this.add(kind + kindsIn(name)[0], { ...fact, weight: fact.weight - Number(parent !== '') })
    }
  }

  private add(index: string, fact: Fact): void {
    // A bare `id` says too little.
    if (index === 'id') return
    const before = this.facts.get(index) ?? []
    const same = before.find(({ value }) => value === fact.value)
    // Reading a value again does not make it less reliable, or another user's.
    if (same !== undefined && same.weight >= fact.weight) return
    const all = [fact, ...before.filter((one) => one !== same)].sort((a, b) => b.weight - a.weight)
    this.facts.set(index, all.slice(0, MAX_OF_A_KIND))
  }

  /** Returns the values that a name may stand for, the most likely first. `context` is from `contextOf`. */
  find(name: string, context: readonly string[], user?: string): string[] {
    const scored = collected(LOOKUPS, { names: kindsIn(name), context }).flatMap(([index, score]) =>
      (this.facts.get(index) ?? []).map((fact) => ({
        ...fact,
        score: score + fact.weight + (fact.user === user ? OWN_BONUS : 0),
      })),
    )
    return [...new Set(scored.sort((a, b) => b.score - a.score).map(({ value }) => value))]
  }
}
