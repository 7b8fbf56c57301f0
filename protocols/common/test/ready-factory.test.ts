import { describe, expect, it } from 'vitest'
import { type Env, ensure, InputError, run, scenario, services, variant } from 'seedbed'
import { asCommit, transactionClient } from 'seedbed/protocols/atomic-commit'
import { asPaxos, registersClient } from 'seedbed/protocols/paxos'
import { asRaft, kv, raft, raftClient } from 'seedbed/protocols/raft'
import { Context, remote } from 'seedbed/protocols/service'
import { getStatedQuorum } from '../../../src/runs/scenario/factory-traits.js'
import { checkList, conformance } from '../kinds.js'
import { timeRange } from '../number-limits.js'
import * as rule from '../option-rules.js'
import { readOptions } from '../read-options.js'
import { allServers, readyFactory } from '../ready-factory.js'

class Pump {
  constructor(readonly options: object) {}
}
class OwnPump extends Pump {}
const options = {
  maxRate: rule.fraction,
  pause: timeRange,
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
    [
      { pause: 150 },
      'pump: pause must be an array [min, max] of finite milliseconds with min <= max, but got 150. Use a range',
    ],
    [{ maxRate: 'half' }, 'pump: maxRate must be a number from 0 to 1, but got "half".'],
    [{ retry: {} }, 'pump.retry: times is required'],
    [{ mode: 'pull', pause: [1, 2] }, 'pump: pull has no pause'],
    [5, 'pump: options must be an object, but got 5.'],
    [{ maxrate: 1 }, 'pump: "maxrate" is not an option; did you mean "maxRate"?'],
    [{ maxRate: 50 }, 'For 50 %, use 0.5.'],
    [{ maxRate: null }, 'but got null'],
    [{ mode: 'pulls' }, 'Did you mean "pull"?'],
    [{ retry: { times: 1, time: 2 } }, 'pump.retry: "time" is not an option'],
  ])('are rejected if they are missing, unknown or invalid: %j', (given, message) => {
    for (const expected of [message, InputError]) expect(() => pump(given)).toThrow(expected)
  })

  it('take the default for undefined', () => {
    expect(pump({ maxRate: undefined, other: undefined })().options).toEqual({ maxRate: 1 })
  })

  it('may include those of a subclass, but not one of ours in the wrong case', () => {
    expect(pump({ colour: 'red' }, OwnPump)().options.colour).toBe('red')
    expect(() => pump({ MaxRate: 1 }, OwnPump)).toThrow('"MaxRate"')
  })

  it('end a run without a verdict if a process reads them', async () => {
    const runWith = (given: object) => {
      const process = (_: Env) => readOptions<object>('valve', given, options)
      return run(pumps({ servers: { count: 2, process } }), { seed: 1, quiet: true })
    }
    await expect(runWith({ size: 1 })).rejects.toThrow('valve: "size" is not an option')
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

describe.each([0, Infinity, NaN])('a duration of %d', (ms) => {
  it.each<[string, () => unknown]>([
    ['timeout', () => raftClient({ timeout: ms })],
    ['retry', () => raftClient({ retry: [0, ms] })],
    ['timeout', () => registersClient({ timeout: ms })],
    ['retry', () => registersClient({ retry: ms })],
    ['timeout', () => transactionClient({ timeout: ms })],
    ['retry', () => transactionClient({ retry: ms })],
    ['electionTimeout', () => raft({ stateMachine: kv, electionTimeout: [150, ms] })],
  ])('is rejected as %s (%#)', (name, create) => {
    expect(create).toThrow(`${name} must be`)
  })
})

it('a remote call needs a finite timeout or a deadline', async () => {
  const runWithin = (ms: number) => {
    const process = (env: Env) => ({
      start: () => remote<any>(env, 'n1', { timeout: Infinity }).get(1, Context.background(env).within(ms)),
      serve: () => ({ ok: true, value: 1 }),
    })
    return run(pumps({ servers: { count: 1, process } }), { seed: 1 })
  }
  await expect(runWithin(Infinity)).rejects.toThrow('its context has no deadline')
  expect((await runWithin(100)).verdict).toBe('pass')
})

it.each<[string, () => unknown]>([
  ['followerReads needs reads', () => raft({ stateMachine: kv, followerReads: true })],
  ['did you mean "commitIndex"', () => asRaft(Pump, { comitIndex: () => 0 } as never)],
  ['did you mean "chosen"', () => asPaxos(Pump, { choosen: () => 0 } as never)],
  ['votes must be a function', () => asCommit(Pump, { votes: 'ballots' } as never)],
])('an option without an effect is rejected: %s', (message, create) => {
  expect(create).toThrow(message)
})
