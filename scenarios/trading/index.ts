export { trading, tradingReusedFlag } from './trading.js'
export { Exchange, exchangeServer, type Cancel, type ExchangeCommand, type Order } from './exchange.js'
export { OrderRouter, orderRouter, type Investment, type Progress } from './router.js'
export type { TraderInput } from './trader.js'
