import { describe, expect, it } from 'vitest'
import type { ClientEnv } from 'seedbed'
import { Lab } from '../../lab.js'

/** One node that does something at its start and says which timers run out. */
async function said(
  begin: (env: ClientEnv) => void,
  then: (env: ClientEnv, name: string) => void = () => undefined,
) {
  const lab: Lab = new Lab({
    n1: (env) => ({
      start: () => begin(env),
      timeout(name) {
        lab.say('n1', name)
        then(env, name)
      },
    }),
  })
  await lab.run(1000)
  expect(lab.uncaught).toEqual([])
  return lab.said
}

describe('a timer', () => {
  it('fires once after its delay', async () => {
    expect(await said((env) => env.setTimer('a', 30))).toEqual(['30 n1: a'])
  })

  it('that is reset fires only at the new time, whether earlier or later', async () => {
    const tick = (env: ClientEnv, name: string) => {
      if (name === 'tick') env.setTimer('a', 100)
    }
    const later = (env: ClientEnv) => (env.setTimer('a', 30), env.setTimer('tick', 20))
    expect(await said(later, tick)).toEqual(['20 n1: tick', '120 n1: a'])
    const sooner = (env: ClientEnv) => (env.setTimer('a', 500), env.setTimer('tick', 20))
    expect(await said(sooner, tick)).toEqual(['20 n1: tick', '120 n1: a'])
  })

  it('that is reset several times fires once, at the last time set', async () => {
    const times = [100, 50, 200, 10, 70]
    expect(await said((env) => times.forEach((ms) => env.setTimer('a', ms)))).toEqual(['70 n1: a'])
  })

  it('that is cancelled does not fire, and can be set again', async () => {
    expect(await said((env) => (env.setTimer('a', 30), env.cancelTimer('a')))).toEqual([])
    const again = (env: ClientEnv) => (env.setTimer('a', 30), env.cancelTimer('a'), env.setTimer('a', 40))
    expect(await said(again)).toEqual(['40 n1: a'])
  })

  it('can be set again from its own handler', async () => {
    let left = 3
    const again = (env: ClientEnv) => {
      if (--left > 0) env.setTimer('a', 10)
    }
    expect(await said((env) => env.setTimer('a', 10), again)).toEqual(['10 n1: a', '20 n1: a', '30 n1: a'])
  })

  it('that was shortened, fired and set to its original deadline fires only once at that deadline', async () => {
    let first = true
    const again = (env: ClientEnv) => {
      if (first) env.setTimer('a', 50)
      first = false
    }
    expect(await said((env) => (env.setTimer('a', 100), env.setTimer('a', 50)), again)).toEqual([
      '50 n1: a',
      '100 n1: a',
    ])
  })

  it('of 0 ms fires at the same virtual time', async () => {
    let rounds = 0
    const chain = (env: ClientEnv) => {
      if (++rounds < 3) env.setTimer('a', 0)
    }
    expect(await said((env) => env.setTimer('a', 0), chain)).toEqual(['0 n1: a', '0 n1: a', '0 n1: a'])
  })

  it('fires in the order in which it was last set, among timers with the same deadline', async () => {
    const begin = (env: ClientEnv) => {
      env.setTimer('put off', 10)
      env.setTimer('b', 50)
      env.setTimer('put off', 50)
      env.setTimer('c', 50)
    }
    expect(await said(begin)).toEqual(['50 n1: b', '50 n1: put off', '50 n1: c'])
  })

  it.each([-1, NaN, Infinity])('of %d ms is rejected with an error that names it', async (ms) => {
    const lab = await new Lab({ n1: (env) => ({ start: () => env.setTimer('election', ms) }) }).run(1)
    expect(String(lab.uncaught)).toBe(
      `RangeError: timer "election" of n1: ${ms} is not a number of ms from 0 on`,
    )
  })

  it('has the event that last set it as its cause in the trace', async () => {
    const lab: Lab = new Lab({
      n1: (env) => ({
        start: () => env.setTimer('a', 10),
        receive: () => env.setTimer('a', 100),
      }),
      n2: (env) => ({ start: () => env.send('n1', { type: 'wait' }) }),
    })
    await lab.run(1000)
    const [timeout] = lab.events('timeout')
    expect(timeout).toMatchObject({ at: 101, payload: 'a' })
    expect(lab.recorder.trace!.causesOf(timeout.id).map(({ kind }) => kind)).toEqual([
      'timeout',
      'deliver',
      'send',
      'start',
    ])
  })

  it('follows the clock rate, and ignores clock jumps and freezes', async () => {
    const lab: Lab = new Lab({
      n1: (env) => ({
        receive: () => env.setTimer('a', 100),
        timeout: (name) => lab.say('n1', name),
      }),
      n2: (env) => ({ start: () => env.send('n1', { type: 'go' }) }),
    })
    lab.faults(
      { at: 0, fault: 'clock-drift', node: 'n1', rate: 2, until: 500 },
      { at: 10, fault: 'clock-jump', node: 'n1', by: 9000 },
      { at: 20, fault: 'clock-freeze', node: 'n1' },
    )
    await lab.run(1000)
    expect(lab.said).toEqual(['51 n1: a'])
  })
})

describe('a timer of 500 ms in a handler whose slow flush is cut short at 200 ms', () => {
  async function expiries(handle: (env: ClientEnv) => void, isEndKnown: boolean): Promise<string[]> {
    const lab: Lab = new Lab({
      n1: (env) => ({
        start: () => env.setTimer('begin', 150),
        timeout: (name) => (name === 'begin' ? handle(env) : lab.say('n1', name)),
      }),
    })
    const slow = { at: 100, fault: 'disk-slow', node: 'n1', by: 5000 } as const
    if (isEndKnown) lab.faults({ ...slow, until: 200 })
    else lab.faults(slow).at(200, () => lab.injector.heal(['n1']))
    return (await lab.run(10_000)).said
  }
  const around = (env: ClientEnv) => {
    env.setTimer('before', 500)
    env.disk.flush()
    env.setTimer('between', 500)
    env.disk.flush()
    env.setTimer('after', 500)
  }
  const afterReading = (env: ClientEnv) => {
    env.disk.flush()
    env.setTimer(`set at ${env.uptime()}`, 500)
    env.disk.flush()
  }

  it.each([true, false])('loses only the part of the flush that came before it', async (isEndKnown) => {
    expect(await expiries(around, isEndKnown)).toEqual(['650 n1: before', '700 n1: between', '700 n1: after'])
  })

  it('begins at the time that the handler has read', async () => {
    expect(await expiries(afterReading, true)).toEqual(['700 n1: set at 200'])
    expect(await expiries(afterReading, false)).toEqual(['5650 n1: set at 5150'])
  })
})
