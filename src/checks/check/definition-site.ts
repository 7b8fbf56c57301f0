import { findThrowLocation } from '../../engine/input/index.js'

/** The source location at which the user defined a check, and the callbacks passed to it. @internal */
export class DefinitionSite {
  /** Captures the stack of the definition. The fields are `#private`, so that a deep comparison of two scenarios ignores them. */
  readonly #error = new Error()
  readonly #functions: readonly unknown[]

  /** @param functions - the callbacks whose return values decide the check's verdict. Other values are ignored */
  constructor(...functions: readonly unknown[]) {
    this.#functions = functions
  }

  /** The `file:line` of the definition; undefined if no user code was on the stack. */
  get place(): string | undefined {
    return findThrowLocation(this.#error)?.place
  }

  get stack(): string | undefined {
    return this.#error.stack
  }

  get functions(): object[] {
    return this.#functions.filter((one) => typeof one === 'function')
  }
}
