/**
 * Finds a value that a module took from the clock or a random source when the test imported it, and on which a failed run depends. All
 * members share such a value, and its time is not that of the simulation.
 */
import type { Gap } from '../../../engine/input/gap.js'
import { loadBuiltinModule } from '../../../engine/kernel/guard/host.js'
import { runInOwnMacrotasks } from '../../../engine/kernel/macrotask.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import type { RunResult } from '../../run/index.js'
import type { ScenarioInstance } from '../../run/scenario-instance.js'
import { getCreationFiles } from '../../scenario/origin.js'
import { type Binding, readBinding, ScopeBreakpoints } from '../reflection/bindings.js'
import { ReachableState, type Root } from '../reflection/reachable-state.js'
import { ScopeInspector } from '../reflection/scopes.js'
import { getServerState } from '../reflection/server-state.js'
import { LOAD_MODULE_REMEDY } from './shared-state-test.js'

const MAX_TRIED_VALUES = 4

const toPath = (file = ''): string =>
  file.startsWith('file:') ? decodeURIComponent(file.replace(/^file:\/\/(\/(?=\w:))?|[?#].*$/g, '')) : file

const toKey = ({ key, label }: Binding): string => `${toPath(label.file).split(/[\\/]/).at(-1)} ${key}`

/** Formats a value without calling any of its code. */
const describeValue = ({ initial }: Binding): string =>
  loadBuiltinModule<{ inspect: (value: unknown, options: object) => string }>('node:util')!.inspect(initial, {
    customInspect: false,
  })

/**
 * Returns the gap of such a value. Simulated members load the modules that the cluster's function uses, with their own files and network.
 *
 * @param rerun - repeats the failed run
 * @param testFiles - the files that must not be loaded
 * @internal
 */
export async function findDrawnValue(
  { scenario, parameters, parts }: ScenarioInstance,
  rerun: () => Promise<RunResult>,
  testFiles: readonly string[],
): Promise<Gap | undefined> {
  const { starts = [], loadPristine } = getClusterMetadata(parts.servers.process) ?? {}
  const { bindings = [] } = getServerState(scenario, parameters).reachable ?? {}
  const ofStarts = ScopeInspector.use((scopes) => starts.map((start) => scopes.fileOf(start))) ?? []
  const excluded = [...testFiles, ...ofStarts, ...getCreationFiles(scenario)].map(toPath)
  const imported = bindings.filter(
    ({ key, initial, label }) =>
      typeof initial !== 'function' &&
      !key.startsWith('#') &&
      ScopeInspector.use((scopes) => scopes.authorOf(label.file)) === 'user' &&
      !excluded.includes(toPath(label.file)) &&
      !parts.untested?.includes(`value-drawn-at-import:${key}`),
  )
  if (starts.length === 0 || imported.length === 0) return undefined
  const files = [...new Set(imported.map(({ label }) => toPath(label.file)))]
  // A module that members cannot load, such as one with native code, leaves the failure as it is.
  const [first, second] = (await loadPristine!(files).catch(() => [])).map(listBindings)
  const drawn = [...new Set(imported.map(toKey))].filter(
    (key) =>
      first?.has(key) &&
      second?.has(key) &&
      describeValue(first.get(key)!) !== describeValue(second.get(key)!),
  )
  for (const key of drawn.slice(0, MAX_TRIED_VALUES)) {
    const same = imported.filter((one) => toKey(one) === key)
    if (await dependsOn(same, first.get(key)!.initial, rerun)) return toGap(same[0])
  }
  return undefined
}

function listBindings(modules: ReadonlyMap<string, unknown>): Map<string, Binding> {
  const roots = [...modules.values()].flatMap((exports) =>
    Object.values(exports ?? {}).map((value): Root => [value, { name: '' }]),
  )
  const bindings = ScopeInspector.use((scopes) => new ReachableState(roots, scopes).bindings) ?? []
  return new Map(bindings.map((one) => [toKey(one), one]))
}

/** Returns whether the run differs with another value. An imported constant cannot be assigned, so a call of a function that names it counts. */
async function dependsOn(
  bindings: readonly Binding[],
  other: unknown,
  rerun: () => Promise<RunResult>,
): Promise<boolean> {
  const [binding] = bindings
  let assign: ((value: unknown) => void) | undefined
  const breakpoints = new ScopeBreakpoints(
    bindings.flatMap(({ functions }) => functions),
    (_, evaluate) => {
      assign ??= (value) => breakpoints.assignConstant(evaluate, binding.key, value)
      return true
    },
  )
  try {
    const before = await rerun()
    if (assign === undefined) return false
    const read = (): unknown => ScopeInspector.use((scopes) => readBinding(binding, scopes))
    const own = read()
    const hooks = { begins: () => assign!(other), ends: () => assign!(own) }
    hooks.begins()
    const isAssigned = Object.is(read(), other)
    hooks.ends()
    if (!isAssigned) return true
    const after = await runInOwnMacrotasks(rerun, hooks)
    return after.digest !== before.digest || after.verdict !== before.verdict
  } finally {
    breakpoints.close()
  }
}

const toGap = ({ key }: Binding): Gap => ({
  code: 'value-drawn-at-import',
  subject: key,
  message: `${key} comes from the clock or a random source when the test imports its module, and the failed run depends on it. All members share that value. To give each its own, ${LOAD_MODULE_REMEDY}`,
})
