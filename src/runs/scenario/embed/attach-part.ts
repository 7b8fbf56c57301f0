/** Connects an embedded protocol to the handlers of the process that contains it. */
import { asTestMistake, InputError } from '../../../engine/input/input-error.js'
import {
  type Address,
  EMBEDDED_PARTS,
  getEmbeddedParts,
  isEnveloped,
  removeEnvelope,
} from '../../../engine/kernel/embedding.js'
import type { Process, View } from '../../../engine/kernel/index.js'
import {
  canIgnoreMessages,
  describeMissingReceive,
  describeMissingTimeout,
} from '../../../engine/kernel/missing-handler.js'
import { joinPromises, type Part } from './part.js'

type Handlers = Omit<Process, 'start' | 'receive' | 'timeout' | 'operate' | 'sigterm'> &
  Partial<Record<'start' | 'receive' | 'timeout' | 'operate' | 'sigterm', (...event: any[]) => unknown>>

/** Adds a protocol to a process. Its handlers are replaced by hidden fields, so that checks and stories see the user's own object. */
export function attachPart(host: Process, part: Part, id: string): void {
  const field = `embed("${part.name}")`
  if (!Object.isExtensible(host))
    throw asTestMistake(new InputError(field, 'cannot add the protocol to a frozen or sealed process'))
  let parts = getEmbeddedParts<Part>(host) as Map<string, Part> | undefined
  if (parts?.has(part.name))
    throw asTestMistake(new InputError(field, `${id} already contains a protocol of this name`))
  if (parts === undefined) {
    parts = new Map()
    defineHidden(host, { ...createHandlers(host, parts, id), ...createDisplayMethods(host, parts) })
    Object.defineProperty(host, EMBEDDED_PARTS, { value: parts })
  }
  parts.set(part.name, part)
  // The simulator treats a process differently if it has `serve` or `sigterm`, so they are added only if the protocol has them.
  const serve = host.serve?.bind(host)
  const sigterm = host.sigterm?.bind(host)
  if (part.server?.serve)
    defineHidden(host, {
      serve(request: unknown, from: string, requestId?: string): unknown {
        if (isEnveloped(request) && request.$in === part.name) return part.serve(request, from, requestId)
        if (serve === undefined) throw new Error(`${id} serves no requests`)
        return serve(request, from, requestId)
      },
    })
  if (part.server?.sigterm)
    defineHidden(host, {
      sigterm: () => joinPromises([sigterm?.(), part.handle(id, (server) => server.sigterm!())]),
    })
}

/** Returns whether a message belongs to one of these protocols. With any other `$in`, it is the user's own. */
const isOfPart = (message: unknown, parts: ReadonlyMap<string, Part>): message is Address =>
  isEnveloped(message) && parts.has(message.$in)

function defineHidden(host: object, methods: Handlers): void {
  for (const [name, value] of Object.entries(methods))
    Object.defineProperty(host, name, { value, configurable: true, writable: true, enumerable: false })
}

function createHandlers(host: Process, parts: ReadonlyMap<string, Part>, id: string): Handlers {
  const start = host.start?.bind(host)
  const receive = host.receive?.bind(host)
  const timeout = host.timeout?.bind(host)
  const operate = host.operate?.bind(host)
  const missingReceive =
    receive === undefined && host.serve === undefined && !canIgnoreMessages(host, 'client')
  const findOwner = (name: string): Part | undefined => {
    for (const part of parts.values()) if (part.owns(name)) return part
    return undefined
  }
  return {
    start: () => joinPromises([...[...parts.values()].map((part) => part.start()), start?.()]),
    receive(message: unknown, from: string) {
      if (isOfPart(message, parts)) return parts.get(message.$in)!.receive(message, from)
      if (missingReceive) throw new TypeError(describeMissingReceive(id, from, host))
      return receive?.(message, from)
    },
    timeout(name: string) {
      const part = findOwner(name)
      if (part !== undefined) return part.timeout(name)
      if (timeout === undefined) throw new TypeError(describeMissingTimeout(id, name))
      return timeout(name)
    },
    operate(command: string, given: unknown) {
      const part = findOwner(command)
      if (part === undefined || (part.server && !part.server.operate)) return operate?.(command, given)
      return part.handle(id, (server) => server.operate!(command.slice(part.name.length + 1), given))
    },
  }
}

function createDisplayMethods(host: Process, parts: ReadonlyMap<string, Part>): Handlers {
  const toView = host.toView?.bind(host)
  const toLabel = host.toLabel?.bind(host)
  const labelInPart = (message: Address): string | undefined =>
    parts.get(message.$in)?.server?.toLabel?.(removeEnvelope(message))
  return {
    toLabel: (message: unknown) => (isOfPart(message, parts) ? labelInPart(message) : toLabel?.(message)),
    // The simulator accepts a missing view, although the public type does not.
    toView: () => mergeViews(toView?.(), host, [...parts.values()]) as View,
  }
}

/** Combines the view of a process with those of its protocols. If there are several, their names tell their values apart. */
function mergeViews(own: View | undefined, host: object, parts: readonly Part[]): View | undefined {
  const views = parts.flatMap(({ name, server }) => {
    const view = server?.toView?.()
    return view === undefined ? [] : [{ name, view }]
  })
  if (views.length === 0) return own
  const inner = views.length === 1 ? views[0].view : mergeNamedViews(views)
  const { role } = own ?? (host as { readonly role?: unknown })
  const onDisk = [...(inner.onDisk ?? []), ...(own?.onDisk ?? [])]
  return {
    ...inner,
    ...own,
    role: typeof role === 'string' ? role : inner.role,
    onDisk: onDisk.length > 0 ? onDisk : undefined,
  }
}

function mergeNamedViews(views: readonly { readonly name: string; readonly view: View }[]): View {
  const values = views.flatMap(({ name, view: { role: _role, onDisk: _onDisk, ...rest } }) =>
    Object.entries(rest).map(([field, value]) => [`${name} ${field}`, value] as const),
  )
  const roles = views.flatMap(({ name, view }) => (view.role === undefined ? [] : `${name} ${view.role}`))
  return {
    ...Object.fromEntries(values),
    role: roles.join('; ') || undefined,
    onDisk: views.flatMap(({ name, view }) => (view.onDisk ?? []).map((field) => `${name} ${field}`)),
  }
}
