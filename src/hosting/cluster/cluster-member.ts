/** The name of a method of store `S`. */
type MethodOf<S> = { [K in keyof S]: S[K] extends (...given: any[]) => unknown ? K : never }[keyof S] & string

/**
 * The argument of the function that starts a member of a `cluster`: its name, a transport and storage. Messages and stored values are copied. They may
 * contain maps, sets, dates, errors, bytes and instances of classes, but no functions.
 *
 * @public
 */
export interface ClusterMember {
  /** The member's name, such as `n2`. */
  readonly id: string
  /** The names of the other members of the same `cluster()` call. */
  readonly peers: string[]
  /** The peers and the member itself, in the same order on every member. Like a configuration file, `peers` and `members` are fixed when the member joins. */
  readonly members: string[]
  /** The version that this member runs, from the cluster's `versions`. */
  readonly version: string | undefined
  /** Whether the member joined a running cluster, and so must not bootstrap a new one. */
  readonly joinedLate: boolean
  /** Returns the names of this cluster's current members, as service discovery would. A join or leave is visible as soon as it begins. */
  readonly currentMembers: () => string[]
  /**
   * Sets the handler that is called when another member joins, or any member leaves. It may be async. It should throw or return false if
   * this member cannot apply the change, for example because it is not the leader. The simulator keeps calling the members' handlers until
   * one accepts the change.
   */
  readonly onMembershipChange: (
    handler: (change: { readonly type: 'join' | 'leave'; readonly id: string }) => unknown,
  ) => void
  /**
   * Shows the member's instance to the checks and to `view` at once. Call it if the start function then waits for other members, as in
   * `await node.connect()`. Clients call the member only after that function has returned.
   */
  readonly expose: (instance: object) => void

  /**
   * Loads a file or package and its imports. Each start of a member gets a fresh copy: `await loadModule(() => import('./raft.js'))`.
   * The arrow function only provides the module specifier and the types, and is never called. A path relative to the calling file works
   * too.
   */
  readonly loadModule: <M = any>(module: (() => Promise<M>) | string) => Promise<M>

  /** Sends a message to any node. It may be lost, delayed, duplicated or reordered. A message to the member itself can only be delayed. */
  readonly send: (to: string, message: unknown) => void
  /** Adds a message listener. Messages that arrive before the first listener is added are queued. */
  readonly onMessage: (listener: (message: any, from: string) => unknown) => void
  /**
   * Sends a request, and resolves to the response. It rejects with a `CallTimeoutError` after `timeout` ms (default: 1000), and with a `RemoteError` if the
   * handler has thrown. That error has the message and the `code` of the original.
   */
  readonly call: <R = any>(
    to: string,
    request: unknown,
    options?: { readonly timeout?: number },
  ) => Promise<R>
  /** Sets the request handler for `call`, which may be async. Requests that arrive earlier are queued. */
  readonly onCall: (handler: (request: any, from: string) => unknown) => void

  /** A key-value store on the member's disk. With `flush: false`, a crash may undo a write until the next flush. */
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
   * List a method of a handle by its path: `'collection.put'` for `db.collection('a').put(…)`. It is experimental: prefer `asyncStore`.
   */
  readonly persist: <S extends object>(
    store: S,
    writes: readonly (MethodOf<S> | `${keyof S & string}.${string}`)[],
    options?: {
      /** The store's flush method. If set, writes become durable only when it is called. Default: none. */
      readonly flushedBy?: MethodOf<S>
      /** With false, overlapping calls take effect in any order, as with a connection pool. Default: true. */
      readonly ordered?: boolean
      /** A name that matches the store to its data after a restart. Needed if one source line persists several stores in varying order. */
      readonly name?: string
      /** The writes that are asynchronous even if their callback is omitted. Default: those that have called a callback before. */
      readonly callbacks?: readonly string[]
    },
  ) => Promise<S>

  /** Reports an application event to the checks, such as `note('elected', { term })`. It is the same as `env.note`. */
  readonly note: (kind: string, data?: unknown) => void
}
