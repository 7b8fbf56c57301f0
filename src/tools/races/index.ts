export type { RacesOptions } from './options.js'
export type { RaceFinding, RaceKind, RacesResult } from './result.js'
