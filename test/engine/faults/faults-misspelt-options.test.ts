import { describe, expect, it } from 'vitest'
import { linearizable, run, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { everyFaultBut, nemesis, onlyFaults } from 'seedbed/faults'

const idle = { name: 'idle', servers: { count: 1, process: class {} }, duration: 10, checks: [] }

/** What plain JavaScript lets through. */
const wrong: [given: () => unknown, message: string][] = [
  [() => nemesis({ only: ['crashes'] } as never), 'did you mean "crash"?'],
  [() => nemesis({ onyl: ['crash'] } as never), 'nemesis: "onyl" is not an option of nemesis'],
  [() => onlyFaults('partion' as never), 'did you mean "partition"?'],
  [() => everyFaultBut('disk' as never), 'did you mean "disks"?'],
  [() => scenario({ ...idle, fautls: nemesis() } as never), 'did you mean "faults"?'],
  [() => scenario({ ...idle, faultModel: { survives: ['crashs'] } } as never), 'did you mean "crash"?'],
  [() => scenario({ ...idle, checks: [undefined] } as never), 'scenario "idle": checks[0] is required'],
  [() => scenario({ ...idle, checks: [linearizable] } as never), 'call it: linearizable(…)'],
  [() => scenario({ ...idle, checks: [[]] } as never), 'scenario "idle": checks[0] is a nested array'],
  [() => linearizable(kv as never), 'Call it, and pass its result: kv()'],
  [() => linearizable(kv(), { step: 5 } as never), 'did you mean "steps"?'],
]

describe('a misspelt or misused option is rejected with a hint', () => {
  it.each(wrong)('in %s', (given, message) => {
    expect(given).toThrow(message)
  })

  it('in the options of run() and the hooks of a monitor', async () => {
    await expect(run(scenario(idle), { seeds: 1 } as never)).rejects.toThrow('did you mean "seed"?')
    const check = { name: 'deaf', monitor: () => ({ chagned: () => undefined }) }
    await expect(run(scenario({ ...idle, checks: [check] } as never), { seed: 1 })).rejects.toThrow(
      'did you mean "changed"?',
    )
  })
})
