import { type CallSite, withStackFormat } from './capture-stack.js'

/** One line of a stack trace. */
export interface StackFrame {
  readonly call: string | undefined
  /** The file path, with forward slashes, or a module name such as `node:fs`. */
  readonly path: string
  readonly line: string
}

/** Reads one line of a stack trace in V8's format. A path may contain spaces and brackets. Returns undefined if the line names no file. */
export function parseStackFrame(text: string): StackFrame | undefined {
  const found = /^\s+at (?:(.+?) \((.+):(\d+):\d+\)|(?:async )?(.+):(\d+):\d+)$/.exec(text)
  if (found === null) return undefined
  const [, call, path = found[4], line = found[5]] = found
  return { call, path: normalizeModulePath(path), line }
}

/** Returns `file:line` without folders, which differ between machines. */
export function formatFrameLocation({ path, line }: StackFrame): string {
  return `${path.slice(path.lastIndexOf('/') + 1)}:${line}`
}

/** Converts a stack frame's file URL or path to a path with forward slashes, without the query string that Vite appends. */
function normalizeModulePath(name: string): string {
  if (!name.startsWith('file://'))
    return name
      .replace(/^\/(?=[A-Z]:)/, '')
      .replaceAll('\\', '/')
      .replace(/\?[^/]*$/, '')
  // Some loaders put `file://` before a path without encoding it.
  return tryDecodeUri(name.replace(/^file:\/\/(\/(?=[A-Za-z]:))?/, '').replace(/\?.*$/, ''))
}

export function tryDecodeUri(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/**
 * Returns the file and offset at which an error was created, without formatting its stack. Returns undefined if the stack has been read
 * before, or the engine is not V8.
 */
export function getErrorPosition(error: unknown): string | undefined {
  let position: string | undefined
  const format = (_error: Error, sites: readonly CallSite[]): never => {
    const file = sites.at(0)?.getFileName()
    if (file) position = `${file}:${sites[0].getPosition()}`
    throw error
  }
  try {
    withStackFormat(format, () => (error as Error).stack)
  } catch {
    // V8 caches any return value of `prepareStackTrace`. Throwing avoids that, so the next reader gets the normal stack.
  }
  return position
}
