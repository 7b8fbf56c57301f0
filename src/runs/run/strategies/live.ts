import { defaultFaultModel } from '../../../engine/faults/index.js'
import { type OpenNemesis, builtInKindsOf } from '../../../engine/faults/nemesis.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import type { GeneratorName } from '../../../engine/faults/live/generators.js'
import { RandomStreams } from '../../../engine/kernel/index.js'
import { openNemeses } from '../live-faults.js'
import { drawAimedPlan, fieldsOf, planOf } from '../plan.js'
import { swarm } from './scheduled.js'
import type { Strategy } from './strategy.js'

/** The fraction of runs that also keep the nemesis's pre-generated faults. Only those faults include every kind. */
const WITH_USUAL_FAULTS = 0.2

/** Returns whether a nemesis may allow few of the fault kinds that generators use. Its pre-generated faults are then always kept, so that no run lacks faults. */
function isNarrow({ options }: OpenNemesis, { faultModel = defaultFaultModel }: ScenarioOptions): boolean {
  const { survives } = faultModel
  return (
    options.only !== undefined ||
    builtInKindsOf(options)?.has('partition') === false ||
    builtInKindsOf(options)?.has('crash') === false ||
    !survives.includes('partition') ||
    !survives.includes('crash')
  )
}

/**
 * Returns a strategy in which a generator draws the faults of one `nemesis()` while the run is in progress. All other faults of the scenario
 * are drawn as usual. A scenario without such a nemesis gets the plans of `swarm`.
 */
export function live(generator: GeneratorName): Strategy {
  return {
    name: generator,
    plan(seed, site) {
      const { parts, usage } = site
      const open = openNemeses(parts)
      if (open.length === 0) return swarm.plan(seed, site)
      const random = new RandomStreams(seed).get('plan/generator')
      const nemesis = random.int(0, open.length - 1)
      const plan =
        random.chance(WITH_USUAL_FAULTS) || isNarrow(open[nemesis], parts)
          ? site.draw(seed)
          : drawAimedPlan(parts, seed, { leftOut: open[nemesis], usage })
      return planOf({ ...fieldsOf(plan), live: { generator, nemesis, ...(usage && { usage }) } })
    },
  }
}
