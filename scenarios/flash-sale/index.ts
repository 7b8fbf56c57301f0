export { flashSale } from './flash-sale.js'
export {
  SaleStock,
  stockServer,
  type OrderState,
  type SaleCart,
  type SaleOrder,
  type StockedOrder,
  type StockEntry,
  type StockOptions,
} from './stock.js'
export { PaymentProvider, paymentServer, type PaymentNotice } from './payment-provider.js'
export { frontServer, StoreFront } from './store-front.js'
