import {
  at,
  type Check,
  type ClientEnv,
  type Env,
  type Nemesis,
  onlyFaults,
  type ProcessFactory,
  recovers,
  seconds,
  services,
  uniform,
} from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { primaryBackup } from 'seedbed/protocols/primary-backup'
import { raft } from 'seedbed/protocols/raft'
import { amongMembers } from '../../protocols/replicated-log/client.js'
import {
  FrontShop,
  FrontShopWithCache,
  FrontShopWithCopies,
  FrontShopWithNews,
  ShopBalancer,
  ShopBalancerWithHealth,
} from './front-shop.js'
import {
  askedAgain,
  deadGetNothing,
  deadIsLeftAlone,
  listsAreNew,
  nobodyWaitsLong,
  ordersAnswered,
  ordersKept,
  ordersOnce,
  storeIsSpared,
} from './checks.js'
import { Customer, customers, PatientCustomer } from './customer.js'
import { OrderBookOfNames, Shop, shops, ShopWithDisk, ShopWithNames, stores } from './shop.js'
import { ownScenario } from '../../protocols/common/own-scenario.js'

/** The time until a failed machine is repaired, ms. */
const REPAIR = 4_000

/** How long a failing machine is cut off from the other copies before it goes down, ms. */
const CUT = 400

/**
 * Returns the faults, which are the same at every step. A program crashes and restarts, answers to customers are lost for a
 * moment, and a machine is down for 4 s. If it has a copy of the orders, it first loses the connection to the other copies.
 *
 * @param machines - the machines that may fail
 * @param copies - the machines that have a copy of the orders, if there are several
 */
const whatHappens =
  (machines: readonly string[], copies: readonly string[]): Nemesis =>
  ({ random, duration, clients }) => {
    const broken = random.pick(machines)
    const from = random.int(3_500, duration - REPAIR)
    const others = copies.filter((copy) => copy !== broken)
    return [
      at(random.int(500, 1_500)).crash(random.pick(machines)).lasting(100),
      at(random.int(2_000, 3_000)).loss(0.5, { to: clients }).lasting(500),
      ...(copies.includes(broken)
        ? [
            at(from - CUT)
              .partition([broken], others)
              .until(from),
          ]
        : []),
      at(from).crash(broken).lasting(REPAIR),
    ]
  }

/** The system at one step. */
interface Step {
  readonly servers: Readonly<Record<string, ProcessFactory>>
  readonly customer: new (env: ClientEnv, place: string) => Customer
  /** The machines that may fail. */
  readonly mortal: readonly string[]
  /** The machines that have a copy of the orders, if there are several. */
  readonly copies?: readonly string[]
  /** The check that fails at this step, and passes from the next one on. */
  readonly accident?: Check
}

const onAll = (nodes: readonly string[], process: ProcessFactory): Record<string, ProcessFactory> =>
  Object.fromEntries(nodes.map((node) => [node, process]))

const alone = (shop: typeof Shop) => ({ servers: { shop }, mortal: ['shop'] })

const inFrontOf = (store: Step['servers'], balancer: typeof ShopBalancer, shop: typeof FrontShop) => ({
  servers: { balancer, ...onAll(shops, shop), ...store },
  customer: PatientCustomer,
})

const copied = (nodes: readonly string[], server: ProcessFactory) =>
  onAll(nodes, (env: Env) => createProcess(server, amongMembers(env, nodes)))

const stateMachine = () => new OrderBookOfNames()

/** A primary and its backups. The first node appoints the primary. */
const members = ['overseer', ...stores]
const backups = copied(members, primaryBackup({ stateMachine, replication: 'asynchronous' }))
const consensus = copied(stores, raft({ stateMachine }))
const store = { store: ShopWithNames }

/** The steps. Each adds a few lines to the previous one, and prevents its accident. */
export const steps: readonly Step[] = [
  { ...alone(Shop), customer: Customer, accident: ordersKept },
  { ...alone(ShopWithDisk), customer: Customer, accident: ordersAnswered },
  { ...alone(ShopWithDisk), customer: PatientCustomer, accident: ordersOnce },
  { ...alone(ShopWithNames), customer: PatientCustomer, accident: nobodyWaitsLong },
  { ...inFrontOf(store, ShopBalancer, FrontShop), mortal: shops, accident: deadGetNothing },
  { ...inFrontOf(store, ShopBalancerWithHealth, FrontShop), mortal: shops, accident: storeIsSpared },
  { ...inFrontOf(store, ShopBalancerWithHealth, FrontShopWithCache), mortal: shops, accident: listsAreNew },
  {
    ...inFrontOf(store, ShopBalancerWithHealth, FrontShopWithNews),
    mortal: ['store'],
    accident: nobodyWaitsLong,
  },
  {
    ...inFrontOf(backups, ShopBalancerWithHealth, FrontShopWithCopies),
    mortal: stores,
    copies: members,
    accident: ordersKept,
  },
  {
    ...inFrontOf(consensus, ShopBalancerWithHealth, FrontShopWithCopies),
    mortal: [...shops, ...stores],
    copies: stores,
  },
]

/** Returns the checks of all earlier accidents, and that of this step. */
const checksAt = (step: number) =>
  new Set(
    steps
      .slice(0, step)
      .flatMap(({ accident = [] }) => accident)
      .reverse(),
  )

/**
 * A shop that grows from one server to a replicated store, as described in `docs/explanations/from-one-server-to-many.md`. Each step has an
 * accident, which the next one prevents.
 * @public
 */
export const growing = ownScenario({
  name: 'growing',
  summary:
    'a shop grows in ten steps; each has an accident that the next one prevents (expected; --set step=1 shows the first)',
  parameters: { step: steps.length, clients: 8, requests: 60, seconds: 10 },
  choices: { step: steps.map((_, n) => n + 1) },
  shrinks: { clients: 1 },
  build: ({ step, clients, requests, seconds: length }) => {
    const { servers, customer, mortal, copies = [] } = steps[step - 1]
    const place = 'balancer' in servers ? 'balancer' : 'shop'
    return {
      servers: services(servers),
      clients: {
        count: clients,
        process: (env: ClientEnv) => new customer(env, place),
        workload: customers(requests),
      },
      network: { latency: uniform(1, 3) },
      faults: whatHappens(mortal, copies),
      faultModel: onlyFaults('crash', 'loss', 'partition'),
      schedules: false,
      duration: seconds(Math.max(length, 8)),
      checks: [...checksAt(step), recovers({ within: seconds(5) })],
      sometimes: step === steps.length ? [askedAgain, deadIsLeftAlone] : [],
    }
  },
})
