import type { Env, ProcessFactory } from 'seedbed'
import { OrchestratedParticipant, SagaOrchestrator, type OrchestratedMessage } from 'seedbed/protocols/saga'
import { deploy } from 'seedbed/protocols/service'
import { TccParticipant, type TccMessage } from 'seedbed/protocols/tcc'
import { allServers, readyFactory } from '../../protocols/common/ready-factory.js'
import { stock, WALLET } from './order.js'
import { sagaBook, tccBook } from './book.js'
import { SagaCart, TccCart } from './cart.js'
import { sagaGoods, tccGoods } from './goods.js'

/** The classes of the shop with sagas. A mutant replaces one with a subclass. @public */
export interface SagaServices {
  readonly cart?: typeof SagaCart
  readonly orchestrator?: typeof SagaOrchestrator
  readonly orders?: typeof OrchestratedParticipant
  readonly payment?: typeof OrchestratedParticipant
  readonly inventory?: typeof OrchestratedParticipant
}

/** The classes of the shop with TCC transactions. A mutant replaces one with a subclass. @public */
export interface TccServices {
  readonly cart?: typeof TccCart
  readonly orders?: typeof TccParticipant
  readonly payment?: typeof TccParticipant
  readonly inventory?: typeof TccParticipant
}

/** Creates a shop whose orders are sagas. @public */
export const sagaShop = readyFactory(
  'sagaShop',
  (_options?: object, services: SagaServices = {}): ProcessFactory => {
    const {
      cart = SagaCart,
      orchestrator = SagaOrchestrator,
      orders = OrchestratedParticipant,
      payment = OrchestratedParticipant,
      inventory = OrchestratedParticipant,
    } = services
    return deploy({
      cart: (env: Env<OrchestratedMessage>) => new cart(env, orchestrator),
      orders: (env: Env) => new orders(env, sagaBook),
      payment: (env: Env) => new payment(env, sagaGoods({}, WALLET)),
      inventory: (env: Env) => new inventory(env, sagaGoods(stock)),
    }).servers.process
  },
  { options: {}, quorum: allServers, classes: ['cart', 'orchestrator', 'orders', 'payment', 'inventory'] },
)

/** Creates a shop whose orders are TCC transactions. @public */
export const tccShop = readyFactory(
  'tccShop',
  (_options?: object, services: TccServices = {}): ProcessFactory => {
    const {
      cart = TccCart,
      orders = TccParticipant,
      payment = TccParticipant,
      inventory = TccParticipant,
    } = services
    return deploy({
      cart: (env: Env<TccMessage>) => new cart(env),
      orders: (env: Env<TccMessage>) => new orders(env, tccBook),
      payment: (env: Env<TccMessage>) => new payment(env, tccGoods({}, WALLET)),
      inventory: (env: Env<TccMessage>) => new inventory(env, tccGoods(stock)),
    }).servers.process
  },
  { options: {}, quorum: allServers, classes: ['cart', 'orders', 'payment', 'inventory'] },
)
