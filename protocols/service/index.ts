export { closedLoop, openLoop, poisson, type Arrivals } from './arrivals.js'
export {
  ask,
  ServiceClient,
  compose,
  type Operation,
  type Policy,
  remote,
  type Remote,
  type RemoteOptions,
} from './remote.js'
export { type ConcurrencyLimits, deploy, Service, type ServiceOptions, type Deployment } from './service.js'
export {
  Context,
  failure,
  isUnknown,
  success,
  type Failure,
  type Result,
  type ServiceMessage,
  type ServiceRequest,
  type Success,
} from './context.js'
