export { PaxosSpecification, type Promised } from './paxos-specification.js'
export { type PaxosSizes, type PaxosSpecAction, type PaxosSpecState, type SpecAcceptor } from './state.js'
export { paxosSpec } from './variants.js'
