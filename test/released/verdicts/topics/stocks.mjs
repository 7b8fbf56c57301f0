// @ts-nocheck
// Finite resources. Each suffices for the workload and for the requests of the fair phase.
import { callers, Durable, ensure, nemesis, recovers, Refusal, services } from 'seedbed'
import { atMostOnceAnswered } from 'seedbed/check'

const createShop = (Shop, fault, checks, clients = {}) => ({
  servers: services({ shop: Shop }),
  clients: callers('shop', { count: 2, requests: 5, timeout: 100, request: () => 'buy', ...clients }),
  faults: nemesis({ only: [fault] }),
  duration: 2000,
  checks,
  seeds: 60,
})

/** "Sold out" is a response. Bug: sells one item too many. */
export function soldOutResponse({ buggy }) {
  class Shop {
    stock = 5
    serve() {
      if (this.stock < (buggy ? 0 : 1)) return 'sold out'
      this.stock--
      return 'sold'
    }
  }
  return createShop(Shop, 'loss', [ensure('in-stock', ({ shop }) => shop.stock >= 0)])
}

/** Throws after 16 seats. Bug: a restart sells the same seats again. */
export function seatsThrow({ buggy }) {
  class Shop {
    constructor(env) {
      this.sold = new Durable(env, 'sold', 0)
    }
    start() {
      if (buggy) this.sold.set(0)
    }
    serve() {
      if (this.sold.value === 16) throw new Error('no seats left')
      this.sold.set(this.sold.value + 1)
      return this.sold.value
    }
  }
  return createShop(Shop, 'crash', [atMostOnceAnswered('seat-sold-once', ({ output }) => output)])
}

/** Each client has a quota of 9. Bug: all clients share one quota. */
export function quotaRefuses({ buggy }) {
  class Shop {
    used = {}
    serve(_request, from) {
      const key = buggy ? 'all' : from
      if (this.used[key] === 9) throw new Refusal('quota exceeded')
      return (this.used[key] = (this.used[key] ?? 0) + 1)
    }
  }
  return createShop(Shop, 'loss', [recovers({ within: 2000 })])
}

/** The balance covers 16 payments. Bug: retries are charged again. */
export function prepaidBalance({ buggy }) {
  class Shop {
    balance = 160
    paid = new Set()
    serve(_request, _from, id) {
      if (buggy || !this.paid.has(id)) this.balance -= 10
      this.paid.add(id)
      return 'paid'
    }
  }
  const covered = ensure('covered', ({ shop }) => shop.balance >= 0)
  const exact = ensure('charged-once', ({ shop }) => shop.balance === 160 - 10 * shop.paid.size)
  return createShop(Shop, 'loss', [covered, exact], { retries: 3 })
}

/** Hands out 20 prepared vouchers. Bug: does not remove them. */
export function voucherPool({ buggy }) {
  class Shop {
    vouchers = Array.from({ length: 20 }, (_, index) => ({ code: `v${index}` }))
    serve() {
      return (buggy ? this.vouchers.at(-1) : this.vouchers.pop()).code
    }
  }
  return createShop(Shop, 'loss', [atMostOnceAnswered('voucher-used-once', ({ output }) => output)])
}

/** Purchases throw when the stock is gone, and reads go on. Bug: checks the stock before an await. */
export function stockWithReads({ buggy }) {
  const shop = (env) => ({
    stock: 4,
    async serve({ f }) {
      if (f === 'read') return this.stock
      const before = this.stock
      await env.sleep(60)
      if ((buggy ? before : this.stock) <= 0) throw new Error('sold out')
      return --this.stock
    },
  })
  const request = ({ n }) => ({ f: n % 2 ? 'buy' : 'read' })
  return createShop(shop, 'loss', [ensure('in-stock', ({ shop }) => shop.stock >= 0)], { count: 3, request })
}
