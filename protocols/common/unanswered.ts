import { CallTimeoutError, RemoteError } from 'seedbed'

/** Returns whether the outcome of a request is unknown. @internal */
export function unanswered(error: unknown): boolean {
  return error instanceof CallTimeoutError || error instanceof RemoteError
}

/** Repeats a call until it is answered. Returns undefined if no attempt is. Attempts count from 1. */
export async function untilAnswered<R>(
  attempts: number,
  call: (attempt: number) => Promise<R>,
): Promise<R | undefined> {
  for (let attempt = 1; attempt <= attempts; attempt++) {
    try {
      return await call(attempt)
    } catch (error) {
      if (!unanswered(error)) throw error
    }
  }
  return undefined
}
