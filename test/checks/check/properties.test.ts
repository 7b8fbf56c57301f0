import { describe, expect, it } from 'vitest'
import {
  always,
  at,
  eventually,
  everyFaultBut,
  leadsTo,
  monitor,
  never,
  run,
  scenario,
  type Check,
  type Env,
  type Fault,
  type Moment,
  type Predicate,
  type Process,
} from 'seedbed'
import type { Written } from 'seedbed/faults'

/** What a node says, and when: it keeps the last word as its state. */
type Script = Readonly<Record<string, readonly [ms: number, word: string][]>>

interface Speaker extends Process {
  word: string
}

const speaker =
  (script: Script) =>
  (env: Env): Speaker => {
    const lines = script[env.id] ?? []
    return {
      word: '',
      start() {
        env.disk.append('log', 'started')
        env.disk.flush()
        lines.forEach(([ms], line) => env.setTimer(String(line), ms))
      },
      timeout(line) {
        this.word = lines[Number(line)][1]
        env.note(this.word)
      },
    }
  }

/** Three servers that follow a script; faults end at 100 ms. */
const judge = (check: Check | Check[], script: Script, faults: (Fault | Written)[] = []) =>
  run(
    scenario({
      name: 'speaking',
      servers: { count: 3, quorum: 2, process: speaker(script) },
      duration: 100,
      faults,
      faultModel: everyFaultBut('byzantine'),
      checks: [check].flat(),
    }),
    { seed: 1 },
  )

const says =
  (word: string): Predicate<Speaker> =>
  ({ nodes }) =>
    nodes.some(({ process }) => process.word === word)

const noted =
  (word: string): Predicate =>
  ({ notes }) =>
    notes.some(({ kind }) => kind === word)

/** Asks another check's fair phase into a run. */
const fair = (length: number): Check => ({ name: 'fair', fairPhase: length, monitor: () => ({}) })

describe('the always() check', () => {
  const polite = always<Speaker>('polite', ({ nodes }) => nodes.every(({ process }) => process.word !== 'no'))

  it('fails at the first event after which its predicate is false', async () => {
    const { verdict, violations, virtualMs } = await judge(polite, { n2: [[30, 'yes'], [40, 'no']] }) // prettier-ignore
    expect([verdict, virtualMs]).toEqual(['fail', 40])
    expect(violations).toEqual([
      { check: 'polite', message: 'the condition is no longer true after an event of n2 that noted no', at: 40, node: 'n2' },
    ]) // prettier-ignore
  })

  it('passes if its predicate is true after every event', async () => {
    expect((await judge(polite, { n2: [[30, 'yes'], [40, 'maybe']] })).verdict).toBe('pass') // prettier-ignore
  })

  it('ignores intermediate states within a handler', async () => {
    const hasty = (env: Env) => ({
      word: '',
      start() {
        this.word = 'no'
        env.note('about to change my mind')
        this.word = 'yes'
      },
    })
    const found = scenario({
      name: 'hasty',
      servers: { count: 1, process: hasty },
      duration: 100,
      checks: [polite],
    })
    expect((await run(found, { seed: 1 })).verdict).toBe('pass')
  })

  it('sees only running nodes, and is re-evaluated when a node crashes', async () => {
    const seen: string[] = []
    const watched = always('watched', ({ nodes, now }) => {
      seen.push(`${now} ${nodes.map(({ id }) => id).join(' ')}`)
      return true
    })
    await judge(watched, {}, [at(20).crash('n2').until(60)])
    expect(seen).toEqual(['0 n1', '0 n1 n2', '0 n1 n2 n3', '20 n1 n3', '60 n1 n2 n3'])
    const two = always('two', ({ nodes, now }) => now === 0 || nodes.length > 2)
    expect((await judge(two, {}, [at(20).crash('n2')])).violations).toEqual([
      { check: 'two', message: 'the condition is no longer true after n2 went down', at: 20, node: 'n2' },
    ])
  })
})

describe('the never() check', () => {
  it('fails as soon as its predicate on node states or env.note() events is true', async () => {
    for (const predicate of [says('no'), noted('no')]) {
      const { violations } = await judge(never('no-no', predicate), { n3: [[30, 'no'], [31, 'yes']] }) // prettier-ignore
      expect(violations).toEqual([
        {
          check: 'no-no',
          message: 'the condition is true after an event of n3 that noted no',
          at: 30,
          node: 'n3',
        },
      ])
    }
  })

  it('passes if the two halves of its predicate are true only at different events', async () => {
    const both: Predicate = (moment) => noted('yes')(moment) && noted('no')(moment)
    expect((await judge(never('both', both), { n1: [[30, 'yes'], [31, 'no']] })).verdict).toBe('pass') // prettier-ignore
  })
})

describe('the eventually() check', () => {
  const done = (within?: number) => eventually('done', says('done'), within === undefined ? {} : { within })

  it('passes if its predicate was true once, but with a time limit only after the faults', async () => {
    const script: Script = { n1: [[50, 'done'], [51, 'not any more']] } // prettier-ignore
    expect((await judge(done(), script)).verdict).toBe('pass')
    expect((await judge(done(500), script)).violations[0].message).toContain('only later moments count')
    expect((await judge(done(500), { n1: [[50, 'done']] })).verdict).toBe('pass')
  })

  it('is undecided if its predicate stays false in a run without a recovery phase', async () => {
    const { verdict, undecided } = await judge(done(), { n1: [[101, 'done']] })
    expect([verdict, undecided]).toEqual([
      'undecided',
      [
        'done: the condition had not come true, and the run had no recovery phase. The option within adds one',
      ],
    ])
  })

  it('fails if its predicate is still false at the end of the recovery phase', async () => {
    const { verdict, violations } = await judge(done(500), { n1: [[50, 'nearly']] })
    expect(verdict).toBe('fail')
    expect(violations).toMatchObject([{ check: 'done', details: { since: 0, due: 600 } }])
    expect(violations[0].message).toMatch(
      /^the condition had not come true by 600 ms, though faults had ended at 100 ms and n\d, n\d(, n\d)? could talk to each other$/,
    )
  })

  it('passes exactly at its deadline, and fails 1 ms later', async () => {
    const everybody = ({ nodes }: Moment<Speaker>) => nodes.every(({ process }) => process.word === 'done')
    const all = eventually('all', everybody, { within: 500 })
    const speaking = (ms: number): Script => ({ n1: [[ms, 'done']], n2: [[ms, 'done']], n3: [[ms, 'done']] })
    expect((await judge([all, fair(500)], speaking(600))).verdict).toBe('pass')
    expect((await judge([all, fair(1000)], speaking(601))).verdict).toBe('fail')
  })

  it('uses the recovery phase of other checks as its deadline if `within` is omitted', async () => {
    expect((await judge([done(), fair(300)], {})).virtualMs).toBe(400)
    expect((await judge([done(), fair(300)], {})).verdict).toBe('fail')
  })

  it('is undecided when no quorum is left', async () => {
    const { verdict, undecided } = await judge(done(500), {}, [at(10).kill('n1'), at(10).kill('n2')])
    expect([verdict, undecided]).toEqual([
      'undecided',
      ['done: the condition had not come true, and no quorum of servers was left to bring it about'],
    ])
  })

  it('ignores servers that stay isolated during the recovery phase', async () => {
    // A server whose disk was damaged is never of the core.
    const cut = [at(20).fault('corrupt-record', { node: 'n3' })]
    expect((await judge(done(500), { n3: [[200, 'done']] }, cut)).verdict).toBe('fail')
    expect((await judge(done(500), { n2: [[200, 'done']] }, cut)).verdict).toBe('pass')
    expect((await judge(done(500), { n3: [[90, 'done']] }, cut)).verdict).toBe('fail')
    // What is true of the core alone is so from the moment the others are cut off.
    const nobody = eventually('nobody', ({ nodes, now }) => now >= 100 && nodes.length === 2, { within: 500 })
    expect(await judge(nobody, {}, cut)).toMatchObject({ verdict: 'pass', virtualMs: 100 })
  })
})

describe('the leadsTo() check', () => {
  const answers = (within?: number) =>
    leadsTo('answers', noted('ask'), noted('answer'), within === undefined ? {} : { within })

  it.each<[string, Script]>([
    ['the trigger never occurs', { n1: [[50, 'answer']] }],
    ['a response follows the trigger', { n1: [[50, 'ask']], n2: [[80, 'answer']] }],
    ['one response follows two triggers', { n1: [[50, 'ask'], [60, 'ask']], n2: [[80, 'answer']] }],
    ['each trigger gets a response', { n1: [[50, 'ask'], [60, 'answer'], [70, 'ask'], [80, 'answer']] }],
  ])("passes when %s, with a recovery phase or without", async (_what, script) => {
    expect((await judge(answers(500), script)).verdict).toBe('pass')
    expect((await judge(answers(), script)).verdict).toBe('pass')
  }) // prettier-ignore

  it.each<[string, number, Script]>([
    ['no response follows the trigger', 50, { n1: [[50, 'ask']] }],
    ['the response precedes the trigger', 51, { n1: [[51, 'ask']], n2: [[50, 'answer']] }],
    ['the second trigger gets no response', 80, { n1: [[50, 'ask'], [80, 'ask']], n2: [[60, 'answer']] }],
  ])("fails when %s, and is undecided without a recovery phase", async (_what, since, script) => {
    const { violations } = await judge(answers(500), script)
    expect(violations).toMatchObject([{ check: 'answers', details: { since, due: 600 } }])
    expect(violations[0].message).toContain(
      `the condition held at ${since} ms, but the expected result had not followed by 600 ms, though faults had ended at 100 ms`,
    )
    expect((await judge(answers(), script)).undecided).toEqual([
      `answers: the condition held at ${since} ms, but the expected result had not followed, and the run had no recovery phase. The option within adds one`,
    ])
  }) // prettier-ignore

  it('counts as exercised only once its trigger condition has held', async () => {
    const reachedWith = async (when: boolean) => {
      const check = leadsTo(
        'answered',
        () => when,
        () => true,
      )
      const idle = scenario({
        name: 'idle',
        servers: { count: 1, process: class {} },
        duration: 10,
        checks: [check],
      })
      return (await run(idle, { seed: 1 })).reached
    }
    expect(await reachedWith(false)).toEqual([])
    expect(await reachedWith(true)).toEqual(['the condition of answered'])
  })

  it('applies no deadline while faults are still being injected', async () => {
    const { verdict } = await judge(answers(10), { n1: [[5, 'ask'], [99, 'answer']] }) // prettier-ignore
    expect(verdict).toBe('pass')
  })

  describe('with a trigger during the recovery phase', () => {
    // The first is waited for until 300, so that the phase still goes on when the second is asked.
    const cut = [at(20).fault('corrupt-record', { node: 'n3' })]
    const asking = (answered: number): Script => ({
      n1: [[50, 'ask'], [300, 'answer'], [301, 'ask'], [answered, 'answer']],
    }) // prettier-ignore

    it('measures the deadline from the trigger', async () => {
      expect((await judge(answers(210), asking(511))).violations).toEqual([])
      expect((await judge(answers(210), asking(512))).violations).toMatchObject([{ at: 512, node: 'n1' }])
    })

    it('passes if the last trigger is pending but not overdue, and earlier ones got responses', async () => {
      const late: Script = {
        n1: [[50, 'ask'], [198, 'answer'], [199, 'ask'], [298, 'answer'], [299, 'ask']],
      } // prettier-ignore
      expect((await judge(answers(100), late, cut)).verdict).toBe('pass')
    })

    it('is undecided if only one trigger got a response, and the run ends before the next deadline', async () => {
      const late: Script = { n1: [[50, 'ask'], [199, 'answer'], [299, 'ask']] } // prettier-ignore
      const busy = { name: 'busy', monitor: () => ({ waits: () => true }) }
      expect((await judge([answers(100), busy], late, cut)).undecided).toEqual([
        'answers: the condition held at 299 ms, but the expected result had not followed by 300 ms, when the recovery phase ended, but its deadline was 399 ms',
      ])
    })

    it('ignores triggers and responses on isolated servers', async () => {
      const goesOn = eventually('end', noted('end'), { within: 500 })
      const asks: Script = { n1: [[50, 'ask'], [250, 'answer'], [400, 'end']], n3: [[300, 'ask']] } // prettier-ignore
      expect((await judge([answers(500), goesOn], asks, cut)).verdict).toBe('pass')
      const answering: Script = { n1: [[50, 'ask'], [400, 'end']], n3: [[300, 'answer']] } // prettier-ignore
      expect((await judge([answers(500), goesOn], answering, cut)).verdict).toBe('fail')
    })
  })
})

describe('the state machine check monitor()', () => {
  const lock = (within?: number) =>
    monitor(
      'lock',
      {
        start: 'free',
        states: {
          free: { on: { lock: 'held', unlock: { wrong: 'a free lock was unlocked' } } },
          held: {
            hot: true,
            on: { lock: ({ node }) => ({ wrong: `${node.id} locked a held lock` }), unlock: 'free' },
          },
        },
      },
      within === undefined ? {} : { within },
    )

  it('passes if the run does not end in a hot state (one that must eventually be left)', async () => {
    const script: Script = { n1: [[10, 'lock'], [20, 'toString'], [30, 'unlock']], n2: [[40, 'lock'], [50, 'unlock']] } // prettier-ignore
    expect((await judge(lock(), script)).verdict).toBe('pass')
    expect((await judge(lock(500), script)).verdict).toBe('pass')
  })

  it('fails immediately on a transition that is declared a violation', async () => {
    expect((await judge(lock(), { n1: [[10, 'unlock']] })).violations).toEqual([
      { check: 'lock', message: 'a free lock was unlocked', at: 10, node: 'n1' },
    ])
    expect((await judge(lock(), { n1: [[10, 'lock']], n2: [[20, 'lock']] })).violations).toEqual([
      { check: 'lock', message: 'n2 locked a held lock', at: 20, node: 'n2' },
    ])
  })

  it('fails if a liveness (hot) state outlasts the recovery phase, and is undecided without that phase', async () => {
    const script: Script = { n1: [[10, 'lock'], [20, 'unlock'], [30, 'lock']] } // prettier-ignore
    const { violations } = await judge(lock(500), script)
    expect(violations).toMatchObject([{ check: 'lock', details: { since: 30, due: 600 } }])
    expect(violations[0].message).toContain(
      'the monitor had been hot since 30 ms, and still was in the state "held" by 600 ms, though faults had ended at 100 ms',
    )
    expect((await judge(lock(), script)).undecided).toEqual([
      'lock: the monitor had been hot since 30 ms, and still was in the state "held", and the run had no recovery phase. The option within adds one',
    ])
  })

  it('passes if a liveness (hot) state is left by the deadline, and fails 1 ms later', async () => {
    expect((await judge(lock(500), { n1: [[10, 'lock'], [600, 'unlock']] })).verdict).toBe('pass') // prettier-ignore
    const { violations } = await judge([lock(500), fair(1000), eventually('never', () => false)], {
      n1: [[10, 'lock'], [601, 'unlock']],
    }) // prettier-ignore
    expect(violations).toMatchObject([{ check: 'lock', at: 601 }])
  })

  it('does not reset its deadline on a transition between two liveness (hot) states', async () => {
    const steps = monitor(
      'steps',
      {
        start: 'cold',
        states: { cold: { on: { a: 'warm' } }, warm: { hot: true, on: { b: 'hot' } }, hot: { hot: true } },
      },
      { within: 500 },
    )
    const { violations } = await judge(steps, { n1: [[10, 'a'], [550, 'b']] }) // prettier-ignore
    expect(violations).toMatchObject([{ details: { since: 10, due: 600 } }])
    expect(violations[0].message).toContain('still was in the state "hot"')
  })

  it('supports an initial liveness (hot) state, and transitions that depend on node state', async () => {
    const ready = monitor(
      'ready',
      {
        start: 'starting',
        states: {
          starting: {
            hot: true,
            after: ({ nodes }: Moment<Speaker>) =>
              nodes.every(({ process }) => process.word === 'ready') ? 'ready' : undefined,
          },
          ready: { after: (moment) => (says('no')(moment) ? { wrong: 'it went back' } : undefined) },
        },
      },
      { within: 500 },
    )
    const starts: Script = { n1: [[10, 'ready']], n2: [[20, 'ready']], n3: [[30, 'ready']] }
    expect((await judge(ready, starts)).verdict).toBe('pass')
    expect((await judge(ready, { ...starts, n1: [] })).verdict).toBe('fail')
    expect((await judge(ready, { ...starts, n2: [[20, 'ready'], [40, 'no']] })).violations).toEqual([
      { check: 'ready', message: 'it went back', at: 40, node: 'n2' },
    ]) // prettier-ignore
  })

  it('keeps the variables of its factory function within a run, and resets them between runs', async () => {
    const twice = monitor('twice', () => {
      const open = new Set<string>()
      return {
        start: 'still',
        states: {
          still: { on: { ask: ({ node }) => (open.add(node.id), 'asked' as const) } },
          asked: {
            hot: true,
            on: {
              ask: ({ node }) => void open.add(node.id),
              answer: ({ node }) => (open.delete(node.id) && open.size === 0 ? 'still' : undefined),
            },
          },
        },
      }
    })
    const both: Script = { n1: [[10, 'ask'], [20, 'answer']], n2: [[15, 'ask'], [25, 'answer']] } // prettier-ignore
    const one: Script = { n1: [[10, 'ask'], [20, 'answer']], n2: [[15, 'ask']] } // prettier-ignore
    for (let again = 0; again < 2; again++) {
      expect((await judge([twice, fair(300)], both)).verdict).toBe('pass')
      expect((await judge([twice, fair(300)], one)).verdict).toBe('fail')
    }
  })

  it('ignores isolated servers only if it has liveness (hot) states', async () => {
    const cut = [at(20).fault('corrupt-record', { node: 'n3' })]
    const waiting = eventually('waiting', noted('end'), { within: 500 })
    const script: Script = { n1: [[400, 'end']], n3: [[200, 'lock']] }
    expect((await judge([lock(500), waiting], script, cut)).verdict).toBe('pass')
    const silence = monitor('silence', {
      start: 'silent',
      states: { silent: { on: { lock: { wrong: 'a sound' } } } },
    })
    expect((await judge([silence, waiting], script, cut)).violations).toMatchObject([
      { check: 'silence', at: 200 },
    ])
  })

  it('reports a transition to an undefined state as an error of the check', async () => {
    const lost = monitor('lost', { start: 'here', states: { here: { on: { go: () => 'there' as 'here' } } } })
    expect((await judge(lost, { n1: [[10, 'go']] })).violations).toMatchObject([
      {
        check: 'lost',
        message: expect.stringContaining(
          'the check lost threw: RangeError: the machine has no state "there"; it has here',
        ),
        at: 10,
        node: 'n1',
      },
    ])
  })
})

describe('always, never, eventually and leadsTo', () => {
  it('do not change the digest of a run', async () => {
    const script: Script = { n1: [[10, 'ask'], [90, 'answer']] } // prettier-ignore
    const { digest } = await judge([], script)
    const checks = [
      always('a', () => true),
      never('n', () => false),
      eventually('e', noted('ask')),
      leadsTo('l', noted('ask'), noted('answer')),
    ]
    expect((await judge(checks, script)).digest).toBe(digest)
  })
})
