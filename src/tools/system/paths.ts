/**
 * Translates between the paths of the host and those of the simulated machine, which runs Linux. They differ only on Windows:
 * `C:\shop` is `/C:/shop`, so that both have the same file URL, and `\\server\share` is `/UNC/server/share`.
 */
import fs from 'node:fs'
import path from 'node:path'
import process from 'node:process'
import { fileURLToPath, pathToFileURL } from 'node:url'

const IS_WINDOWS = process.platform === 'win32'

// The originals, before the simulation replaces them.
const cwd = process.cwd.bind(process)
const realpath = fs.realpathSync.native

/** Returns the machine's path for an absolute path of the host. Any other text is unchanged. */
export function onMachine(file: string, isWindows = IS_WINDOWS): string {
  if (!isWindows || !/^(?:\/?[a-z]:[\\/]|\\)/i.test(file)) return file
  return file
    .replaceAll('\\', '/')
    .replace(/^\/\/\?/, '')
    .replace(/^\/\//, '/UNC/')
    .replace(/^\/?([a-z]:)(?:\/$)?/i, (_, drive: string) => `/${drive.toUpperCase()}`)
}

/** Returns the host's path for the machine's path of a real file. Any other text is unchanged. */
export function onHost(file: string, isWindows = IS_WINDOWS): string {
  if (!isWindows || !/^\/(?:[a-z]:|UNC)(?:\/|$)/i.test(file)) return file
  return file
    .replace(/^\/UNC/, '/')
    .replace(/^\/([a-z]:)\/?/i, '$1/')
    .replaceAll('/', '\\')
}

/** Translates an argument or a variable of a program if it begins with a drive. */
export const valueOnMachine = <T>(value: T): T | string =>
  typeof value === 'string' && /^[a-z]:\\/i.test(value) ? onMachine(value) : value

/** Translates the paths in an error of the loader, which programs can catch and log. */
export function errorOnMachine(error: unknown): unknown {
  if (!IS_WINDOWS || !(error instanceof Error)) return error
  const translated = (text: string): string =>
    text.replace(/\b[a-z]:\\(?:(?![a-z]:\\)[^'"\n])*/gi, (file) => onMachine(file))
  const { message, stack = '', requireStack } = error as Error & { requireStack?: string[] }
  return Object.assign(
    error,
    { message: translated(message), stack: translated(stack) },
    requireStack && { requireStack: requireStack.map(translated) },
  )
}

/** Returns the machine's absolute path. In a program, a relative path begins at the program's working directory. */
export function absolute(file: string): string {
  const own = onMachine(file)
  return path.posix.resolve(own.startsWith('/') ? '/' : onMachine(process.cwd()), own)
}

/** Returns the machine's path for a file URL. */
export const pathOfUrl = (url: string | URL): string =>
  onMachine(fileURLToPath(url, { windows: IS_WINDOWS && new URL(url).host !== '' }))

/** Returns the file URL for a path of the machine. */
export const urlOfPath = (file: string): string => pathToFileURL(file, { windows: false }).href

const folders = new Map<string, string>()

/** Returns the host's working directory as its disk names it. Windows keeps the links, short names and case that the user has typed. */
export function hostCwd(): string {
  const typed = cwd()
  if (!IS_WINDOWS) return typed
  if (!folders.has(typed)) folders.set(typed, realpath(typed))
  return folders.get(typed)!
}

/** Returns a path of the host that begins with `hostCwd()` if it is in the working directory. */
export function fromHostCwd(file: string): string {
  const relative = path.relative(cwd(), file)
  return IS_WINDOWS && !relative.startsWith('..') ? path.resolve(hostCwd(), relative) : file
}
