/** A call for whose answer a program waits. */
export interface OpenCall {
  readonly node: string
  readonly server: string
  /** ms */
  readonly since: number
  readonly request: string
  /** The `file:line` that has sent it. */
  readonly place: string | undefined
  readonly needsLock: boolean
}
