/**
 * Determines what a string returned by a predicate means: false in `stock >= 0 || 'oversold'`, but true in `leader?.name`.
 * To find out, it calls the predicate again with proxies that observe its reads.
 */
import { listAlterations, NO_ALTERATION_HINTS } from './altered/alterations.js'
import { ReadInterceptor, type ReadObserver } from './altered/read-interceptor.js'
import { NODE_PATH_DESCRIPTION, PropertyPath } from './altered/property-path.js'

/** Limits for analysing a user's predicate: the property reads in one call, and the extra calls with mutated input. */
const MAX_READS = 10_000
const MAX_CALLS = 200

const splitWords = (text: string): string[] => text.match(/\p{L}+/gu) ?? []

/** Decides whether a string returned by a user's predicate is truthy data (`leader?.name`) or an error message (`ok || 'oversold'`). */
export class ReturnedStringClassifier<T> {
  /** For each returned string, whether it has a word that the predicate did not read from its input. */
  private readonly own = new Map<string, boolean>()
  private readonly lists = new Map<string, boolean>()
  /** What the user's predicate returned for mutated copies of its input. This shows whether it can return `true` at all. */
  private others: Set<unknown> | undefined

  constructor(private readonly predicate: (given: T) => unknown) {}

  /** Returns whether the predicate's own code produced a string, as for an error message: it has a word that was not read from the input. */
  isOwn(text: string, given: T): boolean {
    const words = splitWords(text)
    const key = words.join(' ')
    if (!this.own.has(key)) {
      const read = new Set<string>()
      this.ask(
        given,
        new PropertyPath('data'),
        new PropertyPath('node', undefined, NODE_PATH_DESCRIPTION),
        ({ value }) => {
          // The returned string may also be an object key, as in `Object.keys(owners)[0]`.
          const isKey = typeof value === 'object' && value !== null && Object.hasOwn(value, text)
          for (const word of splitWords(isKey ? text : typeof value === 'string' ? value : '')) read.add(word)
          return value
        },
      )
      this.own.set(key, !words.every((word) => read.has(word)))
    }
    return this.own.get(key)!
  }

  /**
   * Returns whether a string joins several values, as the error messages "n1, n2" and "n1: -1" do. Different string fields joined by a
   * space, such as a first and a last name, count as one value.
   */
  isList(text: string, given: T): boolean {
    if (!/[\s,]/.test(text)) return false
    if (!this.lists.has(text)) {
      const pathOf = new Map<unknown, PropertyPath>()
      this.ask(
        given,
        new PropertyPath('data'),
        new PropertyPath('node', undefined, NODE_PATH_DESCRIPTION),
        ({ path, value }) => {
          pathOf.set(
            typeof value === 'object' && value !== null && Object.hasOwn(value, text) ? text : value,
            path,
          )
          return value
        },
      )
      const paths = text.split(' ').map((part) => pathOf.get(part))
      this.lists.set(
        text,
        !pathOf.has(text) && (paths.includes(undefined) || new Set(paths).size < paths.length),
      )
    }
    return this.lists.get(text)!
  }

  /** Returns what the predicate returns when one of the values that it reads is altered. The result is cached. */
  otherAnswers(given: T): ReadonlySet<unknown> {
    if (this.others !== undefined) return this.others
    const data = new PropertyPath('data')
    const nodes = new PropertyPath('node', undefined, NODE_PATH_DESCRIPTION)
    this.ask(given, data, nodes, ({ path, value }) => (path.record(value), value))
    const alterations = [data, ...data.below(), ...nodes.below()].flatMap((path) =>
      listAlterations(path, NO_ALTERATION_HINTS),
    )
    const answers = alterations
      .slice(0, MAX_CALLS)
      .flatMap(({ path, alter }) =>
        this.ask(given, data, nodes, (read) =>
          read.path === path ? alter(read.value, read.holder, read.key) : read.value,
        ),
      )
    return (this.others = new Set(answers))
  }

  /** Calls the predicate with proxied input. Returns `[result]`, or `[]` if it throws. */
  private ask(given: T, path: PropertyPath, nodes: PropertyPath, read: ReadObserver['read']): unknown[] {
    try {
      const shown = new ReadInterceptor({ read }, nodes, MAX_READS).read({
        path,
        holder: {},
        key: '',
        value: given,
        node: undefined,
      })
      return [this.predicate(shown as T)]
    } catch {
      return []
    }
  }
}
