import { isObject } from '../../engine/input/index.js'
import type { DataTables } from '../../hosting/server/index.js'
import { indexesFor } from './lookups.js'
import { isScalar, plain, type Scalar, singular } from './operation.js'
import { ASIDE, OWNER, PARTICIPLE, WRAPPER } from './words/answers.js'
import { NO_RESOURCE, VERB } from './words/routes.js'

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

const MOST_OF_A_KIND = 6
/** Added to the score of a value that the same user has received. */
const OWN_BONUS = 5
/** A value whose score is further below the best one is not tried. */
const WIDEST_GAP = 55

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
        words[1].part.endsWith('s') &&
        !part.endsWith('s')))
  return words
    .filter((word, i) => !isPlace(word, i))
    .slice(0, 2)
    .flatMap(({ part }, i) => {
      const bare = part.replace(VERB, '')
      // A word before a plural is the name of a module, as in `/shop/products`.
      if (i > 0 && words[0].part.endsWith('s') && !isPlace(words[0], 0)) return []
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

/** Returns the kinds of the object under a key; `own` itself if the key names no other thing. */
function kindsBelow(key: string, own: readonly string[], hasId: boolean, parent: Parent): readonly string[] {
  const kind = singular(key.replace(PARTICIPLE, ''))
  // The `items` of an order are things of their own.
  if ((WRAPPER.test(kind) && !(hasId && parent.hasId === true)) || own.includes(kind)) return own
  return [kind, ...(OWNER.test(kind) ? ['user'] : []), ...(parent.onlyWraps ? own : [])]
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
      } else if (isObject(one) && depth < 4) {
        const hasId = 'id' in one || '_id' in one
        const inner = kindsBelow(key, own, hasId, parent)
        const below = inner === own ? depth + 0.25 : depth + 1
        const entries = Object.entries(one).slice(0, 100)
        // An object without an id, and with one object in it, only wraps that.
        const parts = entries.filter(
          ([name, field]) =>
            /^_?id$|slug/.test(name) || (typeof field === 'object' && field !== null && !ASIDE.isIn(name)),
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
    const scored = indexesFor(name, context, [...this.tables])
      .filter(([index]) => index !== 'id')
      .flatMap(([index, score]) =>
        (this.facts.get(index) ?? []).map((fact) => ({
          fact,
          score: score + fact.weight + (fact.user === user ? OWN_BONUS : 0),
        })),
      )
    scored.sort((a, b) => b.score - a.score || b.fact.order - a.fact.order)
    const likely = scored.filter(({ score }) => score > scored[0].score - WIDEST_GAP)
    return [...new Set(likely.map(({ fact }) => fact.value))]
  }
}
