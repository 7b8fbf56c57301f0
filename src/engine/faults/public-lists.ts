/** The public lists of fault kinds. They have only the kinds of `listed-kinds.ts`. */
import {
  type FaultFamily,
  type FaultKind,
  faultFamilies as allFamilies,
  faultKinds as allKinds,
} from './fault.js'
import { isListedKind, type ListedKind } from './listed-kinds.js'

type ListedFamilies = {
  readonly [F in FaultFamily]: (typeof allFamilies)[F][number] extends ListedKind
    ? (typeof allFamilies)[F]
    : readonly Extract<(typeof allFamilies)[F][number], ListedKind>[]
}

/**
 * The built-in fault kinds except `io-error`, grouped by what they affect. The plan entries `operate`, `setting` and `custom` are not included.
 * @public
 */
export const faultFamilies = Object.fromEntries(
  Object.entries(allFamilies).map(([family, kinds]) => [family, kinds.filter(isListedKind)]),
) as unknown as ListedFamilies

/** The names of the built-in fault kinds except `io-error`. @public */
export const faultKinds: readonly FaultKind[] = allKinds.filter(isListedKind)
