import { everyFaultBut, nemesis, scenario, uniform, type Check, type ScenarioOptions } from 'seedbed'
import type { Fault, Nemesis } from 'seedbed/faults'

/** The guide promises that a write succeeds, that a flush keeps all writes or none, and that timers are right. */
const NEVER = [
  'byzantine',
  'lying-flush',
  'lost-record',
  'corrupt-record',
  'partial-write',
  'torn-write',
  'disk-full',
  'clocks',
] as const

/** The faults of labs in which a majority of the servers is enough. */
export const mostComeBack = everyFaultBut(...NEVER)

/** The faults of labs in which each server is needed, and must come back with its disk. */
export const allComeBack = everyFaultBut(...NEVER, 'kill')

/** Faults that the secret determines. Only storms repeat messages, at rates that cannot multiply them, and no request of a client arrives twice. */
export const randomFaults = nemesis({
  only: ['latency', 'loss', 'reorder', 'bandwidth', 'clog', 'corrupt', 'partitions', 'nodes', 'disks'],
})

/** Crashes each server again and again, between two effects of a method. Most crashes are short, so that late messages meet the restarted server. */
const crashes =
  (spared: readonly string[]): Nemesis =>
  ({ random, servers, duration }) => {
    const faults: Fault[] = []
    const longestGap = random.pick([100, 400, 1000, 2500])
    for (const node of servers.filter((one) => !spared.includes(one)))
      for (let at = random.int(0, longestGap); at < duration - 1;) {
        const until = Math.min(duration, at + random.int(100, 500))
        const restartAfter = random.pick([0, 0, 5, 30, 300])
        faults.push({ fault: 'crash', node, at, until, afterEffects: random.int(1, 7), restartAfter })
        at = until + random.int(1, longestGap)
      }
    return faults
  }

/** Loses, repeats and delays messages between servers, by up to several timeouts, and cuts minorities off. */
const weather: Nemesis = ({ random, servers, duration }) => {
  const links = { at: 0, until: duration, from: servers, to: servers }
  // With more copies than losses, the messages of a correct server that answers each one would multiply.
  const rate = random.pick([0.05, 0.15, 0.3])
  const faults: Fault[] = [
    { ...links, fault: 'loss', rate },
    { ...links, fault: 'duplicate', rate },
    { ...links, fault: 'reorder', rate: random.pick([0.1, 0.3, 0.6]), by: random.pick([40, 250, 600, 1200]) },
  ]
  for (let at = random.int(0, 1000); at < duration - 1;) {
    const until = Math.min(duration, at + random.int(100, 900))
    const order = random.shuffle(servers)
    const minority = random.int(1, Math.floor(servers.length / 2))
    const groups = [order.slice(0, minority), order.slice(minority)]
    faults.push({ fault: 'partition', at, until, shape: 'custom', groups })
    at = until + random.int(1, 600)
  }
  return faults
}

/**
 * Creates a scenario with far more faults than a nemesis draws. Use it with `publicSeeds`, and with checks of single messages: a wrong message is
 * frequent, but one that leads to a wrong answer may be rare.
 *
 * @param spared - the servers that never crash
 */
export const storm = (
  options: Pick<ScenarioOptions, 'servers' | 'clients' | 'duration' | 'sometimes'> & {
    checks: readonly Check[]
  },
  spared: readonly string[] = [],
) =>
  scenario({
    name: 'storm',
    network: { latency: uniform(1, 10) },
    faults: [weather, crashes(spared)],
    faultModel: allComeBack,
    schedules: false,
    defaultChecks: false,
    ...options,
  })
