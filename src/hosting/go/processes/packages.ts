/** Finds the user's packages that use processes and Unix sockets. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import type { Package } from '../sources.js'

const contains = ({ Dir = '', GoFiles = [] }: Package, text: RegExp): boolean =>
  GoFiles.some((name) => text.test(readFileSync(path.resolve(Dir, name), 'utf8')))

export const usesProcesses = (one: Package): boolean =>
  contains(one, /"os\/exec"|"unix"|\bos\.(StartProcess|Pipe)\(/)

/**
 * Removes the packages that a tester's Unix sockets depend on, such as their encoding, from the files with delays. One goroutine reads all messages of
 * a socket, so a delay there would stop a whole process.
 *
 * @param folder - the tested package, which keeps its delays
 */
export function withoutTransport(
  tested: readonly string[],
  folder: string,
  own: readonly Package[],
): string[] {
  const delayed = new Set(tested.map((file) => path.posix.dirname(file)))
  const others = own.filter(({ Dir }) => Dir !== folder)
  const transport = new Set(others.filter((one) => !delayed.has(one.ImportPath) && contains(one, /"unix"/)))
  // The loop also visits the packages that it adds.
  for (const { ImportPath, Imports = [] } of transport) {
    delayed.delete(ImportPath)
    for (const one of others) if (Imports.includes(one.ImportPath)) transport.add(one)
  }
  return tested.filter((file) => delayed.has(path.posix.dirname(file)))
}
