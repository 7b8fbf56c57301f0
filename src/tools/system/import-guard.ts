/** Lets a test stop the simulated Node from loading a module. */
import { shareAcrossRealms } from '../../engine/kernel/guard/host.js'
import type { MemberImport } from '../../engine/kernel/member-state.js'

export type GuardedImport = Omit<MemberImport, 'lastExports'>

/** Returns the error that an import throws instead of running its module. A probe loads modules only to look at them. */
export type ImportGuard = (
  imported: GuardedImport,
  importer: 'member' | 'program' | 'probe',
) => Error | undefined

export const importGuards = shareAcrossRealms('import-guards', (realm) => new realm.Set<ImportGuard>())

export async function withImportGuard<T>(guard: ImportGuard, work: () => Promise<T>): Promise<T> {
  importGuards.add(guard)
  try {
    return await work()
  } finally {
    importGuards.delete(guard)
  }
}
