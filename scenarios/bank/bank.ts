import { at, type Fault, nemesis, type Nemesis, recovers, seconds, uniform } from 'seedbed'
import { participantsDecide } from '../../protocols/atomic-commit/invariants/progress.js'
import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import { twoPhaseSometimes } from '../../protocols/two-phase-commit/sometimes.js'
import { banks, Ledgers, openingOf } from './ledgers.js'
import { abortedOnlyForCause, postedAsAsked, refusedOnlyForCause } from './causes.js'
import {
  bankSometimes,
  moneyConserved,
  postedExactlyOnce,
  settledOnce,
  strictlySerializable,
} from './checks.js'
import { banking, teller } from './teller.js'
import { ownScenario } from '../../protocols/common/own-scenario.js'
import { serversReturn } from '../../protocols/common/fault-models.js'

/**
 * Transfers between three banks. They are cleared at a central bank and settled from time to time, all with two-phase commit.
 * @public
 */
export const bank = ownScenario({
  name: 'bank',
  summary:
    'transfers, clearing and settlement between three banks: no money is lost, every transfer is posted once, and the history is strictly serializable',
  parameters: { clients: 4, rate: 3, seconds: 8 },
  shrinks: { clients: 1 },
  build: ({ clients, rate, seconds: length }) => ({
    // n1 coordinates, and the central bank is last.
    servers: {
      count: banks.length + 2,
      process: twoPhaseCommit({ resource: (node) => new Ledgers(openingOf(node)) }),
    },
    clients: { count: clients, process: teller(), workload: banking({ rate }) },
    network: { latency: uniform(1, 8) },
    faults: crashesAndMore(),
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      moneyConserved,
      postedExactlyOnce,
      settledOnce,
      strictlySerializable,
      refusedOnlyForCause,
      postedAsAsked,
      abortedOnlyForCause,
      participantsDecide,
      recovers({ within: seconds(10) }),
    ],
    sometimes: [...bankSometimes, ...twoPhaseSometimes],
  }),
})

/** Draws a few crashes in every run, in addition to the usual faults. Each crash happens between two effects of a server. */
function crashesAndMore(): Nemesis {
  const more = nemesis()
  const draw: Nemesis = (site) => {
    const { random, duration, servers } = site
    const crashes = Array.from({ length: random.int(2, 6) }, (): Fault => {
      const begin = Math.round(duration * random.between(0.02, 0.9))
      const afterEffects = random.int(1, 12)
      return at(begin).crash(random.pick(servers), { afterEffects }).lasting(random.int(20, 400))
    })
    return [...more(site), ...crashes].sort((a, b) => a.at - b.at)
  }
  return Object.assign(draw, { mixes: true })
}
