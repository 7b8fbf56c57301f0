export { Backend, type Work, behindGateway, Gateway } from './gateway.js'
export { resilienceInvariants } from './invariants/index.js'
