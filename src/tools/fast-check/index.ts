export { planFor, runOf, seeds, workloadFor } from './arbitraries.js'
export { holds, passes } from './holds.js'
export { Trial } from './holds.js'
export type { SharedArbitrary } from './either-version.js'
