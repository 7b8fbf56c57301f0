import { trading, tradingReusedFlag } from './trading.js'

export { trading, tradingReusedFlag }
export { Exchange, exchangeServer, type Cancel, type ExchangeCommand, type Order } from './exchange.js'
export { OrderRouter, orderRouter, type Investment, type Progress } from './router.js'

/** All scenarios of the exchange and its broker. @internal */
export const tradingScenarios = [trading, tradingReusedFlag] as const
