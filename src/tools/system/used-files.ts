import { channel } from 'node:diagnostics_channel'
import { onHost } from './paths.js'

/** A real file that a run depends on, which may not exist; or the name of a module that was not found. */
export type Use = { readonly path: string } | { readonly notFound: string }

// A channel has one instance in each thread, although the command and the library have their own copies of this file.
const uses = channel('seedbed:used-files')

export function reportUse(use: Use): void {
  if (uses.hasSubscribers) uses.publish('path' in use ? { path: onHost(use.path) } : use)
}

/** Calls `listen` each time a run uses a file. Returns a function that ends this. */
export function onUse(listen: (use: Use) => void): () => void {
  const subscriber = (use: unknown): void => listen(use as Use)
  uses.subscribe(subscriber)
  return () => void uses.unsubscribe(subscriber)
}
