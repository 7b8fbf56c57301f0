export {
  apiGateway,
  ApiGateway,
  type ApiGatewayOptions,
  type ApiGatewayParts,
  type ApiRequest,
  type ApiRoute,
  type ForwardedRequest,
  type ConnectionReply,
} from './api-gateway.js'
export {
  type TokenClaims,
  type TokenKey,
  tokenIssuer,
  TokenVerifier,
  type TokenIssuerOptions,
  type TokenVerifierOptions,
} from './tokens.js'
export {
  ClientLimits,
  FixedWindow,
  SlidingLog,
  type CallLimit,
  type CallLimitOptions,
  type WindowOptions,
  rateCounters,
} from './limits.js'
export { apiClient, type ApiClientOptions } from './client.js'
export { gatewayInvariants, limitKept } from './invariants.js'
export type { ApiBackend } from './api-backend.js'
