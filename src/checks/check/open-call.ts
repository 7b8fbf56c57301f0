/** An outgoing request of a simulated Node.js program that has no response yet. */
export interface PendingProgramCall {
  readonly node: string
  readonly server: string
  /** The time since which the program has waited, ms. */
  readonly since: number
  readonly request: string
  /** The `file:line` that sent the request. */
  readonly place: string | undefined
  readonly needsLock: boolean
}
