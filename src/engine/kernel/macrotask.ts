import { realSetImmediate } from './guard/fake-timers.js'

interface Port {
  onmessage: (() => void) | null
  addEventListener(type: 'message', listener: () => void): void
  postMessage(message: null): void
}

const host = globalThis as unknown as { MessageChannel: new () => { port1: Port; port2: Port } }

/**
 * Calls back when all promises that can settle have settled: a macrotask runs only when the microtask queue is empty. The kernel uses the
 * host's event loop only here. Virtual time does not pass.
 */
export const afterMicrotasks: (callback: () => void) => void = realSetImmediate() ?? byMessageChannel

/** Like `afterMicrotasks`, but returns a promise. */
export function macrotask(): Promise<void> {
  return new Promise((resolve) => forOwners(owners, () => afterMicrotasks(resolve)))
}

/** The owners of the `inOwnTurns` calls whose work is running in the current macrotask, the outermost first. */
let owners: readonly Batch[] = []
const working = new WeakSet<Batch>()

/**
 * Runs `work`, and calls `owner.begins` and `owner.ends` whenever the work gets and yields the thread. No unrelated code runs between these
 * two calls. They stop once the work has awaited anything other than `macrotask` and `inTurns`.
 */
export async function inOwnTurns<T>(work: () => Promise<T>, owner: Batch): Promise<T> {
  working.add(owner)
  await new Promise<void>((resolve) => forOwners([...owners, owner], () => afterMicrotasks(resolve)))
  try {
    return await work()
  } finally {
    working.delete(owner)
    if (owners.includes(owner)) owner.ends()
    owners = owners.filter((one) => one !== owner)
  }
}

/** Surrounds the macrotasks that `request` schedules with two that call the owners' `begins` and `ends`. The runtime runs them consecutively. */
function forOwners(these: readonly Batch[], request: () => void): void {
  if (these.length === 0) return request()
  afterMicrotasks(() => {
    owners = these.filter((one) => working.has(one))
    for (const one of owners) one.begins()
  })
  request()
  afterMicrotasks(() => {
    for (const one of [...owners].reverse()) one.ends()
    owners = []
  })
}

/** The maximum number of macrotasks that are scheduled in one batch. */
const AHEAD = 32
/** The maximum batch size within `inOwnTurns`, where each batch is expensive. */
const AHEAD_IF_OWNED = 1_024

/**
 * Callbacks around a batch of macrotasks (turns) that are scheduled at once. The runtime runs them consecutively, and lets promises settle
 * after each. It runs nothing else during the batch.
 */
export interface Batch {
  begins(): void
  ends(): void
}

/**
 * Calls `work` again each time promises have settled, until it returns false. Each call is a macrotask, so no promise is created in between.
 * Macrotasks are scheduled in batches, because a batch needs only one iteration of the runtime's event loop. This reduces the cost of each
 * to a tenth (`npm run bench -- services`).
 *
 * @throws (rejects) the error that `work` throws
 */
export function inTurns(work: () => boolean, batch: Batch): Promise<void> {
  return new Promise((resolve, reject) => {
    let length = 1
    let begun = false
    let finish: (() => void) | null = null
    const turn = (): void => {
      if (finish !== null) return
      if (!begun) batch.begins()
      begun = true
      try {
        if (!work()) finish = resolve
      } catch (error) {
        finish = () => reject(error) // eslint-disable-line @typescript-eslint/prefer-promise-reject-errors -- the error of the program is passed on unchanged
      }
    }
    const end = (): void => {
      batch.ends()
      begun = false
      if (finish !== null) finish()
      else forOwners(owners, ask)
    }
    // The batch size doubles each time, so work that rarely awaits leaves few macrotasks unused.
    const ask = (): void => {
      for (let n = 0; n < length; n++) afterMicrotasks(turn)
      afterMicrotasks(end)
      length = Math.min(2 * length, owners.length === 0 ? AHEAD : AHEAD_IF_OWNED)
    }
    forOwners(owners, ask)
  })
}

/** The MessageChannel port that all callbacks share, because creating a channel costs more than using it. */
let port: Port | undefined
const due: (() => void)[] = []
let afterTurn: (() => void) | undefined

/**
 * Sets a listener that is called when a macrotask's promises have settled, before the browser runs other code. A browser settles promises
 * between two listeners of one message. Returns false if macrotasks do not use a MessageChannel.
 */
export function afterEachTurn(listener: () => void): boolean {
  afterTurn = listener
  return afterMicrotasks === byMessageChannel
}

function byMessageChannel(callback: () => void): void {
  if (port === undefined) {
    const { port1, port2 } = new host.MessageChannel()
    port1.onmessage = () => due.shift()!()
    port1.addEventListener('message', () => afterTurn?.())
    port = port2
  }
  due.push(callback)
  port.postMessage(null)
}
