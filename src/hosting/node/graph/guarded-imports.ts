/** Shows each import to the guards of the running tests, before its module runs. */
import { actingTurn } from '../../../engine/kernel/active-turn.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import type { ResolvedImport } from '../../../engine/kernel/member-state.js'
import { importGuards } from '../../../tools/system/import-guard.js'
import { isOfPackage } from '../../../tools/system/loops.js'
import { onHost } from '../../../tools/system/paths.js'
import { isOfNode, resolve } from './resolve.js'
import { isPath } from './search.js'

export const toResolvedImport = (from: string, id: string, file: string): ResolvedImport => ({
  from: onHost(from),
  id,
  file: isOfNode(file) ? file : onHost(file),
})

export function listEntryPoints(from: string, id: string, file: string): string[] {
  if (isPath(id) || !isOfPackage(file)) return []
  return (['import', 'require'] as const).flatMap((by) => {
    try {
      return onHost(resolve(from, id, by))
    } catch {
      // The package has no entry point of this kind.
      return []
    }
  })
}

const probes = new WeakSet<object>()

/** Marks the current run as one that loads modules only to look at them. Its imports are not those of the user's members. */
export const markAsProbe = (): void => void probes.add(actingTurn()!)

export const isProbe = (): boolean => probes.has(actingTurn()!)

/** @throws InputError if a test has mocked the module */
export function guardImport(from: string, id: string, file: string, isOfMember: boolean): void {
  const importer = isProbe() ? 'probe' : isOfMember ? 'member' : 'program'
  for (const guard of importGuards) {
    const imported = {
      ...toResolvedImport(from, id, file),
      listEntryPoints: () => listEntryPoints(from, id, file),
    }
    const error = outsideHandlers(() => guard(imported, importer))
    if (error !== undefined) throw error
  }
}
