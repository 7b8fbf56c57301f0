/** Returns the message of an error. Anything can be thrown, such as an object without a prototype, or one whose getters throw. */
export function reasonOf(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error)
  } catch {
    return 'a value that has no text'
  }
}
