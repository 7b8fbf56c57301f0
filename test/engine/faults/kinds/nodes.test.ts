import { describe, expect, it } from 'vitest'
import { at } from 'seedbed/faults'
import { Lab, type Behaviour } from '../../../lab.js'

describe('node faults', () => {
  const says =
    (lab: () => Lab): Behaviour =>
    (env) => ({ start: () => lab().say(env.id, 'up') })

  it('overlapping crashes keep a node down until the last one ends', async () => {
    const lab: Lab = new Lab({ n1: says(() => lab) })
    await lab
      .faults(at(10).crash('n1').until(50), at(20).crash('n1').until(90), at(30).crash('n1').until(40))
      .run(200)
    expect(lab.said).toEqual(['0 n1: up', '90 n1: up'])
  })

  it('"kill" keeps a node down even after an overlapping crash ends', async () => {
    const lab: Lab = new Lab({ n1: says(() => lab) })
    await lab.faults(at(10).crash('n1').until(50), at(20).kill('n1')).run(200)
    expect(lab.said).toEqual(['0 n1: up'])
    expect([...lab.injector.lost]).toEqual(['n1'])
  })

  it('"flap" crashes and restarts a node repeatedly, and leaves it running', async () => {
    const lab: Lab = new Lab({ n1: says(() => lab) })
    await lab.faults({ at: 10, until: 105, fault: 'flap', node: 'n1', up: 20, down: 10 }).run(300)
    expect(lab.said).toEqual([0, 20, 50, 80, 105].map((at) => `${at} n1: up`))
  })

  it('"clock-strobe" toggles a clock offset, and restores the clock at the end', async () => {
    const lab: Lab = new Lab({
      n1: (env) => ({
        start: () => env.setTimer('t', 10),
        timeout: () => (lab.say('n1', env.now()), env.setTimer('t', 10)),
      }),
    })
    await lab.faults({ at: 15, until: 55, fault: 'clock-strobe', node: 'n1', by: 100, every: 10 }).run(70)
    expect(lab.said).toEqual([
      '10 n1: 10',
      '20 n1: 120',
      '30 n1: 30',
      '40 n1: 140',
      '50 n1: 50',
      '60 n1: 60',
      '70 n1: 70',
    ])
  })

  it('a process stopped by disk-full restarts when that fault ends', async () => {
    const lab: Lab = new Lab({
      n1: (env) => ({
        start: () => (lab.say('n1', 'up'), env.setTimer('t', 20)),
        timeout: () => (env.disk.append('log', 1), env.setTimer('t', 20)),
      }),
    })
    await lab.faults(at(50).fault('disk-full', { node: 'n1' }).until(100)).run(150)
    expect(lab.said).toEqual(['0 n1: up', '100 n1: up'])
  })
})
