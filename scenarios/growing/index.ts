export { growing } from './growing.js'
export {
  ShopBalancer,
  ShopBalancerWithHealth,
  FrontShop,
  FrontShopWithCache,
  FrontShopWithCopies,
  FrontShopWithNews,
} from './front-shop.js'
export { type Look, type Order, Shop as GrowingShop, ShopWithDisk, ShopWithNames } from './shop.js'
