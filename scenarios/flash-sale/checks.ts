import { sometimes, type Check, type Sometimes } from 'seedbed'
import { leadsToRecord, recordedOnce } from 'seedbed/check'
import type { BalancedEndNote } from '../../protocols/load-balancer/balancer.js'
import { checkOfStock, paymentOf } from './causes.js'
import { type PaymentNotice } from './payment-provider.js'
import { LIMIT, type OrderState, type StockEntry } from './stock.js'
import { guarantee } from '../../protocols/common/kinds.js'

/** Checks that the reserved and sold pieces are no more than there are. */
export const stockAddsUp = (pieces: number): Check =>
  guarantee(
    checkOfStock('stock-adds-up', () => ({
      entry({ f, order }, book) {
        const taken = book.taken() + (f === 'reserved' || f === 'sold-late' ? 1 : 0)
        return taken > pieces
          ? `with ${order}, ${taken} pieces are reserved or sold, but there are only ${pieces}`
          : undefined
      },
    })),
  )

/** Checks that no customer has more pieces than allowed, including reserved ones. */
export const limitPerCustomer: Check = guarantee(
  checkOfStock('limit-per-customer', () => ({
    entry(entry, book) {
      const { f, order } = entry
      if (f !== 'reserved' && f !== 'sold-late') return undefined
      const { customer } = 'cart' in entry ? entry : book.orders.get(order)!
      const count = book.taken(customer) + 1
      return count > LIMIT ? `${customer} has ${count} pieces; the limit is ${LIMIT}` : undefined
    },
  })),
)

/** Checks that only one piece is reserved for a cart, however often the request is repeated. */
export const oneOrderACart: Check = {
  ...recordedOnce<StockEntry>('stock', (entry) =>
    'cart' in entry && entry.f === 'reserved' ? entry.cart : undefined,
  ),
  name: 'one-order-a-cart',
  kind: 'guarantee',
}

/** Checks that a reservation ends once, by a payment or by a release. */
export const reservationEndsOnce: Check = {
  ...recordedOnce<StockEntry>('stock', ({ f, order }) =>
    f === 'sold' || f === 'released' ? order : undefined,
  ),
  name: 'reservation-ends-once',
  kind: 'guarantee',
}

/** The states of an order whose customer got a piece or the money back. */
const settled = ['sold', 'sold-late', 'refunded']

/** Checks that every customer who has paid gets a piece or the money back. */
export const paymentBringsGoodsOrRefund = (within: number): Check => ({
  ...leadsToRecord<{ f: string; order: string }>('payments', ['stock', 'refunded'], {
    key: ({ f, order }) => (f === 'paid' || settled.includes(f) ? order : undefined),
    within,
  }),
  name: 'payment-brings-goods-or-refund',
  kind: 'guarantee',
})

/** Checks that no customer gets two pieces for one payment, or a piece and a refund. */
export const paymentCountsOnce: Check = {
  ...recordedOnce<{ f: string; order: string }>(['stock', 'refunded'], ({ f, order }) =>
    settled.includes(f) ? order : undefined,
  ),
  name: 'payment-counts-once',
  kind: 'guarantee',
}

/** Checks that no order is paid twice. */
export const chargedOnce: Check = {
  ...recordedOnce<PaymentNotice>('payments', ({ order }) => order),
  name: 'charged-once',
  kind: 'guarantee',
}

/** Checks that the answers to customers are true. A released order may still change, because its payment may arrive late. */
export const customersToldTheTruth: Check = guarantee(
  checkOfStock('customers-told-the-truth', (run) => ({
    told({ input, outcome, output }, { orders }) {
      const { cart, customer } = input
      const found = [...orders.values()].find((order) => order.cart === cart)
      if (found !== undefined && found.customer !== customer)
        return `${customer} requested ${cart}, but it is an order of ${found.customer}`
      if (outcome === 'ok' && output !== 'released' && output !== found?.f)
        return `${customer} received "${output}" for ${cart}, but its state is "${found?.f}"`
      const payment = found && paymentOf(run, found.order)
      return outcome === 'fail' && payment !== 'declined'
        ? `${customer} received "declined" for the payment of ${cart}, but its result is "${payment}"`
        : undefined
    },
  })),
)

const entered = (name: string, state: OrderState): Sometimes =>
  sometimes(name, () => ({ wrote: (node) => node.readDisk<StockEntry>('stock').at(-1)?.f === state }))

export const pieceSold: Sometimes = guarantee(entered('a piece that was sold', 'sold'))

export const flashSaleSometimes: readonly Sometimes[] = [
  entered('a customer who came too late', 'sold-out'),
  entered('a customer who wanted more than allowed', 'limit-reached'),
  entered('a late payment that got another piece', 'sold-late'),
  sometimes('a late payment that was refunded', () => ({
    wrote: (node) => node.readDisk('refunded').length > 0,
  })),
  sometimes('a front end that was full', () => ({
    kinds: ['balanced-ended'],
    noted: (_node, _kind, { code }: BalancedEndNote) => code === 'rejected',
  })),
]
