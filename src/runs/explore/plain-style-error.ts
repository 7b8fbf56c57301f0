/**
 * The error for a process or model that cannot be explored: part of its state is not accessible (a private field, a closure), it uses
 * something that is not available in an exploration (a promise, a real timer), or a handler does not return. The message contains the node,
 * the problem and the solution.
 * @public
 */
export class PlainStyleError extends Error {
  override readonly name = 'PlainStyleError'

  constructor(
    readonly node: string,
    problem: string,
  ) {
    super(`${node} cannot be explored: ${problem}`)
  }
}
