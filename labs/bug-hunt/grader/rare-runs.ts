import { at, constant, scenario, seconds, type ScenarioOptions } from 'seedbed'
import { bursts } from '../../common/clients'
import { CROWD, OUTAGE } from '../../common/large'
import { innocent } from './suspects'

export type Watching = Pick<ScenarioOptions, 'clients' | 'checks' | 'sometimes'>

/** Returns a client that sends bursts of commands. Each pair has the time and the number of commands. */
export const burstsAt = (...times: [number, number][]) => ({
  ...bursts,
  workload: { ...bursts.workload, draw: () => times.map(([time, input]) => ({ at: time, input })) },
})

const exact = { network: { latency: constant(1) }, schedules: false, defaultChecks: false } as const

/** n1 is alone for more than 1000 terms. Then n5 misses 300 commands, and gets them in one message. */
export const withLargeNumbers = (watching: Watching) =>
  scenario({
    name: 'large',
    servers: { count: 5, process: innocent },
    clients: burstsAt(...[1000, 1100, 1200].map((time): [number, number] => [OUTAGE + time, CROWD])),
    faults: [
      ...['n2', 'n3', 'n4'].map((node) => at(1).crash(node).until(OUTAGE)),
      at(1)
        .crash('n5')
        .until(OUTAGE + 1500),
    ],
    duration: OUTAGE + seconds(2),
    ...exact,
    ...watching,
  })

/** The times at which each server starts an election, ms. */
const ELECTIONS: Record<string, number[]> = { n1: [100, 800], n2: [300, 1400], n4: [1500] }

/** A correct Raft with fixed election times, which sends one entry in a message. */
class Scheduled extends innocent {
  override resetElectionTimer() {
    const now = this.env.uptime()
    const next = ELECTIONS[this.env.id]?.find((time) => time > now + 1)
    this.env.setTimer('election', next === undefined ? seconds(1.6) : next - now)
  }

  override sendEntries(peer: string) {
    const { log } = this
    this.log = log.slice(0, this.nextIndex[peer] + 1)
    super.sendEntries(peer)
    this.log = log
  }
}

/**
 * Figure 8: n3 confirms two entries of term 2, and n1 replaces them by entries of term 1. Then n4 gets only the first entry of term 2, and n3
 * votes for it.
 */
export const withOlderEntries = (watching: Watching) =>
  scenario({
    name: 'figure-8',
    servers: { count: 5, process: Scheduled },
    clients: burstsAt([250, 1], [450, 2]),
    faults: [
      at(200).partition(['n1'], ['n2', 'n3', 'n4', 'n5']).until(400),
      at(400).partition(['n1'], ['n2', 'n3'], ['n4', 'n5']).until(700),
      at(700).partition(['n1', 'n4', 'n5'], ['n2'], ['n3']).until(1000),
      at(1000).partition(['n1', 'n3'], ['n2'], ['n4', 'n5']).until(1300),
      at(1300).partition(['n2', 'n4', 'n5'], ['n1'], ['n3']).until(1430),
      at(1430).partition(['n3', 'n4', 'n5'], ['n1'], ['n2']).until(1600),
    ],
    duration: seconds(2),
    ...exact,
    ...watching,
  })
