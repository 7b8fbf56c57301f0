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

/** Does the same as `afterMicrotasks`, and returns a promise. */
export function macrotask(): Promise<void> {
  return new Promise((resolve) => forOwners(owners, () => afterMicrotasks(resolve)))
}

/** The calls of `inOwnTurns` whose work has the current turn, the outermost first. */
let owners: readonly Batch[] = []
const working = new WeakSet<Batch>()

/**
 * Does some work, and calls its owner whenever the work gets the thread and gives it up. No other code runs in between. The owner is no
 * longer called after the work has waited for anything but `macrotask` and `inTurns`.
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

/** Requests turns between one that begins the batch of their owners and one that ends it. The host runs them without a gap. */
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

/** The largest number of turns that are requested from the host at once. */
const AHEAD = 32
/** The same for work with an owner, for which each batch is expensive. */
const AHEAD_IF_OWNED = 1_024

/**
 * A group of turns that are requested at once. The host runs them one after the other, and lets promises settle after each. It does nothing
 * else between the first turn and the end of the last.
 */
export interface Batch {
  begins(): void
  ends(): void
}

/**
 * Calls `work` again each time promises have settled, until it returns false. The host makes each call, so no promise is created in
 * between. Turns are requested in batches, because the host needs only one round of its event loop for a batch. This reduces the cost of a
 * turn to a tenth (`npm run bench -- services`).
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
    // Each batch is twice as large as the last. Work that hardly waits therefore leaves few turns unused.
    const ask = (): void => {
      for (let n = 0; n < length; n++) afterMicrotasks(turn)
      afterMicrotasks(end)
      length = Math.min(2 * length, owners.length === 0 ? AHEAD : AHEAD_IF_OWNED)
    }
    forOwners(owners, ask)
  })
}

/** The end of a channel that all callbacks share, because creating a channel costs more than using it. */
let port: Port | undefined
const due: (() => void)[] = []
let afterTurn: (() => void) | undefined

/**
 * Sets the function that is called when the promises of a turn have settled, before the host runs other code. A browser settles promises
 * between two listeners of one message. Returns false if turns are no messages.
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
