/** Records the state outside the servers that their code can reach, before a campaign's runs change it. */
import { shareAcrossCopies } from '../../../engine/input/copies.js'
import { isMap, isSet } from '../../../engine/input/any-realm.js'
import { readAssignedGlobals } from '../../../engine/kernel/guard/test-globals.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import { isHosting, type ProcessFactory } from '../../../engine/kernel/process.js'
import { getOriginalScenario } from '../../run/run-record.js'
import { getTraits } from '../../scenario/factory-traits.js'
import {
  configure,
  type Parameters,
  type Scenario,
  type ScenarioOptions,
  serverIds,
} from '../../scenario/index.js'
import { copyEnvironment } from '../../secrets/variables.js'
import { ReachableState, type Root } from './reachable-state.js'
import { ScopeInspector } from './scopes.js'
import type { Contents, Slot } from './slots.js'

export interface ServerState {
  /** Undefined if the runtime has no inspector. */
  readonly reachable: ReachableState | undefined
  readonly globals: ReadonlyMap<string, GlobalVariable>
}

type GlobalVariable = readonly [holder: object, key: string, value: unknown]

/** Returns the test's globals and environment variables, by their full names. */
export function readGlobalVariables(): Map<string, GlobalVariable> {
  const { env = {} } = (Reflect.get(globalThis, 'process') ?? {}) as { readonly env?: object }
  return new Map<string, GlobalVariable>([
    ...[...readAssignedGlobals()].map(
      ([key, value]) => [`globalThis.${key}`, [globalThis, key, value]] as const,
    ),
    ...Object.entries(copyEnvironment()).map(
      ([key, value]) => [`process.env.${key}`, [env, key, value]] as const,
    ),
  ])
}

const getFactory = ({ servers: { process } }: ScenarioOptions, id: string): ProcessFactory =>
  getTraits(process).processes?.[id] ?? process

/** Returns the servers that run code of the test. Programs in files and ready servers have their own modules already. */
export function listSharingServers(parts: ScenarioOptions): string[] {
  const cluster = getClusterMetadata(parts.servers.process)
  const members = cluster?.starts.length ? cluster.members : []
  return serverIds(parts).filter((id) => members.includes(id) || !isHosting(getFactory(parts, id)))
}

const latest = shareAcrossCopies('server-states', new WeakMap<Scenario, ServerState>())

/** The slots in which a campaign has found shared state, with the contents that it has left there. */
let leftovers: readonly (readonly [Slot, Contents])[] = []

/** Makes later campaigns, such as the retry of a test, start from the initial contents of these slots. A lock may stay taken for ever. */
export function rememberLeftovers(slots: readonly Slot[]): void {
  leftovers = [
    ...leftovers.filter(([, left]) => left.isSame()),
    ...slots.map((one) => [one, one.save!()] as const),
  ]
}

/** Records the state of a scenario's servers. Call it before the first run of a campaign. */
export function recordServerState(scenario: Scenario, parameters: Parameters = {}): ServerState {
  const parts = scenario.options(configure(scenario, parameters))
  const undone = leftovers.filter(([, left]) => left.isSame())
  for (const [slot] of undone) slot.initial.restore()
  const globals = readGlobalVariables()
  const reachable = ScopeInspector.use((scopes) => search(listRoots(parts), scopes))
  for (const [, left] of undone) left.restore()
  const state = { reachable, globals }
  latest.set(getOriginalScenario(scenario), state)
  return state
}

/** Returns the latest record of a scenario, or makes one. */
export const getServerState = (scenario: Scenario, parameters?: Parameters): ServerState =>
  latest.get(getOriginalScenario(scenario)) ?? recordServerState(scenario, parameters)

function listRoots(parts: ScenarioOptions): Root[] {
  const { starts = [], sharedModules = {} } = getClusterMetadata(parts.servers.process) ?? {}
  const factories = listSharingServers(parts).map((id) => getFactory(parts, id))
  // The modules that members load for themselves are not searched, and may use any collection of the test.
  const collections =
    starts.length === 0 ? [] : [...readAssignedGlobals()].filter(([, value]) => isCollection(value))
  return [
    ...[...starts, ...factories].map((code): Root => [code, { name: 'a variable' }]),
    ...Object.entries(sharedModules).map(([name, exports]): Root => [exports, { name }]),
    ...collections.map(([key, value]): Root => [value, { name: `globalThis.${key}` }]),
  ]
}

const isCollection = (value: unknown): boolean =>
  isMap(value) ||
  isSet(value) ||
  Array.isArray(value) ||
  Reflect.getPrototypeOf(Object(value) as object) === Object.prototype

/** All that an external service can reach belongs to it, even if servers can reach it too. */
function search(roots: readonly Root[], scopes: ScopeInspector): ReachableState {
  const all = new ReachableState(roots, scopes)
  if (all.externals.length === 0) return all
  return new ReachableState(roots, scopes, new ReachableState(all.externals, scopes))
}
