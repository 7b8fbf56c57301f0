/** Finds reads of a member's field in the wrong place, such as `n1.leads` for `n1.view.leads`. Such a read never gets the value. */
import type { ObservedRead } from '../../../../checks/check/altered/read-interceptor.js'
import { NODE_PATH_DESCRIPTION, type PropertyPath } from '../../../../checks/check/altered/property-path.js'
import { isObjectPrototype } from '../../../../engine/input/any-realm.js'
import type { HostedProcess } from '../../../../engine/kernel/member-state.js'

/** The fields of a member's process that hold its state, in the order in which messages recommend them. */
const STATE_HOLDERS = ['view', 'exports'] as const
type StateHolder = (typeof STATE_HOLDERS)[number]

export const isStateHolder = ({ key, parent }: PropertyPath): boolean =>
  parent?.isProcess === true && (key === 'view' || key === 'exports')

const isAboveState = ({ isProcess, what }: PropertyPath): boolean =>
  isProcess || what === NODE_PATH_DESCRIPTION

/** The fields that the views and instances of members have had. */
export class MemberFields {
  readonly members = new Set<string>()
  /** By `view.leads` or `exports.leads`: the nodes that have had this field, and whether it had a truthy value there. */
  private readonly owners = new Map<string, Map<string, boolean>>()
  private readonly prototypes = { view: new WeakSet<object>(), exports: new WeakSet<object>() }

  /** Records the fields of a member after one of its events. */
  look(node: string, process: HostedProcess): void {
    this.members.add(node)
    for (const holder of STATE_HOLDERS) {
      const state = process[holder]
      if (typeof state !== 'object' || state === null) continue
      this.add(node, holder, state)
      const seen = this.prototypes[holder]
      for (
        let one = Reflect.getPrototypeOf(state);
        one && !seen.has(one);
        one = Reflect.getPrototypeOf(one)
      ) {
        seen.add(one)
        if (!isObjectPrototype(one)) this.add(ANY_NODE, holder, one)
      }
    }
  }

  /**
   * Returns where members keep a field that a check has missed at `path`.
   * @param nodes - the nodes at which the check has missed it
   */
  locate({ parent }: PropertyPath, key: string, nodes: Iterable<string>): StateHolder | undefined {
    if (isAboveState(parent!)) return STATE_HOLDERS.find((holder) => this.owners.has(`${holder}.${key}`))
    if (!isStateHolder(parent!) || this.owners.has(`${parent!.key}.${key}`)) return undefined
    // A view may omit an optional field while it has no value, and another role may use the same name.
    const other = parent!.key === 'view' ? 'exports' : 'view'
    const owners = this.owners.get(`${other}.${key}`)
    return [ANY_NODE, ...nodes].some((node) => owners?.get(node)) ? other : undefined
  }

  private add(node: string, holder: StateHolder, state: object): void {
    for (const key of Object.getOwnPropertyNames(state)) {
      const name = `${holder}.${key}`
      const owners = this.owners.get(name) ?? this.owners.set(name, new Map()).get(name)!
      if (owners.get(node)) continue
      // A getter counts as a value, because calling it could change the run.
      const field = Reflect.getOwnPropertyDescriptor(state, key)
      owners.set(node, Boolean(field?.get ?? field?.value))
    }
  }
}

/** The owner of the methods and getters of a class, which nodes may share. */
const ANY_NODE = ''

/** A field of members that a check has read in the wrong place. */
export interface MisplacedRead {
  /** The path at which members have the field, such as `view.leads`. */
  readonly rightPath: string
  /** False if the check also reads the right path at the same members, as in `n1.leads ?? n1.view.leads`. */
  readonly isMistake: boolean
}

/** The members at which one check has found or missed a field, by its name. */
export class MemberReads {
  private readonly found = new Map<string, Set<string>>()
  private readonly missed = new Map<string, Set<string>>()

  constructor(private readonly fields: MemberFields) {}

  read({ path: { parent }, holder, key, node }: ObservedRead): void {
    if (typeof key !== 'string' || !parent || node === undefined || !this.fields.members.has(node)) return
    if (!isStateHolder(parent) && !isAboveState(parent)) return
    if (!(key in holder)) addNode(this.missed, key, node)
    else if (isStateHolder(parent)) addNode(this.found, key, node)
  }

  readMethod(path: PropertyPath, key: string): void {
    if (isStateHolder(path)) addNode(this.found, key, ANY_NODE)
  }

  /** Returns undefined unless members have this missing field in another place. */
  findMisplaced(path: PropertyPath, key: string): MisplacedRead | undefined {
    const missed = [...(this.missed.get(key) ?? [])]
    const holder = missed.length > 0 && this.fields.locate(path, key, missed)
    if (!holder) return undefined
    const found = this.found.get(key)
    const isFound = found !== undefined && (found.has(ANY_NODE) || missed.every((node) => found.has(node)))
    return { rightPath: `${holder}.${key}`, isMistake: !isFound }
  }
}

function addNode(byKey: Map<string, Set<string>>, key: string, node: string): void {
  byKey.set(key, (byKey.get(key) ?? new Set<string>()).add(node))
}
