/** The runtime's globals that the determinism guard uses or traps. Each of them may be missing. */
export interface RuntimeGlobals {
  Date?: DateConstructor
  Intl?: { DateTimeFormat: { prototype: Record<string, unknown> } }
  performance: { now(): number }
  queueMicrotask: (callback: () => void) => void
  console: Record<string, unknown>
  /** Defined only in web workers. */
  WorkerGlobalScope?: unknown
  addEventListener?: (type: string, listener: () => void) => void
  process?: {
    versions?: Partial<Record<'node' | 'bun' | 'deno', string>>
    on?: (event: string, listener: (...details: never[]) => void) => void
    off?: (event: string, listener: (...details: never[]) => void) => void
    listenerCount?: (event: string) => number
    emit?: (event: string, ...details: unknown[]) => boolean
    hrtime?: unknown
    nextTick?: unknown
    getBuiltinModule?: (name: string) => unknown
    /** Node's internal function that drains the `nextTick` and microtask queues. */
    _tickCallback?: () => void
    /** Treats an error as uncaught. Returns whether a listener has handled it. */
    _fatalException?: (error: unknown) => boolean
  }
}

export const hostGlobals = globalThis as unknown as RuntimeGlobals

/** The part of Node's `async_hooks` that reports which code started a promise. */
export interface AsyncHooks {
  executionAsyncResource(): object
  executionAsyncId(): number
  triggerAsyncId(): number
  AsyncResource: new (type: string) => { asyncId(): number }
  createHook(callbacks: { init(id: number, type: string, trigger: number, resource: object): void }): {
    enable(): void
    disable(): void
  }
}

const { bun, deno } = hostGlobals.process?.versions ?? {}

/**
 * `Bun` or `Deno`, if that is the runtime. Their async hooks and inspector exist, but report nothing or fail later. They are detected by name,
 * because testing whether async hooks work would slow down all promises in Node.
 */
export const nonNodeRuntime = bun !== undefined ? 'Bun' : deno !== undefined ? 'Deno' : undefined

/** Returns a built-in Node module; undefined if the runtime has no working version of it. */
export function loadBuiltinModule<T>(name: string): T | undefined {
  if (nonNodeRuntime !== undefined && name !== 'node:crypto' && name !== 'node:util') return undefined
  try {
    return hostGlobals.process?.getBuiltinModule?.(name) as T | undefined
  } catch {
    return undefined
  }
}

type Realm = typeof globalThis

/** The global object of Node's main context. It differs from `globalThis` in jest, which runs each test file in a sandbox. */
export const mainRealm =
  loadBuiltinModule<{ runInThisContext(code: string): Realm }>('node:vm')?.runInThisContext('globalThis') ??
  globalThis

/**
 * Returns a value shared by all copies of this package in a thread, even across realms: jest loads `seedbed` inside its sandbox, and
 * `seedbed/node` outside it.
 *
 * @param make - creates the value with the classes of the main realm, so that it keeps no sandbox in memory
 */
export function shareAcrossRealms<T extends object>(name: string, make: (realm: Realm) => T): T {
  const key = Symbol.for(`seedbed.${name}`)
  if (!(key in mainRealm)) Object.defineProperty(mainRealm, key, { value: make(mainRealm), writable: true })
  return Reflect.get(mainRealm, key) as T
}

const hooks = loadBuiltinModule<AsyncHooks>('node:async_hooks')
let fallbackResourceCount = 0

/**
 * Returns how many async resources, such as timers and file reads, have been created so far. Each call of this function also adds one. In a
 * browser, only these calls are counted: real timers and I/O are detected by patching their globals instead.
 */
export function countAsyncResources(): number {
  return hooks === undefined ? ++fallbackResourceCount : new hooks.AsyncResource('seedbed').asyncId()
}

/** Returns the async ids of the resource whose callback is running, and of the resource that triggered it. */
export function getCurrentAsyncIds(): number[] {
  return hooks === undefined ? [] : [hooks.executionAsyncId(), hooks.triggerAsyncId()]
}

/**
 * Returns whether promises also consume async ids, as they do with an AsyncLocalStorage. `countAsyncResources` is useless then.
 */
export function hasPromiseAsyncIds(): boolean {
  const before = countAsyncResources()
  void Promise.resolve()
  return countAsyncResources() !== before + 1
}
