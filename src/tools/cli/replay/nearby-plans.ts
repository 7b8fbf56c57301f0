import { dirname, resolve } from 'node:path'
import { run } from 'seedbed'
import { type Failure, searchNearby } from 'seedbed/search'
import type { Kept } from '../../campaign/kept.js'
import type { Played } from '../../campaign/with-states.js'
import { replayCommand } from '../../files/quoted.js'
import { parseReference } from '../../files/reference.js'
import { keepFailureAs, keptJson } from '../files/keep-failures.js'
import { keptLines } from '../output/describe.js'
import { label } from '../output/layout.js'
import { count } from '../output/table.js'

/** The result of `replay --nearby`. */
interface Tried {
  readonly runs: number
  /** The failure of the last plan; absent if no plan has violated the check. */
  readonly kept?: Kept
}

/** Runs plans that are similar to a stored one. A failure is written beside the stored file, as `NAME.nearby.json`. */
export async function tryNearby(file: string, stored: Failure, { scenario, mutant }: Played): Promise<Tried> {
  const { runs, failed } = await searchNearby(stored, scenario, mutant)
  if (failed === undefined) return { runs }
  const { seed, parameters, plan } = failed
  const options = { seed, parameters, plan, trace: true, outsideModel: true, quiet: true }
  const { recordOf } = await import('../../campaign/story.js')
  const result = await run(scenario, { ...options, ...(mutant && { mutant }) })
  if (result.verdict !== 'fail') return { runs }
  const recorded = recordOf(result)
  const failure = { ...recorded.failure, scenario: scenario.name }
  const path = `${file.replace(/(\.min|\.nearby)*(\.json)?$/, '')}.nearby.json`
  const reference = parseReference(stored.scenario, dirname(resolve(file)))
  return { runs, kept: { ...recorded, failure, file: keepFailureAs(path, failure, reference) } }
}

/** Says what the pass of a changed run is worth. `tried` is undefined without `--nearby`. */
export function nearbyLines(file: string, tried: Tried | undefined): string[] {
  if (tried === undefined)
    return [
      `${label('hint')}the run has changed, which may only hide the bug; to try similar plans:`,
      `${label('')}${replayCommand(file)} --nearby`,
    ]
  const { runs, kept } = tried
  if (kept === undefined)
    return [`${label('nearby')}none of ${count(runs)} similar plans violates this check`]
  return [`${label('nearby')}a similar plan fails (attempt ${count(runs)})`, '', ...keptLines(kept)]
}

/** Returns the field `nearby` of `--json`. */
export function nearbyJson({ runs, kept }: Tried): object {
  return { runs, failure: kept === undefined ? null : { ...kept.failure.violation, ...keptJson(kept) } }
}
