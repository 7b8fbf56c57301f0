/** Reads `#private` fields and the variables of closures through Node's inspector. JavaScript has no other way to them. */
import { loadBuiltinModule, outsideHandlers } from '../../engine/kernel/guard/index.js'

interface Session {
  connect(): void
  post(method: string, parameters: object, answered: (error: unknown, answer: Answer) => void): void
}

interface Remote {
  readonly objectId?: string
}

interface Answer {
  readonly result: Remote
  /** Getters have no value. */
  readonly privateProperties?: readonly { readonly name: string; readonly value?: Remote }[]
  readonly internalProperties?: Answer['privateProperties']
}

type Kind = 'privateProperties' | 'internalProperties'

type FieldEntries = readonly (readonly [name: string, value: unknown])[]

/** A class with this static field keeps its private fields out of reports. It is a registered symbol, because protocols import only public names. */
const HIDES_PRIVATE_FIELDS = Symbol.for('seedbed.hidesPrivateFields')

const privateNameCache = new WeakMap<object, readonly string[]>()

/** Returns the `#private` names used by a prototype's class and its superclasses. Objects without any skip the slow inspector. */
function findPrivateNames(prototype: object | null): readonly string[] {
  if (prototype === null) return []
  let names = privateNameCache.get(prototype)
  if (names !== undefined) return names
  const own: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value
  const source =
    typeof own === 'function' && !Object.hasOwn(own, HIDES_PRIVATE_FIELDS)
      ? Function.prototype.toString.call(own)
      : ''
  names = [
    ...new Set(source.match(/(?<=\.)#[\p{ID_Continue}$]+/gu)),
    ...findPrivateNames(Object.getPrototypeOf(prototype) as object | null),
  ]
  privateNameCache.set(prototype, names)
  return names
}

class Reader {
  /** Passes values between this code and the inspector, which identifies objects by its own numbers. */
  private readonly exchange: { value?: unknown } = {}
  private readonly objectId: string | undefined

  constructor(private readonly session: Session) {
    session.connect()
    // The inspector works in the main context. jest runs tests in another one.
    const main = loadBuiltinModule<{ runInThisContext(code: string): Record<string, unknown> }>(
      'node:vm',
    )!.runInThisContext('globalThis')
    main.seedbedExchange = this.exchange
    this.objectId = this.post('Runtime.evaluate', { expression: 'seedbedExchange' }).result.objectId
    delete main.seedbedExchange
  }

  read(value: object, kind: Kind): FieldEntries {
    const { exchange } = this
    exchange.value = value
    const { objectId } = this.call('return this.value').result
    const { [kind]: properties = [] } = this.post('Runtime.getProperties', { objectId, ownProperties: true })
    const fields = properties.filter(({ name, value }) => value && name !== '[[FunctionLocation]]')
    this.call(
      'this.value = arguments',
      fields.map((field) => field.value!),
    )
    const entries = fields.map(({ name }, i) => [name, (exchange.value as unknown[])[i]] as const)
    this.post('Runtime.releaseObjectGroup', { objectGroup: 'fields' })
    exchange.value = undefined
    return entries
  }

  private call(body: string, given: readonly Remote[] = []): Answer {
    const functionDeclaration = `function () { ${body} }`
    return this.post('Runtime.callFunctionOn', {
      objectId: this.objectId,
      functionDeclaration,
      arguments: given,
      objectGroup: 'fields',
    })
  }

  /** Sends an inspector request. In the same thread, the response arrives before `post` returns. */
  private post(method: string, parameters: object): Answer {
    let answer: Answer | undefined
    this.session.post(method, parameters, (_error, found) => (answer = found))
    return answer!
  }
}

let reader: Reader | undefined

/** Returns the private or internal fields of an object, and none if the host has no inspector. */
function read(value: object, kind: Kind = 'privateProperties'): FieldEntries {
  try {
    reader ??= new Reader(
      new (loadBuiltinModule<{ Session: new () => Session }>('node:inspector')!.Session)(),
    )
    return reader.read(value, kind)
  } catch {
    return []
  }
}

/** The maximum number of inspector reads per run. Each takes as long as about a hundred events. */
const MAX_INSPECTOR_READS = 1_000

/** Returns a function that gives the private fields of an object, for one run. */
export function createPrivateFieldReader(): (value: object) => FieldEntries {
  const last = new WeakMap<object, FieldEntries>()
  let left = MAX_INSPECTOR_READS
  return (value) => {
    const names = findPrivateNames(Object.getPrototypeOf(value) as object | null)
    if (names.length === 0) return []
    if (left-- <= 0) return last.get(value)?.map(([name]) => [name, '(no longer followed)']) ?? []
    last.set(
      value,
      outsideHandlers(() => read(value)).filter(([name]) => names.includes(name)),
    )
    return last.get(value)!
  }
}

type Variables = Readonly<Record<string, unknown>>

/** Returns the variables that a handler shares with the function that has created its process. */
export function readClosureVariables(handler: object, env: unknown): Variables {
  const found = new Map(outsideHandlers(() => read(handler, 'internalProperties'))).get('[[Scopes]]')
  const scopes = Array.from((found ?? []) as ArrayLike<{ description: string; object: Variables }>)
    .filter(({ description }) => /^(Closure|Block)/.test(description))
    .map(({ object }) => object)
  // All processes share the scopes outside the scope that holds `env`.
  const last = scopes.findIndex((scope) => Object.values(scope).includes(env))
  return Object.assign({}, ...scopes.slice(0, Math.max(0, last) + 1).reverse()) as Variables
}
