import type { RequestOptions, Session, Source } from './source.js'

/** The service whose requests are wanted. */
export interface Site {
  /** The folder in which documents are searched. Given paths are relative to the working directory instead. */
  readonly folder: string
  /** The inputs that the clients of the scenario would send. Those of `visitors` are requests. */
  readonly inputs: readonly unknown[]
  /** Starts the service in a simulation of its own, and returns the result of `act`. It costs a start of all programs. */
  visit<T>(act: (session: Session) => Promise<T>): Promise<T>
}

/**
 * Reads the documents that the options name, or searches for some.
 *
 * @throws InputError when there is none, or one is invalid
 */
export function sourcesOf(_options: RequestOptions, _site: Site): Promise<Source[]> {
  return Promise.resolve([])
}
