import type { Parameters } from '../../runs/scenario/index.js'
import type { RequestOptions } from '../requests/index.js'
import type { RacesProgress } from './result.js'

/** Options of `findRaces`. @public */
export interface RacesOptions extends RequestOptions {
  /** Parameters of the scenario that replace the defaults. */
  readonly parameters?: Parameters
  /** The folder in which documents are searched. Default: the working directory. */
  readonly folder?: string
  /** Races only the routes that contain one of these texts. The others are still sent, because they may create data. Default: all. */
  readonly only?: readonly string[]
  /** The largest number of other requests with which each request is paired. Default: 3. */
  readonly pairs?: number
  /** Whether requests are also interrupted. Default: true. */
  readonly interrupt?: boolean
  /** Whether findings of all kinds are confirmed and count as failures. Default: false. */
  readonly all?: boolean
  /** The ids of findings that do not count as failures, and of routes that need not be raced, such as `not raced: POST /refunds`. Default: none. */
  readonly accepted?: readonly string[]
  /** The seed of the simulation. Default: 0. */
  readonly seed?: number
  /** Ends the search early. The result then contains what was found and confirmed so far. */
  readonly signal?: AbortSignal
  /** Called outside the simulation, before each request and each group of trials. */
  readonly onProgress?: (progress: RacesProgress) => void
}
