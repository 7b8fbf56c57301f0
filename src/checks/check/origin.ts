import { thrownAt } from '../../engine/input/index.js'

/** The line of the user's code that is defining a check. @internal */
export class Origin {
  /** It is private, so that a comparison of two scenarios does not see the paths in its stack. */
  readonly #error = new Error()

  /** `file:line`; undefined if no code of the user was running. */
  get place(): string | undefined {
    return thrownAt(this.#error)?.place
  }
}
