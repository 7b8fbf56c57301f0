import {
  InputError,
  nemesis,
  recovers,
  seconds,
  uniform,
  type Check,
  type ProcessFactory,
  type ClientFactory,
} from 'seedbed'
import { allForwardOrCompensated, everySagaEnds } from '../../protocols/saga/invariants/outcomes.js'
import { noOrphanStep, sagaConservation, stepsAtMostOnce } from '../../protocols/saga/invariants/steps.js'
import {
  branchesAgree,
  confirmCancelAtMostOnce,
  conservation,
  everyTransactionEnds,
  noOrphanReservation,
} from '../../protocols/tcc/invariants.js'
import { orderedAsAsked, refusedForWant } from './causes.js'
import {
  chargedOnce,
  customersToldTheTruth,
  neverChargeWithoutOrder,
  neverOversell,
  shopSometimes,
} from './checks.js'
import { Customer, shopping } from './customer.js'
import { at, stock } from './order.js'
import { sagaShop, tccShop } from './services.js'
import { ownScenarioOf } from '../../protocols/common/own-scenario.js'
import { serversReturn } from '../../protocols/common/fault-models.js'

const ownScenario = ownScenarioOf('shop')

/** The servers and the additional checks of each protocol. */
const protocols = {
  saga: {
    process: sagaShop,
    checks: [sagaConservation, stepsAtMostOnce, noOrphanStep, allForwardOrCompensated, everySagaEnds],
  },
  tcc: {
    process: tccShop,
    checks: [conservation, confirmCancelAtMostOnce, branchesAgree, noOrphanReservation, everyTransactionEnds],
  },
} as const

/** A shop with a cart, orders, payment and inventory, and a flash sale in the middle. @public */
export const shop = ownScenario({
  name: 'shop',
  summary:
    'a flash sale with cart, orders, payment and inventory: nothing is oversold, and no customer pays without an order',
  parameters: { protocol: 'saga', clients: 4, rate: 1, seconds: 8 },
  shrinks: { clients: 1 },
  build: ({ protocol, clients, rate, seconds: length }) => {
    if (protocol !== 'saga' && protocol !== 'tcc')
      throw new InputError(
        'protocol',
        `"${String(protocol)}" is not a protocol of this scenario; use saga or tcc`,
      )
    const { process, checks }: { process: () => ProcessFactory; checks: readonly Check[] } =
      protocols[protocol]
    return {
      servers: { count: 4, process: process(), groups: at },
      clients: { count: clients, process: Customer as ClientFactory, workload: shopping({ rate }) },
      network: { latency: uniform(1, 8) },
      faults: nemesis(),
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [
        neverOversell(stock),
        chargedOnce,
        ...checks,
        neverChargeWithoutOrder,
        customersToldTheTruth,
        orderedAsAsked,
        refusedForWant(stock),
        recovers({ within: seconds(5) }),
      ],
      sometimes: shopSometimes(stock),
    }
  },
})
