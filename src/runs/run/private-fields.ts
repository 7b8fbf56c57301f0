/** Reads `#private` fields through Node's inspector. JavaScript has no other way to them. */
import { builtinModule } from '../../engine/kernel/guard/index.js'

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
}

type Entries = readonly (readonly [name: string, value: unknown])[]

const declaring = new WeakMap<object, boolean>()

/** Returns whether the class of a prototype, or one that it extends, uses private names. The inspector is slow, so it reads no other objects. */
function declaresPrivate(prototype: object | null): boolean {
  if (prototype === null) return false
  let declares = declaring.get(prototype)
  if (declares !== undefined) return declares
  const own: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value
  const source = typeof own === 'function' ? Function.prototype.toString.call(own) : ''
  declares = source.includes('this.#') || declaresPrivate(Object.getPrototypeOf(prototype) as object | null)
  declaring.set(prototype, declares)
  return declares
}

class Reader {
  /** Passes values between this code and the inspector, which identifies objects by its own numbers. */
  private readonly exchange: { value?: unknown } = {}
  private readonly objectId: string | undefined

  constructor(private readonly session: Session) {
    session.connect()
    // The inspector works in the main context. jest runs tests in another one.
    const main = builtinModule<{ runInThisContext(code: string): Record<string, unknown> }>(
      'node:vm',
    )!.runInThisContext('globalThis')
    main.seedbedExchange = this.exchange
    this.objectId = this.post('Runtime.evaluate', { expression: 'seedbedExchange' }).result.objectId
    delete main.seedbedExchange
  }

  read(value: object): Entries {
    const { exchange } = this
    exchange.value = value
    const { objectId } = this.call('return this.value').result
    const { privateProperties = [] } = this.post('Runtime.getProperties', { objectId, ownProperties: true })
    const fields = privateProperties.filter((field) => field.value !== undefined)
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

  /** In the same thread, the inspector answers before `post` returns. */
  private post(method: string, parameters: object): Answer {
    let answer: Answer | undefined
    this.session.post(method, parameters, (_error, found) => (answer = found))
    return answer!
  }
}

let reader: Reader | undefined

/** Returns the private fields of an object, and none if the host has no inspector. */
export function privateFieldsOf(value: object): Entries {
  if (!declaresPrivate(Object.getPrototypeOf(value) as object | null)) return []
  try {
    reader ??= new Reader(new (builtinModule<{ Session: new () => Session }>('node:inspector')!.Session)())
    return reader.read(value)
  } catch {
    return []
  }
}
