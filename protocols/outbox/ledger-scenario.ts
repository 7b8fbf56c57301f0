import {
  at,
  type Nemesis,
  callers,
  nemesis,
  recovers,
  seconds,
  services,
  lognormal,
  type ClientFactory,
} from 'seedbed'
import { bookie } from './bookie.js'
import { bookiesRemember, fencesHold } from './bookie-invariants.js'
import { LedgerClient, type LogValue } from './ledger-client.js'
import {
  closedLedgersAreComplete,
  confirmedInLedger,
  ledgersHaveOneEnd,
  ledgerSometimes,
  recoveriesFindTheEnd,
} from './ledger-invariants.js'
import { LedgerMetadata } from './ledger-metadata.js'
import { ledgerWriter } from './ledger-writer.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { serversReturn } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('outbox')

const bookies = ['bookie-1', 'bookie-2', 'bookie-3']
const ackQuorum = 2

const { survives } = serversReturn

/**
 * One bookie is down, and another one gets a new disk. With an ack quorum of two, the log survives the loss of one disk. In some runs,
 * the metadata store restarts before, or the bookie afterwards.
 */
const replacedDisk: Nemesis = ({ random, duration }) => {
  const [first, second] = random.shuffle(bookies)
  const from = Math.round(duration * random.next() * 0.7)
  const replaced = from + random.int(0, 600)
  const restart = (node: string, ms: number) =>
    random.chance(0.4) ? [at(ms).crash(node).lasting(random.int(1, 30))] : []
  return [
    ...restart('metadata', from),
    at(from).crash(first).lasting(random.int(500, 900)),
    at(replaced).fault('new-disk', { node: second }).lasting(random.int(1, 100)),
    ...restart(second, replaced + random.int(120, 300)),
  ]
}

/** Many requests to bookies are lost for a second, among them requests to fence a ledger. */
const lostRequests: Nemesis = ({ random, duration }) => [
  at(Math.round(duration * random.next() * 0.7))
    .loss(0.25, { to: bookies })
    .lasting(1_000),
]

/**
 * A log on three bookies with two writers. Clients often move from one writer to the other, which takes over while the first one still
 * writes. One bookie may lose its disk.
 * @public
 */
export const ledgerFencing = ownScenario({
  name: 'ledger-fencing',
  summary: 'two writers of one log: the second one fences the ledger of the first and closes it',
  parameters: { clients: 6, values: 30, seconds: 4 },
  shrinks: { clients: 2 },
  build: ({ clients, values, seconds: length }) => {
    const writer = ledgerWriter({ bookies, ackQuorum })
    return {
      servers: services({
        metadata: LedgerMetadata,
        'bookie-1': bookie(),
        'bookie-2': bookie(),
        'bookie-3': bookie(),
        'writer-1': writer,
        'writer-2': writer,
      }),
      clients: {
        ...callers('writer-1', {
          count: clients,
          requests: values,
          request: ({ client, n, random }): LogValue => ({
            value: `${client}-${n}`,
            moves: random.chance(0.1),
          }),
        }),
        process: LedgerClient as ClientFactory,
      },
      network: { latency: lognormal(4, 1) },
      faults: [nemesis({ only: survives, most: 10 }), replacedDisk, lostRequests],
      faultModel: { survives: [...survives, 'new-disk'] },
      duration: seconds(length),
      checks: [
        confirmedInLedger,
        fencesHold,
        bookiesRemember,
        ledgersHaveOneEnd,
        ...byOptionsOfServers({ ackQuorum }, (given) => [
          recoveriesFindTheEnd(bookies.length - given.ackQuorum + 1),
          closedLedgersAreComplete(given.ackQuorum),
        ]),
        recovers({ within: seconds(5) }),
      ],
      sometimes: ledgerSometimes,
    }
  },
})
