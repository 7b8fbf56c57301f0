import {
  type NodeId,
  nemesis,
  recovers,
  seconds,
  uniform,
  type Check,
  type Nemesis,
  type ProcessFactory,
  type Scenario,
  type Sometimes,
  type Workload,
} from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import {
  type SagaResource,
  sagaClient,
  type SagaInput,
  choreographedSaga,
  choreographedInvariants,
  orchestratedInvariants,
  orchestratedSaga,
} from './index.js'
import { scarce } from './resource.js'
import type { SagaStep } from './messages.js'
import { choreographedSometimes, dirtyRead, orchestratedSometimes, backwardSometimes } from './sometimes.js'
import { lastUnitsAreSold } from './invariants/outcomes.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('saga')

/** Orders as orchestrated sagas. A saga is aborted and undone if a step does not answer. @public */
export const sagaOrders = sagaScenario({
  name: 'saga-orders',
  summary: 'orders as sagas with an orchestrator: carried out completely or undone',
  process: (count, nodes) => orchestratedSaga({ resource: orderResources(count, nodes) }),
  checks: orchestratedInvariants,
  sometimes: [...orchestratedSometimes, ...backwardSometimes],
})

/** Orders as orchestrated sagas. A step without an answer is repeated, also after a crash. @public */
export const sagaForwardRecovery = sagaScenario({
  name: 'saga-forward-recovery',
  summary: 'sagas with forward recovery: retry after a crash, compensate only after a refusal',
  process: (count, nodes) =>
    orchestratedSaga({ resource: orderResources(count, nodes), recovery: 'forward' }),
  checks: orchestratedInvariants,
  sometimes: orchestratedSometimes,
})

/**
 * Orders as sagas without an orchestrator. Each participant informs the next one, or the previous one after a refusal.
 * @public
 */
export const sagaChoreographed = sagaScenario({
  name: 'saga-choreographed',
  summary: 'orders as sagas without an orchestrator: events from outbox to outbox, along a routing slip',
  orchestrated: false,
  process: (count, nodes) => choreographedSaga({ resource: orderResources(count, nodes) }),
  checks: choreographedInvariants,
  sometimes: choreographedSometimes,
})

/**
 * Shows that sagas do not isolate: customers read balances while sagas are in progress, and some of these are undone later. This
 * is allowed, and all checks pass.
 * @public
 */
export const sagaDirtyRead = sagaScenario({
  name: 'saga-dirty-read',
  summary: 'sagas do not isolate: a customer reads a balance that is compensated later (expected)',
  process: (count, nodes) => orchestratedSaga({ resource: orderResources(count, nodes) }),
  faults: nemesis({ only: ['latency', 'loss', 'crash'], most: 6 }),
  units: 30,
  operations: 80,
  reads: 0.6,
  checks: orchestratedInvariants,
  sometimes: [dirtyRead],
})

/** All scenarios of sagas, except the shop. */
export const sagaScenarios = [sagaOrders, sagaForwardRecovery, sagaChoreographed, sagaDirtyRead] as const

/** The settings that differ between the scenarios. */
interface SagaStory {
  readonly name: string
  readonly summary: string
  readonly process: (units: number, nodes: readonly NodeId[]) => ProcessFactory
  readonly orchestrated?: boolean
  readonly faults?: Nemesis
  readonly units?: number
  /** The number of operations of each client. Default: 20. */
  readonly operations?: number
  /** The fraction of operations that read a participant. Default: 0.1. */
  readonly reads?: number
  readonly checks: readonly Check[]
  readonly sometimes: readonly Sometimes[]
}

/** Returns a scenario of orders over four participants, under every fault that sagas should survive. */
function sagaScenario(story: SagaStory): Scenario {
  const {
    name,
    summary,
    process,
    orchestrated = true,
    faults = nemesis(),
    units: byDefault = 60,
    reads = 0.1,
  } = story
  const first = orchestrated ? 2 : 1
  const nodes = Array.from({ length: 4 }, (_, i) => `n${i + first}`)
  return ownScenario({
    name,
    summary,
    parameters: { units: byDefault, clients: 3, operations: story.operations ?? 20, seconds: 6 },
    shrinks: { clients: 1 },
    build: ({ units, clients, operations, seconds: length }) => ({
      servers: {
        count: nodes.length + first - 1,
        process: process(units, nodes),
      },
      clients: {
        count: clients,
        process: sagaClient({ orchestrated }),
        workload: orders(nodes, operations, reads),
      },
      network: { latency: uniform(1, 10) },
      faults,
      // Participants must come back to be compensated, and must keep the data that they have flushed.
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [...story.checks, lastUnitsAreSold(units, nodes.at(-1)!), recovers({ within: seconds(5) })],
      sometimes: story.sometimes,
    }),
  })
}

/** The fraction of orders that use one participant twice. */
const TWICE = 0.25

/** The fraction of sagas that close the last participant and are then undone. */
const CLOSING = 0.1

/** More units than any participant has. */
const TOO_MANY = 1_000_000

/**
 * Returns a workload of orders and reads. An order has two compensatable steps in random order, a pivot and a retriable step.
 * Some orders have a third compensatable step at the participant of the first. A few sagas close the last participant and then
 * fail, so that their compensation opens it again.
 */
function orders(nodes: readonly NodeId[], operations: number, reads: number): Workload {
  const last = nodes[nodes.length - 1]
  const compensatable = nodes.slice(0, -2)
  const step = (participant: NodeId, kind: SagaStep['kind'], action: SagaStep['action']): SagaStep => ({
    participant,
    kind,
    action,
  })
  return {
    draw: ({ random, duration }) =>
      Array.from({ length: operations }, () => Math.round(duration * random.next()))
        .sort((a, b) => a - b)
        .map((at): { at: number; input: SagaInput } => {
          if (random.chance(reads)) return { at, input: { read: random.pick(compensatable) } }
          if (random.chance(CLOSING))
            return {
              at,
              input: {
                steps: [step(last, 'compensatable', CLOSE), step(nodes[nodes.length - 2], 'pivot', TOO_MANY)],
              },
            }
          const first = random
            .shuffle(compensatable)
            .map((node) => step(node, 'compensatable', random.int(1, 4)))
          const steps = [
            ...first,
            step(nodes[nodes.length - 2], 'pivot', random.int(2, 6)),
            step(last, 'retriable', 1),
          ]
          return { at, input: { steps } }
        })
        .map(({ at, input }) => {
          if (!('steps' in input) || input.steps.length < 4 || !random.chance(TWICE)) return { at, input }
          const [{ participant }, ...others] = input.steps
          const again = step(participant, 'compensatable', random.int(1, 4))
          return {
            at,
            input: { steps: [input.steps[0], ...others.slice(0, -2), again, ...others.slice(-2)] },
          }
        }),
    probe: (): SagaInput => ({
      steps: [step(compensatable[0], 'compensatable', 1), step(last, 'retriable', 1)],
    }),
  }
}

/**
 * Returns the resources for orders: few units for each participant. The last one has enough units, but sagas close it from time
 * to time.
 */
const orderResources =
  (units: number, nodes: readonly NodeId[]): ((node: NodeId) => SagaResource) =>
  (node) => {
    const last = nodes[nodes.length - 1]
    const resource = scarce(units, last)(node)
    return node === last ? closing(resource) : resource
  }

/** The action that closes a participant until it is compensated. */
const CLOSE = 'close'

/** A resource, with the number of sagas that keep it closed. */
interface Closing {
  readonly inner: Json
  readonly closed: number
}

/**
 * Adds an action that closes a resource until it is compensated. While it is closed, all other actions are refused, so other
 * sagas must repeat their steps.
 */
function closing(resource: SagaResource): SagaResource<any, Json> {
  return {
    initial: { inner: resource.initial as Json, closed: 0 },
    permits: ({ inner, closed }: Closing, action) =>
      action === CLOSE || (closed === 0 && resource.permits(inner, action)),
    act: ({ inner, closed }: Closing, action) =>
      action === CLOSE
        ? { inner, closed: closed + 1 }
        : { inner: resource.act(inner, action) as Json, closed },
    compensate: ({ inner, closed }: Closing, action) =>
      action === CLOSE
        ? { inner, closed: closed - 1 }
        : { inner: resource.compensate(inner, action) as Json, closed },
    audit: () => {
      const audit = resource.audit()
      let due = 0
      return {
        count(action: Json, sign) {
          if (action === CLOSE) due += sign
          else audit.count(action, sign)
        },
        wrong: ({ inner, closed }: Closing) =>
          closed === due
            ? audit.wrong(inner)
            : `${closed} sagas keep it closed; according to the records it should be ${due}`,
      }
    },
  }
}
