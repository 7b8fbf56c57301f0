export { findRaces } from './find-races.js'
export type { RacesOptions } from './options.js'
export type { RaceFinding, RaceKind, RacesResult } from './result.js'
export { racesOf } from './scenario.js'
