import { beforeEach, describe, expect, it, vi } from 'vitest'
import { type Env, ensure, InputError, run, scenario, services, variant } from 'seedbed'
import { getStatedQuorum } from '../../../src/runs/scenario/factory-traits.js'
import { checkList, conformance } from '../kinds.js'
import * as rule from '../option-rules.js'
import { readOptions } from '../read-options.js'
import { allServers, readyFactory } from '../ready-factory.js'

let warnings: string[]
beforeEach(() => {
  warnings = []
  const spy = vi.spyOn(console, 'warn').mockImplementation((text) => void warnings.push(text))
  return () => spy.mockRestore()
})

class Pump {
  constructor(readonly options: object) {}
}
class OwnPump extends Pump {}
const options = {
  maxRate: rule.fraction,
  pause: rule.timeRange,
  mode: rule.oneOf('push', 'pull'),
  retry: rule.objectOf<{ times: number }>({ times: rule.required(rule.integer(1)) }),
}
const pump = readyFactory(
  'pump',
  (given: any = {}, Class: typeof Pump = Pump) => {
    if (given.mode === 'pull' && given.pause) throw new RangeError('pull has no pause')
    return () => new Class({ maxRate: 1, ...given }) as any
  },
  { options, quorum: allServers },
)
const pumps = (parts: object) =>
  scenario({ name: 'pumps', servers: { count: 3, process: pump() }, duration: 1, checks: [], ...parts })

describe('the options of a ready factory', () => {
  it.each([
    [{ pause: 150 }, 'pump: pause must be an array [min, max] of milliseconds, but got 150. Use a range'],
    [{ maxRate: 'half' }, 'pump: maxRate must be a number from 0 to 1, but got "half".'],
    [{ retry: {} }, 'pump.retry: times is required'],
    [{ mode: 'pull', pause: [1, 2] }, 'pump: pull has no pause'],
    [5, 'pump: options must be an object, but got 5.'],
  ])('are rejected if they cannot work: %j', (given, message) => {
    for (const expected of [message, InputError, RangeError]) expect(() => pump(given)).toThrow(expected)
  })

  it.each([
    [{ maxrate: 1 }, /did you mean "maxRate"\?.*\[unknown-option\]$/],
    [{ maxRate: 50 }, /For 50 %, use 0.5. \[invalid-option\]$/],
    [{ mode: 'pulls' }, /Did you mean "pull"\? \[invalid-option\]$/],
    [{ retry: { times: 1, time: 2 } }, /pump.retry: "time" is not an option/],
  ])('are kept, with one warning, if the protocol runs with them: %j', (given, message) => {
    pump(given)
    expect(pump(given)().options).toMatchObject(given)
    expect(warnings).toEqual([expect.stringMatching(message)])
  })

  it('take the default for undefined', () => {
    expect(pump({ maxRate: undefined, other: undefined })().options).toEqual({ maxRate: 1 })
    expect(warnings).toEqual([])
  })

  it('may include those of a subclass, but not one of ours in the wrong case', () => {
    expect(pump({ colour: 'red', MaxRate: 1 }, OwnPump)().options.colour).toBe('red')
    expect(warnings).toEqual([expect.stringContaining('"MaxRate"')])
  })

  it('get their warning or error in a quiet run too', async () => {
    const runWith = (given: object) => {
      const process = (_: Env) => readOptions<object>('valve', given, options)
      return run(pumps({ servers: { count: 2, process } }), { seed: 1, quiet: true })
    }
    expect((await runWith({ size: 1 })).verdict).toBe('pass')
    expect(warnings).toEqual([expect.stringContaining('"size"')])
    await expect(runWith({ pause: 1 })).rejects.toThrow(InputError)
  })
})

it.each([
  ['the factory', pumps({}), 3],
  ['the scenario, if it states one', pumps({ servers: { count: 3, quorum: 2, process: pump() } }), 2],
  ['the factory, for a subclass', variant(pumps({}), { server: pump.with(OwnPump) }), 3],
  ['the replaced factory, for an own server', variant(pumps({}), { server: class {} }), 3],
])('the quorum is that of %s', (_, of, quorum) => {
  expect(getStatedQuorum(of.options({}).servers)).toBe(quorum)
})

it.each([
  ['the ready class', { count: 1, process: pump() }, undefined],
  ['ready services', services({ a: pump(), b: pump() }), undefined],
  ['a subclass', { count: 1, process: pump({}, OwnPump) }, ['our-way']],
  ['an own service', services({ a: pump(), b: class {} }), ['our-way']],
])('a run reports skipped rules only for code of the user: %s', async (_, servers, skipped) => {
  const checks = checkList([conformance(ensure('our-way', () => false))])
  expect((await run(pumps({ servers, checks }), { seed: 1 })).skippedRules).toEqual(skipped)
})
