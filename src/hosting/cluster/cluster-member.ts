/** A function of a store. */
type MethodOf<S> = { [K in keyof S]: S[K] extends (...given: any[]) => unknown ? K : never }[keyof S] & string

/**
 * The argument of the function that starts a member of a `cluster`: its name, a transport and storage. Messages and stored values are copied. They may
 * contain maps, sets, dates, errors, bytes and instances of classes, but no functions.
 *
 * @public
 */
export interface ClusterMember {
  /** Its name, such as `n2`. */
  readonly id: string
  /** The other members that the same function starts. */
  readonly peers: string[]
  /** These and the member itself, in the same order for all. Like a configuration file, both list the members at the time at which it joined. */
  readonly members: string[]
  /** The installed one of the cluster's `versions`. */
  readonly version: string | undefined
  /** Whether it has joined a running cluster, and so must not bootstrap a new one. */
  readonly joinedLate: boolean
  /** Returns the members of its role now, as service discovery would. A change counts from its beginning. */
  readonly currentMembers: () => string[]
  /**
   * Sets the function that is called when another member joins, or any member leaves. It may be async. It throws or returns false if this member cannot make
   * the change. The calls are repeated until one member has accepted it.
   */
  readonly onMembershipChange: (
    handler: (change: { readonly type: 'join' | 'leave'; readonly id: string }) => unknown,
  ) => void

  /**
   * Loads a file or package and its imports. Each start of a member gets a fresh copy: `await loadModule(() => import('./raft.js'))`.
   * The arrow provides the specifier and the types, and is never called. A string works too, relative to the calling file.
   */
  readonly loadModule: <M = any>(module: (() => Promise<M>) | string) => Promise<M>

  /** Sends a message to any node. It may be lost, late, duplicated or overtaken. A message to the member itself may only be late. */
  readonly send: (to: string, message: unknown) => void
  /** Adds a listener for messages. Those that arrive before the first listener wait for it. */
  readonly onMessage: (listener: (message: any, from: string) => unknown) => void
  /**
   * Sends a request, and resolves to the answer. It rejects with a `CallTimeoutError` after `timeout` ms (default: 1000), and with a `RemoteError` if the
   * handler has thrown. That error has the message and the `code` of the original.
   */
  readonly call: <R = any>(
    to: string,
    request: unknown,
    options?: { readonly timeout?: number },
  ) => Promise<R>
  /** Sets the function that answers calls. It may be async. Calls that arrive before it wait for it. */
  readonly onCall: (handler: (request: any, from: string) => unknown) => void

  /** Values on the member's disk. With `flush: false`, a crash may undo a write until the next flush. */
  readonly store: {
    readonly get: <T = any>(key: string) => T | undefined
    readonly keys: () => string[]
    readonly set: (key: string, value: unknown, options?: { readonly flush?: boolean }) => void
    readonly delete: (key: string, options?: { readonly flush?: boolean }) => void
    readonly flush: () => void
  }
  /**
   * Makes an in-memory store behave like a database on the member's disk, and resolves to that store. Its asynchronous calls take time. Calls of the methods in
   * `writes` are recorded, and replayed after a restart. A write is durable when its method has returned, or when its promise has resolved.
   */
  readonly persist: <S extends object>(
    store: S,
    writes: readonly MethodOf<S>[],
    options?: {
      /** The method without which no write is durable. Default: none. */
      readonly flushedBy?: MethodOf<S>
      /** With false, overlapping calls take effect in any order, as with a connection pool. Default: true. */
      readonly ordered?: boolean
      /** Identifies the store after a restart, if one line opens several stores in varying order. */
      readonly name?: string
    },
  ) => Promise<S>

  /** Reports a fact to the checks, like `env.note`. */
  readonly note: (kind: string, data?: unknown) => void
}
