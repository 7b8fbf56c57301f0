import { findThrowLocation, appendLocation } from '../../../engine/input/index.js'

/**
 * Thrown when the state of the run makes a `sim` call impossible, such as a command to a crashed node. It does not count as a failed
 * assertion.
 */
export class ImpossibleCallError extends Error {}

/** A call of a `sim` method in a scripted test, with its source location for error messages. */
export class SimCall {
  /** Captures the call's stack, which is formatted only when it is read. */
  private readonly origin = new Error()

  /** @param text - how error messages refer to the call, such as `sim.crash()` */
  constructor(
    readonly method: string,
    private readonly text = method === 'end' ? 'end()' : `sim.${method}()`,
  ) {}

  /** Appends the call's source location to a message. */
  withLocation(sentence = this.text): string {
    return appendLocation(sentence, findThrowLocation(this.origin))
  }

  /** Returns an error with the stack trace of this call. */
  error(message: string): Error {
    const frames = (this.origin.stack ?? '').replace(/.*/, '')
    return Object.assign(new ImpossibleCallError(message), { stack: `Error: ${message}${frames}` })
  }
}

/** A promise that calls back when it is awaited. */
export class AwaitTrackingPromise<T> implements Promise<T> {
  readonly [Symbol.toStringTag] = 'Promise'

  constructor(private readonly use: () => Promise<T>) {}

  then: Promise<T>['then'] = (fulfilled, rejected) => this.use().then(fulfilled, rejected)
  catch: Promise<T>['catch'] = (rejected) => this.use().catch(rejected)
  finally: Promise<T>['finally'] = (settled) => this.use().finally(settled)
}
