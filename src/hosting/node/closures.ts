/** Reads what JavaScript hides: the variables that a function has captured, and the instances of a class. It changes nothing in a program. */
import { isObjectOrFunction } from '../../engine/input/is-object.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import {
  InspectorSession,
  type RemoteValue,
  type ScopeVariables,
} from '../../engine/kernel/guard/inspector-session.js'

/** The things that a function can use. */
export interface Captured {
  /** Its scopes, the innermost first, without the global one. */
  readonly scopes: readonly ScopeVariables[]
  /** Of a bound function or a proxy: its target, its receiver, its arguments and its handler. */
  readonly bound: readonly unknown[]
}

const BOUND = /^\[\[(TargetFunction|BoundThis|BoundArgs|Target|Handler)\]\]$/

/** Inspects the closures and instances of a hosted program. */
export class Closures {
  private readonly session = outsideHandlers(() => new InspectorSession())
  private readonly known = new Map<object, Captured>()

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
      const { objects } = this.session.post<{ objects: RemoteValue }>('Runtime.queryObjects', {
        prototypeObjectId: this.session.getId(prototype),
      })
      return Array.from(this.session.resolve([objects])[0] as unknown[])
    })
  }

  close(): void {
    outsideHandlers(() => this.session.close())
  }

  private read(target: object): Captured {
    const hidden = this.session.listHidden(target)
    return {
      scopes: this.session
        .readScopes(hidden)
        .filter(({ description }) => !/^(Global|Script)/.test(description))
        .map(({ object }) => object),
      bound: this.session
        .readHidden(hidden, BOUND)
        .map(([, value]) => value)
        .filter(isObjectOrFunction),
    }
  }
}
