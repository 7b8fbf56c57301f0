import { createHook } from 'node:async_hooks'
import { findThrowLocation, captureStack } from '../../engine/input/index.js'

/** Types of resources that keep a process alive, as `async_hooks` names them, with their descriptions. */
const kinds: readonly (readonly [RegExp, what: string])[] = [
  [/^Timeout$/, 'a timer'],
  [/^(TCP|PIPE)SERVERWRAP$/, 'a server'],
  [/^(TCP|PIPE|TLS|UDP)WRAP$/, 'a socket'],
  [/^WORKER$/, 'a thread'],
  [/^PROCESSWRAP$/, 'a process'],
  [/^(FSEVENTWRAP|STATWATCHER)$/, 'a watched file'],
]

interface Resource {
  /** Returns undefined after the resource was closed. */
  hasRef?(): boolean | undefined
  readonly _destroyed?: boolean
}

interface Started {
  readonly what: string
  readonly resource: Resource
}

const started: Started[] = []
const ENOUGH_FRAMES = 50

/** Loads a module, and records the timers, servers and other resources it creates that could keep the process alive. */
export async function notingWhatStarts<T>(load: () => Promise<T>): Promise<T> {
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      const kind = type === 'PROMISE' ? undefined : kinds.find(([types]) => types.test(type))
      if (kind === undefined) return
      const place = findThrowLocation(captureStack(ENOUGH_FRAMES))?.place
      started.push({ what: place === undefined ? kind[1] : `${kind[1]} (${place})`, resource })
    },
  }).enable()
  try {
    return await load()
  } finally {
    hook.disable()
  }
}

/** Forgets the resources that modules created for an earlier command of this process. */
export function forgetStarted(): void {
  started.length = 0
}

/** Lists the resources that modules have left open, such as `a timer (shop.js:4)`. */
export function leftOpen(): string[] {
  const open = started.filter(
    ({ resource }) =>
      resource._destroyed !== true && (resource.hasRef === undefined || resource.hasRef() === true),
  )
  return [...new Set(open.map(({ what }) => what))]
}
