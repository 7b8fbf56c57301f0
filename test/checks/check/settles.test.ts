import { describe, expect, it } from 'vitest'
import { at, type Check, type Env, run, scenario, settles } from 'seedbed'

describe('the settles() check', () => {
  /** n1 leads during the times for which the function is true. */
  const leading = (check: Check, leads: (now: number) => boolean, more = {}) =>
    scenario({
      name: 'leading',
      servers: {
        count: 3,
        quorum: 3,
        process: (env: Env) => ({
          leads: false,
          start() {
            this.leads = env.id === 'n1' && leads(env.now())
            env.setTimer('look', 50)
          },
          timeout() {
            this.start()
          },
        }),
      },
      duration: 1000,
      checks: [check],
      ...more,
    })
  const hasLeader = (servers: Record<string, any>) => Object.values(servers).some(({ leads }) => leads)
  const led = settles('a-leader', hasLeader, { within: 500 })

  it.each<[string, (now: number) => boolean, string | undefined]>([
    ['always', () => true, undefined],
    ['just in time', (now) => now >= 1450, undefined],
    ['except for a gap before the deadline', (now) => now < 1100 || now > 1300, undefined],
    [
      'only before the faults end',
      (now) => now < 900,
      'the condition had not come true, 500 ms after the faults had ended at 1000 ms',
    ],
    [
      'too late',
      (now) => now >= 1600,
      'the condition had not come true, 500 ms after the faults had ended at 1000 ms',
    ],
    [
      'for a while',
      (now) => now > 1200 && now < 1600,
      'the condition had not stayed true, 600 ms after the faults had ended at 1000 ms',
    ],
  ])(
    'requires its condition to hold from the deadline on (the condition is true %s)',
    async (_, leads, message) => {
      expect((await run(leading(led, leads), { seed: 1 })).violations[0]?.message).toBe(message)
    },
  )

  it('ignores a server that stays isolated during the recovery phase', async () => {
    const process = ({ disk }: Env) => ({ start: () => (disk.append('log', 1), disk.flush()) })
    const verdictWith = async (check: Check) => {
      const damaged = scenario({
        name: 'three',
        servers: { count: 3, quorum: 2, process },
        // A server with a damaged disk keeps running, but is never part of the healed quorum.
        faults: [at(20).fault('corrupt-record', { node: 'n3' })],
        faultModel: { survives: ['corrupt-record'] },
        duration: 100,
        checks: [check],
      })
      return (await run(damaged, { seed: 1 })).verdict
    }
    const sees = (ids: string) => settles('sees', (all) => Object.keys(all).join() === ids, { within: 100 })
    expect([await verdictWith(sees('n1,n2')), await verdictWith(sees('n1,n2,n3'))]).toEqual(['pass', 'fail'])
  })

  it('requires the option `within`', () => {
    expect(() => settles('a-leader', hasLeader, {} as never)).toThrow('a-leader.within is required')
  })
})
