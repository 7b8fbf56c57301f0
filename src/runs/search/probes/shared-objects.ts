import { isNative } from '../reflection/closures.js'
import { isMap, isSet } from '../../../engine/input/any-realm.js'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { formatValue } from '../../../engine/input/index.js'
import { type Check, type NodeView, PASS } from '../../../checks/check/index.js'
import { listEntries, type ObjectSnapshot, takeSnapshot } from '../reflection/object-snapshot.js'

/** The largest number of objects to check for one node. */
const MAX_OBJECTS = 20_000

/**
 * Calls `visit` for each object that can be reached from the own fields of `root`, with its path. Ignores the objects in `skipped`, and all
 * objects whose prototype is one of them.
 */
function visitReachable(
  root: object,
  skipped: WeakSet<object>,
  visit: (found: object, path: string) => void,
): void {
  const seen = new Set<object>()
  const waiting: [object, string][] = [[root, '']]
  for (let next = waiting.pop(); next !== undefined && seen.size < MAX_OBJECTS; next = waiting.pop()) {
    const [found, path] = next
    if (seen.has(found) || skipped.has(found) || skipped.has(Object.getPrototypeOf(found) as object)) continue
    seen.add(found)
    visit(found, path)
    listEntries(found).forEach(([key, value], index) => {
      if (isObjectOrArray(value)) waiting.push([value, path + formatPathSegment(found, key, index)])
      if (isMap(found) && isObjectOrArray(key)) waiting.push([key, `${path}<key ${index}>`])
    })
  }
}

/** Formats one segment of a property path, such as `.name`, `[3]` or `.get("key")`. */
function formatPathSegment(holder: object, key: unknown, index: number): string {
  if (isMap(holder)) return `.get(${formatValue(key)})`
  if (isSet(holder)) return `<item ${index}>`
  return Array.isArray(holder) ? `[${String(key)}]` : `.${String(key)}`
}

/** An object that two nodes can reach, or that belongs to their class, with its contents when it was found. */
interface SharedObject {
  readonly sentence: string
  readonly before: ObjectSnapshot
}

/**
 * Finds objects that can be reached from the fields of two nodes' processes, and static fields of their classes. Only objects that change
 * during the run are reported, because constant objects may be shared.
 */
export class SharedStateDetector {
  private readonly owners = new Map<object, { readonly node: string; readonly path: string }>()
  private readonly shared = new Map<object, SharedObject>()
  private readonly found = new Set<string>()
  private events = 0
  private nextCheck = 1

  constructor(private readonly environments: WeakSet<object>) {}

  get sentences(): string[] {
    return [...this.found]
  }

  /** Returns a check that never fails. It gives access to the nodes during the run. */
  check(): Check {
    return {
      name: 'shared-state',
      monitor: ({ nodes }) => ({
        changed: () => {
          // Searching for shared objects is slow. Do it after each of the first 64 events, while nodes start, and then at growing intervals.
          if (++this.events < this.nextCheck) return undefined
          this.nextCheck = this.events < 64 ? this.events + 1 : Math.ceil(this.events * 1.5)
          this.look(nodes)
          return undefined
        },
        end: () => {
          this.look(nodes)
          return PASS
        },
      }),
    }
  }

  private look(nodes: readonly NodeView[]): void {
    for (const { sentence, before } of this.shared.values()) if (!before.isSame()) this.found.add(sentence)
    this.owners.clear()
    for (const { id, process } of nodes) {
      if (process === null) continue
      this.visitClass((process as object).constructor)
      visitReachable(process as object, this.environments, (object, path) => this.reached(object, id, path))
    }
  }

  private reached(object: object, node: string, path: string): void {
    const owner = this.owners.get(object)
    if (owner === undefined) this.owners.set(object, { node, path })
    else if (owner.node !== node && !this.shared.has(object) && !isConstant(object)) {
      const one = `${owner.node}${owner.path} and ${node}${path} are one ${getClassName(object)}`
      this.shared.set(object, {
        sentence: `${one}, and it changes: nodes share nothing but messages`,
        before: takeSnapshot(object),
      })
    }
  }

  private visitClass(of: unknown): void {
    for (let made = of; typeof made === 'function' && made !== Object; made = Object.getPrototypeOf(made)) {
      const { name } = made
      if (isNative(made)) return
      this.shareStatic(made, name)
      for (const [key, value] of listEntries(made))
        if (typeof value === 'object' && value !== null) this.shareStatic(value, `${name}.${String(key)}`)
    }
  }

  private shareStatic(object: object, name: string): void {
    if (this.shared.has(object)) return
    const sentence = `${name} has static state that changes: all nodes share it, and later runs do`
    this.shared.set(object, { sentence, before: takeSnapshot(object) })
  }
}

/** Returns whether an object is frozen, as messages are. Maps and sets never count, because freezing does not protect their entries. */
function isConstant(object: object): boolean {
  return Object.isFrozen(object) && !(isMap(object) || isSet(object))
}

function getClassName(object: object): string {
  const { constructor } = object as { constructor?: { name?: string } }
  return constructor?.name === undefined || constructor.name === '' ? 'object' : constructor.name
}
