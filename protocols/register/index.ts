export { RegisterClient, registerClient, type RegisterClientOptions } from './client.js'
export {
  SingleCopyRegister,
  type Get,
  type Put,
  type RegisterMessage,
  type RegisterReply,
  type RegisterRequest,
} from './single-copy-register.js'
