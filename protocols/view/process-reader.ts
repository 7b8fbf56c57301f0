import { createProcess } from 'seedbed/kernel'
import { type Env, InputError, type NodeView, type ProcessFactory } from 'seedbed'
import { asNumber, type Hosted, isHosted } from '../common/views.js'

/** Functions that return the fields that checks read from a process. @public */
export type Fields<P = any> = Readonly<Record<string, ((process: P) => unknown) | undefined>>

/** A class or a function that makes processes of type `P`. @internal */
export type Factory<P> = (new (env: any) => P) | ((env: any) => P)

/** A registered symbol, so that the builds for `import` and `require` share it. */
export const FIELDS = Symbol.for('seedbed.fields')

/** Makes the same processes, each with the functions that return its fields. @public */
export function seenAs<P extends object>(server: Factory<P>, fields: Fields<P>): ProcessFactory {
  if (typeof server !== 'function')
    throw new InputError(
      'server',
      `found ${describe(server)}; expected a class or a function. For a program, use cluster(file, { view }) of seedbed/node`,
    )
  return (env: Env) => {
    const process = createProcess(server as ProcessFactory, env)
    return Object.defineProperty(process, FIELDS, { value: fields })
  }
}

/** Returns the field functions of a process; undefined if checks read it directly. @internal */
export function fieldsOf(process: object): Fields | undefined {
  return (process as { [FIELDS]?: Fields })[FIELDS]
}

/** The fields in the view of each member that have had a valid value. */
const validFields = new WeakMap<NodeView, Set<string>>()

/** Thrown when a check cannot read a process. The message is for the user who wrote the process. @public */
export class Unreadable extends Error {
  override readonly name = 'Unreadable'

  constructor(
    message: string,
    /** Whether the process may still set the field, which exists but has no value yet. */
    readonly mayCome = false,
    /** Whether the view in the test is wrong, and not the code under test. @internal */
    readonly isMistake = false,
  ) {
    super(message)
  }
}

/** The value that a check expects in a field. @internal */
export interface Expected {
  /** A description that follows "it must be". */
  readonly what: string
  readonly accepts: (value: unknown) => boolean
  /** Other common names of the field, for the suggestion in the error message. */
  readonly aliases?: readonly string[]
  /** A shorter name that the field may have in the view of a program. */
  readonly inView?: string
  /** Whether the field is optional. */
  readonly optional?: true
}

/** Reads the fields of processes by other authors, and reports missing ones. @public */
export class ProcessReader<F extends string> {
  /**
   * @param call - the name of the function that describes the fields, such as `asRaft`
   * @param expected - the expected value of each field
   */
  constructor(
    private readonly call: string,
    private readonly expected: Readonly<Record<F, Expected>>,
  ) {}

  /**
   * Returns the value of a field, from the function given to `seenAs` or from the field with that name.
   *
   * @returns undefined only if the field is optional
   * @throws Unreadable if there is no value, or a check cannot use it
   */
  read(node: NodeView, process: object, field: F): unknown {
    const { accepts, optional } = this.expected[field]
    const found = fieldsOf(process)?.[field]
    if (found === undefined && isHosted(process)) return this.readProgram(node, process, field)
    const value =
      found === undefined
        ? (process as Record<string, unknown>)[field]
        : this.ask(node, process, field, found)
    if (accepts(value)) return value
    if (accepts(asNumber(value))) return asNumber(value)
    // An optional field of this name may have another meaning.
    if (optional && (found === undefined || value === undefined)) return undefined
    throw this.unreadable(node, process, field, value, found !== undefined)
  }

  /** Reads the view of a cluster's member, or the exports of a program. A program may add a field when it has started. */
  private readProgram(node: NodeView, program: Hosted, field: F): unknown {
    const { id } = node
    const { accepts, optional, what, inView = field } = this.expected[field]
    const state = Object('view' in program ? program.view : program.exports) as Record<string, unknown>
    const given = field in state ? state[field] : state[inView]
    const value = typeof given === 'bigint' && !accepts(given) ? asNumber(given) : given
    if (!validFields.has(node)) validFields.set(node, new Set())
    const valid = validFields.get(node)!
    if (accepts(value)) {
      valid.add(field)
      return value
    }
    if (optional) return undefined
    const names = Object.keys(state).slice(0, 10).join(', ') || 'nothing'
    const found =
      value === undefined
        ? `${id} shows no "${inView}", but ${names}`
        : `"${inView}" of ${id} is ${describe(value)}`
    throw new Unreadable(
      `${found}; it must be ${what}. Say where it is: cluster(…, { view: (instance) => ({ ${inView}: … }) })`,
      value === undefined || value === null,
      !valid.has(field),
    )
  }

  private ask(node: NodeView, process: object, field: F, found: (process: any) => unknown): unknown {
    try {
      return found(process)
    } catch (error) {
      // The state that the function reads may not exist before the process has started.
      throw new Unreadable(
        `${this.call}({ ${field} }) threw for ${nameOf(node, process)}: ${String(error)}`,
        true,
      )
    }
  }

  private unreadable(node: NodeView, process: object, field: F, value: unknown, told: boolean): Unreadable {
    const { what } = this.expected[field]
    const whose = nameOf(node, process)
    const empty = value === undefined || value === null
    if (empty && !told && !(field in process))
      return new Unreadable(
        `${whose} has no field "${field}"; its fields are ${fieldNames(process).join(', ') || 'none'}. ` +
          `It must be ${what}. Say where it is: ${this.example(process, field)}`,
      )
    const where = told ? `the "${field}" that ${this.call} finds in ${whose}` : `"${field}" of ${whose}`
    const help = told ? '' : ` Say where it is: ${this.example(process, field)}`
    return new Unreadable(`${where} is ${describe(value)}; it must be ${what}.${help}`, empty)
  }

  /** Returns a suggested call with the most likely field. */
  private example(process: object, field: F): string {
    const { aliases = [], accepts } = this.expected[field]
    const names = fieldNames(process).filter((name) => name !== field)
    const usable = (name: string): boolean => accepts((process as Record<string, unknown>)[name])
    const meant = aliases.find((name) => names.includes(name) && usable(name)) ?? ''
    const server = process.constructor.name === 'Object' ? 'server' : process.constructor.name
    return `${this.call}(${server}, { ${field}: (server) => ${meant === '' ? '…' : `server.${meant}`} })`
  }
}

/** Describes a node and the class of its process. @internal */
export function nameOf({ id }: NodeView, process: object): string {
  const { name } = process.constructor
  return name === 'Object' || name === '' ? id : `${id} (${name})`
}

/** Returns the names of own fields and of getters of the class, without methods. */
function fieldNames(process: object): string[] {
  const names = Object.keys(process).filter(
    (name) => typeof (process as Record<string, unknown>)[name] !== 'function',
  )
  let type = Object.getPrototypeOf(process) as object | null
  while (type !== null && type !== Object.prototype) {
    for (const [name, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(type)))
      if (descriptor.get !== undefined && !names.includes(name)) names.push(name)
    type = Object.getPrototypeOf(type) as object | null
  }
  return names.filter((name) => name !== 'env')
}

/** Describes a value in a few words. @internal */
export function describe(value: unknown): string {
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value !== 'object' || value === null)
    return typeof value === 'string' ? JSON.stringify(value) : String(value)
  if (Array.isArray(value)) return `an array of ${value.length}`
  const { name } = value.constructor ?? { name: 'Object' }
  const keys = Object.keys(value)
  const kind = name === 'Object' ? 'an object' : `a ${name}`
  return keys.length === 0 ? kind : `${kind} with ${keys.slice(0, 8).join(', ')}`
}
