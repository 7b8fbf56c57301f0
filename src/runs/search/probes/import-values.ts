/** Finds values that a statically imported module takes from the clock or a random source. All members share them, and real processes would not. */
import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import type { ClusterMetadata } from '../../../engine/kernel/member-state.js'
import { readExportedState } from '../reflection/exported-state.js'
import { ScopeInspector } from '../reflection/scopes.js'
import type { VariableLabel } from './module-state.js'

/** The result for each list of files, because a module is imported only once. */
const drawnByFiles = new Map<string, readonly VariableLabel[]>()

/** Returns those of the variables whose values differ when two members load their modules. */
export async function findDrawnVariables<V extends VariableLabel>(
  variables: readonly V[],
  loadPristine: ClusterMetadata['loadPristine'],
): Promise<V[]> {
  const files = [...new Set(variables.map(({ file }) => file!))]
  if (files.length === 0) return []
  const key = files.join('\0')
  if (!drawnByFiles.has(key)) {
    const [first, second] = await loadPristine(files.map(toSpecifier))
    const compare = (file: string): VariableLabel[] =>
      listDifferences(first?.get(toSpecifier(file)), second?.get(toSpecifier(file))).map((name) => ({
        name,
        file,
      }))
    drawnByFiles.set(key, files.flatMap(compare))
  }
  const drawn = drawnByFiles.get(key)!
  return variables.filter(({ name, file }) => drawn.some((one) => one.name === name && one.file === file))
}

const toSpecifier = (file: string): string =>
  file.startsWith('file:') ? decodeURIComponent(file.replace(/^file:\/\/|[?#].*$/g, '')) : file

/** Returns the names of the variables that differ between two copies of a module. */
function listDifferences(first: unknown, second: unknown): string[] {
  if (!isObjectOrFunction(first) || !isObjectOrFunction(second)) return []
  const compare = (scopes: ScopeInspector): string[] =>
    Object.keys(first).flatMap((name) => {
      const [one, other] = [first, second].map((copy) =>
        readExportedState(name, Reflect.get(copy, name), scopes),
      )
      return [...one].flatMap(([path, value]) =>
        other.has(path) && other.get(path) !== value ? path.split('.')[0] : [],
      )
    })
  return ScopeInspector.use(compare) ?? []
}
