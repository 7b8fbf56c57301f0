import type { DataTables } from '../../hosting/server/index.js'
import { isRecord, isScalar, plain, type Scalar, singular } from './operation.js'

/** Where a value comes from, the most reliable last. */
const ORIGINS = ['table', 'read', 'written'] as const

interface Fact {
  /** The names of the thing that has this value, such as `order`. */
  readonly kinds: readonly string[]
  readonly key: string
  readonly value: Scalar
  readonly weight: number
  readonly user: string | undefined
  readonly order: number
}

/** The object that contains a value. */
interface Parent {
  readonly hasId?: boolean
  readonly onlyWraps?: boolean
}

/** Keys that hold the actual answer. */
const WRAPPER =
  /^(data|result|item|doc|row|record|payload|content|response|value|list|edge|node|body|entity|attribute|)$/
/** Parts of a path that name no resource. */
const NO_RESOURCE =
  /^(api|v\d+|create|add|new|all|list|get|update|my|search|admin|edit|delete|remove|by(id)?|\w?)$/
/** Matches the plain names of fields that refer to something. */
const REFERENCE = /^(.*?)(uuid|id|slug|code|name|key|number|token|sku)s?$/
const MOST_OF_A_KIND = 6

/** Returns the names of the things that a path is about, the most likely first. */
export function kindsOf(path: string): string[] {
  const parts = path.split('/').filter((part) => part.includes('{') || !NO_RESOURCE.test(plain(part)))
  const words = parts
    .flatMap((part, i) =>
      part.includes('{') ? [] : [{ part, next: plain(parts[i + 1]?.match(/\{.*/)?.[0] ?? '') }],
    )
    .reverse()
  // In `/comments/post/{postId}`, the post is only the place of the comment.
  const isPlace = ({ part, next }: (typeof words)[number], i: number): boolean =>
    next !== '' &&
    (i > 0 ||
      (next.startsWith(singular(part)) &&
        words[1]?.next === '' &&
        /s$/.test(words[1].part) &&
        !/s$/.test(part)))
  return words
    .filter((word, i) => !isPlace(word, i))
    .slice(0, 2)
    .flatMap(({ part }, i) => {
      const bare = part.replace(/^(create|add|new|get|list)(?=[-_A-Z])|[-_](create|add)$/, '')
      // A word before a plural is the name of a module, as in `/shop/products`.
      if (i > 0 && /s$/.test(words[0].part) && !isPlace(words[0], 0)) return []
      return [...new Set([singular(bare), singular(bare.split(/[-_]|(?<=[a-z])(?=[A-Z])/).at(-1)!)])]
    })
}

/** Returns the kind under which the answers of a path are remembered. */
export const kindOfPath = (path: string): string =>
  path.replace(/\{[^}]*\}/g, '{}').replace(/\/(create|add|new)?$/, '')

/** Returns what a parameter or a field of a route may be about: first the path above it, then the words of this path. */
export function contextOf(path: string, name: string): string[] {
  const above = path.includes(`{${name}}`) ? path.split(`{${name}}`)[0] : path.replace(/[^/]+\/?$/, '')
  const word = above.split('/').findLast((part) => !part.includes('{') && !NO_RESOURCE.test(plain(part)))
  return [kindOfPath(above), ...new Set([singular(word ?? ''), ...kindsOf(above)])]
}

/** Remembers the values of answers, and finds them by the names of fields and parameters. */
export class Memory {
  private readonly facts = new Map<string, Fact[]>()
  private readonly tables = new Set<string>()
  private count = 0

  /** Remembers the values in an answer that is about these kinds of things. */
  learn(value: unknown, kinds: readonly string[], origin: (typeof ORIGINS)[number], user?: string): void {
    const walk = (
      one: unknown,
      own: readonly string[],
      key: string,
      depth: number,
      parent: Parent = {},
    ): void => {
      if (isScalar(one)) {
        const weight = ORIGINS.indexOf(origin) * 12 - depth * 2
        if (one !== '' && String(one).length < 4000)
          this.add({ kinds: own, key: key || 'id', value: one, weight, user, order: ++this.count })
      } else if (Array.isArray(one)) {
        // The latest fact wins, and the first item should.
        for (const item of one.slice(0, 3).reverse()) walk(item, own, key, depth, parent)
      } else if (isRecord(one) && depth < 4) {
        const kind = singular(key.replace(/^(created|new|updated|saved)/, ''))
        const hasId = 'id' in one || '_id' in one
        // The `items` of an order are things of their own.
        const isSame = (WRAPPER.test(kind) && !(hasId && parent.hasId === true)) || own.includes(kind)
        const inner = isSame
          ? own
          : [kind, ...(/author|owner/.test(kind) ? ['user'] : []), ...(parent.onlyWraps ? own : [])]
        const below = isSame ? depth + 0.25 : depth + 1
        const entries = Object.entries(one).slice(0, 100)
        // An object without an id, and with one object in it, only wraps that.
        const parts = entries.filter(
          ([name, field]) =>
            /^_?id$|slug/.test(name) ||
            (typeof field === 'object' && field !== null && !/meta|pagin|error|link/i.test(name)),
        )
        for (const [name, field] of entries)
          walk(field, inner, plain(name), below, { hasId, onlyWraps: depth < 1 && parts.length === 1 })
      }
    }
    walk(value, kinds, '', 0)
  }

  learnTables(tables: DataTables): void {
    for (const [name, rows] of Object.entries(tables)) {
      const kind = singular(name.split(/[/.]/).at(-1)!)
      this.tables.add(kind)
      this.learn(rows, [kind], 'table')
    }
  }

  /** Returns whether there are things of exactly the kind that the name of an id has, such as `delivery_methodId`. */
  knowsKindOf(name: string): boolean {
    return this.facts.has(`${plain(name).replace(/ids?$/, '')} id`)
  }

  private add(fact: Fact): void {
    for (const index of [fact.key, ...fact.kinds.map((kind) => `${kind} ${fact.key}`)]) {
      const before = this.facts.get(index) ?? []
      const same = before.find(({ value }) => value === fact.value)
      // Reading a value again does not make it less reliable, or another user's.
      if (same !== undefined && same.weight >= fact.weight) continue
      const all = [fact, ...before.filter((one) => one !== same)].sort((a, b) => b.weight - a.weight)
      this.facts.set(index, all.slice(0, MOST_OF_A_KIND))
    }
  }

  /**
   * Returns the values that a name may stand for, the most likely first.
   *
   * @param context - what the name may be about if it does not say so itself, as `contextOf` returns it
   */
  find(name: string, context: readonly string[], user?: string): Scalar[] {
    const key = plain(name)
    const [, , end] = REFERENCE.exec(key) ?? [key, key, '']
    const words = name
      .split(/[^\p{L}\d]+|(?<=[a-z])(?=[A-Z])/u)
      .map(plain)
      .filter(Boolean)
    // `toBeFollowedUserId` may be the id of a `followeduser`, or of a `user`.
    const tails = words.map((_, i) =>
      singular(
        words
          .slice(i)
          .join('')
          .replace(new RegExp(`${end}s?$`), ''),
      ),
    )
    const own = tails.filter(Boolean)
    const keys = end === '' || /id$/.test(end) ? [...new Set([end || 'id', 'id', 'uuid'])] : [end]
    // Names of tables often have a prefix, as in `shop_orders`.
    const subject = own.at(-1) ?? context[1] ?? ''
    const tables = subject.length < 3 ? [] : [...this.tables].filter((kind) => kind.endsWith(subject))
    const indexes = [
      ...tables.flatMap((kind) => keys.map((one) => [`${kind} ${one}`, 72] as const)),
      ...own.flatMap((kind) => keys.map((one) => [`${kind} ${one}`, kind === own[0] ? 100 : 80] as const)),
      ...context.map((kind, i) => [`${kind} ${key}`, 95 - i * 8] as const),
      ...(own.length === 0 ? context.map((kind, i) => [kind + key, 85 - i * 8] as const) : []),
      ...(/id$/.test(end) ? own.map((kind) => [kind, 60] as const) : []),
      ...(/^(uu)?ids?$/.test(key) ? [] : [[key, 75] as const, [singular(key), 70] as const]),
      ...context
        .slice(0, own.length > 0 && end !== '' ? 1 : 2)
        .flatMap((kind) => keys.map((one) => [`${kind} ${one}`, 70] as const)),
    ]
    const scored = indexes
      .filter(([index]) => index !== 'id')
      .flatMap(([index, score]) =>
        (this.facts.get(index) ?? []).map((fact) => ({
          fact,
          score: score + fact.weight + (fact.user === user ? 5 : 0),
        })),
      )
    scored.sort((a, b) => b.score - a.score || b.fact.order - a.fact.order)
    const likely = scored.filter(({ score }) => score > scored[0].score - 55)
    return [...new Set(likely.map(({ fact }) => fact.value))]
  }
}
