import { type Scenario, type Sim, story, type StoryOptions } from 'seedbed'
import { parseOption } from '../../engine/input/parse-options.js'
import { InputError, formatValue } from '../../engine/input/index.js'
import { objectRule } from '../../runs/run/option-rules.js'
import { checkScenario } from '../../runs/scenario/scenario.js'

/** Reads the arguments of `simTest`. @throws InputError */
export function readSimTest<O>(given: readonly unknown[]): { name: string; scenario: Scenario; options: O } {
  const title = typeof given[0] === 'string' ? given[0] : undefined
  const [scenario, ...rest] = given.slice(title === undefined ? 0 : 1)
  checkScenario(scenario)
  const name = title ?? scenario.name
  const script = rest.find((one): one is (sim: Sim) => unknown => typeof one === 'function')
  const [first, second] = rest.filter((one) => one !== script && one !== undefined)
  if (second !== undefined)
    throw new InputError(
      'simTest',
      `unexpected argument ${formatValue(second)}. Pass at most one options object and one script function`,
    )
  const { handOver, furtherFaults, ...options } = (parseOption(objectRule, first, 'simTest') ??
    {}) as StoryOptions
  if (script !== undefined)
    return { name, scenario: story(scenario, script, { handOver, furtherFaults }), options: options as O }
  for (const [option, value] of Object.entries({ handOver, furtherFaults }))
    if (value !== undefined)
      throw new InputError(
        `simTest.${option}`,
        `${formatValue(value)} applies only to a scripted test (story). Pass the script function as the last argument`,
      )
  return { name, scenario, options: options as O }
}
