export { shop } from './shop.js'
export { sagaShop, tccShop, type SagaServices, type TccServices } from './services.js'
export { SagaCart, TccCart } from './cart.js'
export type { CartRequest, Checkout, OrderPart } from './order.js'
