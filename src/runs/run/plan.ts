import type { Split } from '../../engine/kernel/splits.js'
import { type NodeDefaults, type Override, RandomStreams, withoutTwin } from '../../engine/kernel/index.js'
import {
  defaultFaultModel,
  type Fault,
  type FaultKind,
  type NemesisSite,
  readFaults,
} from '../../engine/faults/index.js'
import { asData } from '../../engine/faults/combine.js'
import type { Delay, Loss, Schedule } from '../../engine/network/index.js'
import * as v from 'valibot'
import { InputError, schemaError, shown, unknownWord, sharedByCopies } from '../../engine/input/index.js'
import { clientIds, type ScenarioOptions } from '../scenario/index.js'
import { faultNames, quorumOf } from '../scenario/node-ids.js'
import { timetableOf } from '../scenario/workload.js'
import type { GeneratorName } from '../../engine/faults/live/generators.js'
import type { Usage } from '../../engine/faults/usage.js'
import type { Supply } from './trial.js'
import { PendingOperations, type PlannedOperation } from './pending-operations.js'
import { clusterOf } from '../../engine/kernel/member-state.js'

export type { PlannedOperation }

/** All decisions that make up a run. A seed generates the plan. It can be saved, edited, and run again. @public */
export interface Plan {
  readonly faults: readonly Fault[]
  /** More than 10,000 operations of a workload with `onDemand` are generated when this field is first read. A run does not read it. */
  readonly operations: readonly PlannedOperation[]
  /**
   * The time during which faults strike and clients send requests, ms. Default and maximum: the duration of the scenario; with programs, up to two hours more. Delays and losses
   * of messages that are sent later have no effect.
   */
  readonly duration?: number
  /** The number of clients in addition to those of the scenario, whose names they continue. They send no requests in the fair phase. Default: 0. */
  readonly crowd?: number
  /** The time at which the scenario's story has ended, ms. If it ends at another time, all times of the plan move with it. Default: 0. */
  readonly storyEnd?: number
  /** Faults that may strike while the story runs. Their times do not move with its end. Once one has begun, an error of the story only ends the story. */
  readonly furtherFaults?: readonly Fault[]
  /** Single decisions that replace those of the seed. */
  readonly overrides?: readonly Override[]
  /**
   * Delays of single messages in addition to their latency. The schedule decides about all other messages. Messages that are sent after the
   * faults have ended are not delayed.
   */
  readonly delays?: readonly Delay[]
  /** Single messages that are lost. Messages that are sent after the faults have ended are not. */
  readonly losses?: readonly Loss[]
  /** The only places at which programs receive a TCP write in two parts. Default: the seed decides. */
  readonly splits?: readonly Split[]
  /** Generates delays for all messages until the faults end. */
  readonly schedule?: Schedule
  /** Whether latencies are not random: each is the median of its model, unless it is overridden. Default: false. */
  readonly calm?: boolean
  /** The seed for all decisions that the plan does not contain. Default: the seed of the run. */
  readonly chanceOf?: number
  /** Whether clients send requests in the fair phase, after the operations of the plan. Default: true. */
  readonly probes?: boolean
  /**
   * Whether clients go on after the faults, at the rate of their workload. With `steady`, they do until the system has recovered; with
   * `together`, they also send at the same moments. With all three values, a run in which an event of a check is overdue is repeated with
   * clients that go on. Default: they stop after their first answer.
   */
  readonly load?: 'steady' | 'together' | 'if-needed'
  /** Whether this is the smoke test of a campaign of programs. It judges only whether they start and answer; see `smokeTest`. Default: false. */
  readonly smoke?: boolean
  /** The versions of installed programs that the nodes use, such as `{ db: 'PostgreSQL 15.18' }`. Default: the preferred ones. */
  readonly software?: Readonly<Record<string, string>>
  /**
   * The defaults that programs get from Node, such as `{ highWaterMark: 16384 }`. A missing entry has the value of the releases that recorded none.
   * Default: those of the running Node.
   */
  readonly nodeDefaults?: NodeDefaults
  /** The checks that do not judge this run, because it violates them by accepted bugs before it shows another one. Default: none. */
  readonly ignoredChecks?: readonly string[]
  /** The date at which programs see the run begin. Default: that of the scenario, or `2030-01-01` if the scenario has a list. */
  readonly startDate?: string
  /** The faults and settings to draw during the run. The plan of the run's result lists them instead. @internal */
  readonly live?: Live
  /** Lets the run decide when later operations are sent. The plan of the run's result lists them with their times. @internal */
  readonly supply?: Supply
}

/** The parts of a plan that depend on what is installed, and not on the seed. */
export type Installed = Pick<Plan, 'software' | 'nodeDefaults'>

/** Says what is drawn while a run is in progress. Settings always are. @internal */
export interface Live {
  readonly generator?: GeneratorName
  /** The position of the nemesis, among the open ones, whose options limit the generator. */
  readonly nemesis?: number
  /** The links at which the generator aims. Default: those between servers. */
  readonly usage?: Usage
}

/** The fields of a plan, with operations that may not have been generated yet. */
export interface PlanFields extends Omit<Plan, 'operations'> {
  readonly operations: Plan['operations'] | PendingOperations
}

/** The largest number of operations that are generated before a run in any case. Their plan is plain data. */
const MOST_EAGER_OPERATIONS = 10_000

/** The operations of plans whose field `operations` is a getter. */
const behindGetter = sharedByCopies('pending-operations', new WeakMap<Plan, PlanFields['operations']>())

/** Returns a plan with these fields. Pending operations are generated when `operations` is first read. */
export function planOf(fields: PlanFields): Plan {
  if (!(fields.operations instanceof PendingOperations)) return fields as Plan
  const plan = { ...fields } as Plan
  const set = (operations: PlanFields['operations']): void => void behindGetter.set(plan, operations)
  const get = (): unknown => {
    const operations = behindGetter.get(plan)
    if (operations instanceof PendingOperations) set(operations.all())
    return behindGetter.get(plan)
  }
  set(fields.operations)
  return Object.defineProperty(plan, 'operations', { get, set })
}

/** Returns the fields of a plan. Unlike `{ ...plan }`, it does not generate pending operations. */
export function fieldsOf(plan: Plan): PlanFields {
  const operations = behindGetter.get(plan)
  if (operations === undefined) return plan
  const fields = Object.getOwnPropertyDescriptors(plan)
  return Object.defineProperties({} as PlanFields, {
    ...fields,
    operations: { value: operations, enumerable: true },
  })
}

/**
 * Returns the operations of each of these clients, in order.
 *
 * @param servers - the servers that they may name. Default: these names have been checked
 * @throws InputError if an operation has another client or server, or an invalid time
 */
export function operationsByClient(
  plan: Plan,
  clients: readonly string[],
  servers?: readonly string[],
): Iterator<PlannedOperation, void>[] {
  const { operations } = fieldsOf(plan)
  if (operations instanceof PendingOperations && operations.belongTo(clients))
    return clients.map((client) => operations.forClient(client))
  validateOperations(plan.operations, clients)
  if (servers !== undefined) validateAskedServers(plan.operations, servers)
  const lists = new Map(clients.map((client) => [client, [] as PlannedOperation[]]))
  for (const operation of plan.operations) lists.get(operation.client)!.push(operation)
  return clients.map((client) => lists.get(client)!.values())
}

const whole = v.pipe(
  v.number('a whole number'),
  v.integer('a whole number from 0 on'),
  v.minValue(0, 'a whole number from 0 on'),
)
const ms = v.pipe(
  v.number('a number of ms, 0 or more'),
  v.finite('a number of ms, 0 or more'),
  v.minValue(0, 'a number of ms, 0 or more'),
)
const window = v.pipe(
  v.number('a number of ms above 0'),
  v.finite('a number of ms above 0'),
  v.gtValue(0, 'a number of ms above 0'),
)

const operation = v.strictObject({
  id: v.pipe(v.number('a whole number'), v.integer('a whole number')),
  client: v.string('the name of a client'),
  at: v.pipe(v.number('a number of ms, 0 or more'), v.minValue(0, 'a number of ms, 0 or more')),
  input: v.optional(v.unknown()),
  server: v.optional(v.string('the name of a server')),
})

const override = v.strictObject({
  stream: v.string('the name of a stream'),
  n: whole,
  value: v.pipe(
    v.number('a number in [0, 1)'),
    v.minValue(0, 'a number in [0, 1)'),
    v.ltValue(1, 'a number in [0, 1)'),
  ),
})

const delay = v.strictObject({ link: v.string('a link, such as "n1>n2"'), n: whole, ms })

const loss = v.strictObject({ link: v.string('a link, such as "n1>n2"'), n: whole })

const split = v.strictObject({ link: v.string('a link, such as "n1>n2"'), after: whole })

const schedule = v.variant(
  'kind',
  [
    v.strictObject({
      kind: v.literal('pct'),
      window,
      depth: v.pipe(
        v.number('a whole number from 1 to 100'),
        v.integer('a whole number from 1 to 100'),
        v.minValue(1, 'a whole number from 1 to 100'),
        v.maxValue(100, 'a whole number from 1 to 100'),
      ),
      until: v.optional(window),
    }),
    v.strictObject({ kind: v.literal('pos'), window }),
  ],
  'a schedule of kind "pct" or "pos"',
)

/** Returns the schema of an optional whole number within limits. */
function amount(unit: string, least: number, most: number) {
  const expected = `a whole number of ${unit} from ${least} to ${most}`
  return v.optional(
    v.pipe(v.number(expected), v.integer(expected), v.minValue(least, expected), v.maxValue(most, expected)),
  )
}

const bytes = amount('bytes', 1, 2 ** 30)

const nodeDefaults = v.strictObject({
  highWaterMark: bytes,
  http2HighWaterMark: bytes,
  autoSelectFamilyAttemptTimeout: amount('ms', 10, 2 ** 31 - 1),
  bufferPoolSize: bytes,
  storageModel: v.optional(v.picklist([1, 2], '1 or 2')),
})

/** The parts of a plan that contain single decisions, as plain data. */
const decisionSchemas = {
  overrides: v.optional(v.array(override, 'a list of overrides')),
  delays: v.optional(v.array(delay, 'a list of delays')),
  losses: v.optional(v.array(loss, 'a list of lost messages')),
  splits: v.optional(v.array(split, 'a list of split writes')),
  schedule: v.optional(schedule),
  calm: v.optional(v.boolean('true or false')),
  chanceOf: v.optional(v.pipe(whole, v.safeInteger('a whole number from 0 on'))),
  nodeDefaults: v.optional(nodeDefaults),
}

/** A plan from a file. Its faults and clients are compared with the scenario later. */
export const planSchema = v.strictObject({
  faults: v.array(v.unknown(), 'a list of faults'),
  operations: v.array(operation, 'a list of operations'),
  duration: v.optional(window),
  crowd: v.optional(whole),
  storyEnd: v.optional(whole),
  furtherFaults: v.optional(v.array(v.unknown(), 'a list of faults')),
  probes: v.optional(v.boolean('true or false')),
  load: v.optional(v.picklist(['steady', 'together', 'if-needed'], '"steady", "together" or "if-needed"')),
  smoke: v.optional(v.boolean('true or false')),
  software: v.optional(v.record(v.string(), v.string('the name and version of a program'))),
  startDate: v.optional(v.string('a date')),
  ignoredChecks: v.optional(v.array(v.string('the name of a check'), 'a list of names')),
  ...decisionSchemas,
})

/** The names of the objects in a plan for error messages, by the field that contains them. */
export const PARTS_OF_PLANS: Readonly<Record<string, string>> = {
  plan: 'a plan',
  operations: 'an operation',
  overrides: 'an override',
  delays: 'a delay',
  losses: 'a lost message',
  splits: 'a split write',
  schedule: 'a schedule of this kind',
  nodeDefaults: 'the defaults of Node',
}

const schema = v.object(decisionSchemas)

/**
 * Checks the single decisions of a plan: their numbers must be valid, and the links of delays must exist.
 *
 * @param nodes - all nodes of the run
 * @throws InputError naming the field, what was found, and what is allowed
 */
export function validateDecisions(plan: Plan, nodes: readonly string[], field = ''): void {
  const { overrides, delays, losses, splits, schedule, calm, chanceOf, nodeDefaults } = plan
  const decisions = { overrides, delays, losses, splits, schedule, calm, chanceOf, nodeDefaults }
  if (Object.values(decisions).every((decision) => decision === undefined)) return
  const within = field === '' ? '' : `${field}.`
  const result = v.safeParse(schema, decisions, { abortEarly: true })
  if (!result.success)
    throw schemaError(schema, result.issues[0], { field, whole: 'a plan', parts: PARTS_OF_PLANS })
  const named = [
    ...(delays ?? []).map(({ link }, i) => [link, `delays[${i}]`]),
    ...(losses ?? []).map(({ link }, i) => [link, `losses[${i}]`]),
    ...(splits ?? []).map(({ link }, i) => [link, `splits[${i}]`]),
  ]
  for (const [link, entry] of named) {
    const ends = link.split('>')
    const where = `${within}${entry}.link`
    // A program may connect to itself.
    if (ends.length !== 2 || (ends[0] === ends[1] && !entry.startsWith('splits')))
      throw new InputError(where, `${shown(link)} is not a link from one node to another, such as "n1>n2"`)
    for (const id of ends)
      if (!nodes.includes(withoutTwin(id))) throw unknownWord(where, id, nodes, 'a node of this run')
  }
}

/**
 * Checks that the clients of a plan's operations exist, and that their times are within the run.
 *
 * @throws InputError naming the field, what was found, and what is allowed
 * @public
 */
export function validateOperations(
  operations: readonly PlannedOperation[],
  clients: readonly string[],
  field = 'operations',
): void {
  if (!Array.isArray(operations as unknown))
    throw new InputError(field, `${shown(operations)} is not a list of operations`)
  operations.forEach(({ client, at }, index) => {
    if (!clients.includes(client))
      throw unknownWord(`${field}[${index}].client`, client, clients, 'a client of this run')
    if (!(at >= 0 && at < Infinity)) {
      throw new InputError(`${field}[${index}].at`, `found ${shown(at)}; expected a number of ms, 0 or more`)
    }
  })
}

/** @throws InputError if an operation names a server that does not exist */
export function validateAskedServers(
  operations: Plan['operations'],
  servers: readonly string[],
  field = 'operations',
): void {
  const i = operations.findIndex(({ server }) => server !== undefined && !servers.includes(server))
  if (i !== -1)
    throw unknownWord(`${field}[${i}].server`, operations[i].server, servers, 'a server of this run')
}

/**
 * Generates the plan of a seed for a scenario.
 *
 * @param evenly - whether the nemesis draws from all families with equal weights, if it can, instead of a profile for each run
 * @public
 */
export function drawPlan(options: ScenarioOptions, seed: number, evenly = false): Plan {
  return drawAimedPlan(options, seed, { evenly })
}

type Aim = Pick<NemesisSite, 'evenly' | 'usage' | 'leftOut'>

export function drawAimedPlan(options: ScenarioOptions, seed: number, aim: Aim): Plan {
  const streams = new RandomStreams(seed)
  const { startDate } = options
  return planOf({
    faults: drawFaults(options, streams, aim),
    operations: drawOperations(options, streams),
    ...(typeof startDate === 'object' && { startDate: streams.get('plan/start-date').pick(startDate) }),
  })
}

function drawFaults(options: ScenarioOptions, streams: RandomStreams, aim: Aim): readonly Fault[] {
  const { faults = [], faultModel = defaultFaultModel, duration } = options
  const nodes = faultNames(options)
  if (typeof faults !== 'function') return readFaults(faults, nodes, duration)
  const random = streams.get('plan/faults')
  const streamOf = (kind: FaultKind) => streams.get(`plan/faults/${kind}`)
  const quorum = quorumOf(options)
  return asData(
    faults({
      ...nodes,
      quorum,
      clusterRoles: clusterOf(options.servers.process)?.roles,
      random,
      streamOf,
      duration,
      model: faultModel,
      evenly: false,
      ...aim,
    }),
  )
}

function drawOperations(options: ScenarioOptions, streams: RandomStreams): PlanFields['operations'] {
  const { clients, duration } = options
  if (clients === undefined) return []
  const sites = clientIds(options).map((client) => ({
    client,
    random: streams.get(`plan/operations/${client}`),
    duration,
  }))
  const timetable = timetableOf(clients.workload)
  if (timetable !== undefined) {
    const pending = PendingOperations.of(new Map(sites.map((site) => [site.client, timetable(site)])))
    return pending.length > MOST_EAGER_OPERATIONS ? pending : pending.all()
  }
  const operations = sites.flatMap((site) =>
    clients.workload.draw(site).map(({ at, input }) => ({ client: site.client, at, input })),
  )
  operations.sort((a, b) => a.at - b.at)
  return operations.map((operation, index) => ({ id: index + 1, ...operation }))
}
