import { ReachableState, type Root } from './reachable-state.js'
import { ScopeInspector } from './scopes.js'

const search = (roots: readonly Root[]): ReachableState | undefined =>
  ScopeInspector.use((scopes) => new ReachableState(roots, scopes))

/**
 * Finds the `external` objects that the parts of a scenario can reach, and returns a function that records their contents. Returns undefined
 * if there are none, or if the runtime has no inspector.
 */
export function findExternalObjects(parts: object): (() => { restore(): void }) | undefined {
  const { externals = [] } = search([[parts, { name: '' }]]) ?? {}
  if (externals.length === 0) return undefined
  return () => {
    const { slots = [] } = search(externals) ?? {}
    return { restore: () => slots.forEach(({ initial }) => initial.isSame() || initial.restore()) }
  }
}
