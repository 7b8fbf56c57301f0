import { thrownAt } from '../../engine/input/index.js'

/** The line of the user's code that is defining a check, and the functions that it has passed. @internal */
export class Origin {
  /** The fields are private, so that a comparison of two scenarios does not see them. */
  readonly #error = new Error()
  readonly #functions: readonly unknown[]

  /** @param functions - those whose answers decide the verdict of the check. Other values are ignored */
  constructor(...functions: readonly unknown[]) {
    this.#functions = functions
  }

  /** `file:line`; undefined if no code of the user was running. */
  get place(): string | undefined {
    return thrownAt(this.#error)?.place
  }

  get stack(): string | undefined {
    return this.#error.stack
  }

  get functions(): object[] {
    return this.#functions.filter((one) => typeof one === 'function')
  }
}
