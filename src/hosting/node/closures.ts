/** Reads what JavaScript hides: the variables that a function has captured, and the instances of a class. It changes nothing in a program. */
import inspector from 'node:inspector'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'

type Variables = Readonly<Record<string, unknown>>

/** The things that a function can use. */
export interface Captured {
  /** Its scopes, the innermost first, without the global one. */
  readonly scopes: readonly Variables[]
  /** Of a bound function or a proxy: its target, its receiver, its arguments and its handler. */
  readonly bound: readonly unknown[]
}

const KEY = 'seedbed.closures'
const BOUND = /^\[\[(TargetFunction|BoundThis|BoundArgs|Target|Handler)\]\]$/

/** A session with the inspector of this thread, which opens no port. Its calls return at once. */
export class Closures {
  private readonly session = outsideHandlers(() => new inspector.Session())
  /** Carries values to the inspector and back. */
  private readonly box: { value?: unknown } = {}
  private readonly boxId: string
  private readonly known = new Map<object, Captured>()

  constructor() {
    this.boxId = outsideHandlers(() => {
      this.session.connect()
      Reflect.set(globalThis, Symbol.for(KEY), this.box)
      const id = this.idIn(this.post('Runtime.evaluate', { expression: `this[Symbol.for('${KEY}')]` }))
      Reflect.deleteProperty(globalThis, Symbol.for(KEY))
      return id
    })
  }

  capturedBy(target: object): Captured {
    if (!this.known.has(target))
      this.known.set(
        target,
        outsideHandlers(() => this.read(target)),
      )
    return this.known.get(target)!
  }

  /** Searches the whole heap, which takes as long as a garbage collection. */
  instancesOf(prototype: object): unknown[] {
    return outsideHandlers(() => {
      const { objects } = this.post('Runtime.queryObjects', { prototypeObjectId: this.idOf(prototype) })
      return Array.from(this.valuesOf([this.idIn({ result: objects })])[0] as unknown[])
    })
  }

  close(): void {
    outsideHandlers(() => this.session.disconnect())
  }

  private read(target: object): Captured {
    const asked = { objectId: this.idOf(target), ownProperties: true }
    const { internalProperties = [] } = this.post('Runtime.getProperties', asked)
    const idsOf = (name: RegExp): string[] =>
      (internalProperties as inspector.Runtime.InternalPropertyDescriptor[]).flatMap((one) =>
        name.test(one.name) ? (one.value?.objectId ?? []) : [],
      )
    const [list = []] = this.valuesOf(idsOf(/^\[\[Scopes\]\]$/))
    const scopes = Array.from(list as { readonly description: string; readonly object: Variables }[])
    return {
      scopes: scopes
        .filter(({ description }) => !/^(Global|Script)/.test(description))
        .map(({ object }) => object),
      bound: this.valuesOf(idsOf(BOUND)),
    }
  }

  private idOf(value: object): string {
    this.box.value = value
    const functionDeclaration = 'function () { return this.value }'
    return this.idIn(this.post('Runtime.callFunctionOn', { objectId: this.boxId, functionDeclaration }))
  }

  private valuesOf(ids: readonly string[]): unknown[] {
    if (ids.length === 0) return []
    this.post('Runtime.callFunctionOn', {
      objectId: this.boxId,
      functionDeclaration: 'function (...values) { this.value = values }',
      arguments: ids.map((objectId) => ({ objectId })),
    })
    return this.box.value as unknown[]
  }

  private idIn({ result }: Variables): string {
    return (result as inspector.Runtime.RemoteObject).objectId!
  }

  private post(method: string, parameters: object): Variables {
    let reply: { error: Error | null; result: object | undefined } | undefined
    this.session.post(method, parameters, (error, result) => (reply = { error, result }))
    if (reply!.error !== null) throw reply!.error
    return reply!.result as Variables
  }
}
