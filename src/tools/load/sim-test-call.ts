import { type Scenario, type Sim, story, type StoryOptions } from 'seedbed'
import { InputError, shown } from '../../engine/input/index.js'

/** Reads the arguments of `simTest`. The runner and the command both need them. @throws InputError */
export function readSimTest<O>(given: readonly unknown[]): { name: string; scenario: Scenario; options: O } {
  const title = typeof given[0] === 'string' ? given[0] : undefined
  const [scenario, ...rest] = given.slice(title === undefined ? 0 : 1) as [Scenario, ...unknown[]]
  const name = title ?? scenario.name
  const script = rest.find((one): one is (sim: Sim) => unknown => typeof one === 'function')
  const { handOver, ...options } = (rest.find((one) => typeof one !== 'function') ?? {}) as StoryOptions
  if (script !== undefined)
    return { name, scenario: story(scenario, script, { handOver }), options: options as O }
  if (handOver !== undefined)
    throw new InputError(
      'simTest.handOver',
      `found ${shown(handOver)}, but no story; add a function as the last argument`,
    )
  return { name, scenario, options: (rest[0] === undefined ? {} : rest[0]) as O }
}
