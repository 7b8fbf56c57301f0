// A setup file that makes simulations in tests about a third faster, without changing their code.
// vitest gives each module an object with a getter for each export, and calls it at each use of an imported name. This costs more than most functions
// of the kernel. Our sources export no variables that change, so the getters of a module that has run can be replaced by their values.
import { sep } from 'node:path'
import { beforeEach, type WorkerGlobalState } from 'vitest'
import { root } from '../scripts/entries.mjs'

/** vitest names files with slashes on every system. */
const SOURCES = ['src', 'servers', 'protocols', 'scenarios'].map(
  (folder) => `${root.replaceAll(sep, '/')}${folder}/`,
)

/** vitest does not document this variable. `plain-exports.test.ts` fails if a new version changes it. */
const { evaluatedModules } = Reflect.get(globalThis, '__vitest_worker__') as WorkerGlobalState
const modules = evaluatedModules.idToModuleMap

function makePlain(exports: Record<string, unknown>): void {
  const names = Object.keys(exports)
  if (names.length === 0 || 'value' in Object.getOwnPropertyDescriptor(exports, names[0])!) return
  for (const name of names) Object.defineProperty(exports, name, { value: exports[name] })
  // V8 stores this object as a hash table. It changes to fast properties when it enumerates an object with this prototype.
  for (const _name in Object.create(exports)) break
}

let known = 0

beforeEach(() => {
  if (modules.size === known) return
  known = modules.size
  for (const { evaluated, file, exports } of modules.values())
    if (evaluated && SOURCES.some((folder) => file.startsWith(folder)))
      makePlain(exports as Record<string, unknown>)
})
