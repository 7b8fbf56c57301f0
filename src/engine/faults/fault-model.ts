import { InputError, invalidValue, findSimilarWord, unknownWord } from '../input/index.js'
import { isFaultDefinition } from './custom/definition.js'
import {
  faultFamilies,
  faultKinds,
  getFaultSpec,
  type Fault,
  type FaultFamily,
  type FaultKind,
} from './fault.js'
import { isDriftTooLarge, isShiftTooLarge } from './kinds/clocks.js'
import { machineFaults } from './kinds/machines.js'
import { findTooManyDown } from './most-down.js'

/** The faults that a protocol claims to survive. Its safety is checked only under these faults. @public */
export interface FaultModel {
  readonly survives: readonly FaultKind[]
  /**
   * The largest number of servers that are down at once: crashed, killed, paused, or stopped by a full or damaged disk. Default: any
   * number.
   */
  readonly mostDown?: number
  /**
   * Returns whether a server's process has restarted and has not yet recovered. It counts as down until then: a fault that would exceed
   * `mostDown` is skipped. Default: a server is up as soon as it has restarted.
   */
  readonly isRecovering?: (process: any) => boolean
  /**
   * The maximum clock drift, fast or slow: 0.01 is 1 %. The limit also applies to overlapping drifts. Default: a nemesis draws drifts of up to
   * 0.3, overlapping drifts multiply, and a plan may have any rate.
   */
  readonly mostDrift?: number
  /**
   * The maximum difference between a node's wall clock and the true time, ms. The limit applies to the combined effect of all clock faults.
   * Default: a nemesis moves a clock by up to a minute at a time, and jumps add up.
   */
  readonly mostOffset?: number
  /**
   * Whether some seeds replace the nemesis's random faults by an incident: a fault sequence modelled on a production outage. The property is
   * lost when the model object is copied. @internal
   */
  readonly hasIncidents?: boolean
  /** Returns the checks that this fault model adds to a scenario by default. Typed as `object`, since the engine cannot import `Check`. @internal */
  defaultChecks?(options: object): readonly object[]
  /** Switches optional outage patterns, such as `reconnects`, on or off. The property is lost when the model object is copied. @internal */
  readonly namedIncidents?: { readonly [Name in IncidentName]?: boolean }
}

/** The names of the optional incidents: fault and load patterns that are modelled on production outages. */
export type IncidentName = 'crowds' | 'quietTimes' | 'reconnects'

/**
 * Returns a fault model with all faults except these kinds and families. `new-disk`, `io-error`, `twins` and the machine faults (`exit`,
 * `dns-failure` and so on) are opt-in: name them, as in `onlyFaults(...everyFaultBut('byzantine').survives, 'new-disk')`.
 *
 * @throws InputError for an unknown kind or family
 * @public
 */
export function everyFaultBut(...excluded: readonly (FaultKind | FaultFamily)[]): FaultModel {
  const out = resolveFaultKinds('everyFaultBut', excluded)
  return { survives: faultKinds.filter((kind) => !out.has(kind) && !getFaultSpec(kind).isNew) }
}

/**
 * Returns a fault model with only these kinds and families of faults.
 *
 * @throws InputError for an unknown kind or family
 * @public
 */
export function onlyFaults(...included: readonly (FaultKind | FaultFamily)[]): FaultModel {
  const kinds = resolveFaultKinds('onlyFaults', included)
  return { survives: faultKinds.filter((kind) => kinds.has(kind)) }
}

/**
 * Expands names of fault kinds and families, such as `disks`, to kinds. A family omits opt-in kinds, such as `new-disk`, `twins` and `exit`.
 *
 * @param field - the option name to show in error messages
 * @throws InputError for an unknown name
 */
export function resolveFaultKinds(field: string, names: readonly string[]): ReadonlySet<FaultKind> {
  if (!Array.isArray(names)) throw invalidValue(field, 'an array of fault names, such as ["crash"]', names)
  return new Set(
    (names as readonly string[]).flatMap((name, i): readonly FaultKind[] => {
      if (isFaultDefinition(name))
        throw new InputError(
          `${field}[${i}]`,
          `a fault model names only built-in faults; list "${name.kind}" in the customFaults of the scenario`,
        )
      if (Object.hasOwn(faultFamilies, name))
        return faultFamilies[name as FaultFamily].filter((kind) => !getFaultSpec(kind).isNew)
      const kind = faultKinds.find((known) => known === name)
      if (kind !== undefined) return [kind]
      const known = [...new Set([...faultKinds, ...Object.keys(faultFamilies)])]
      throw unknownWord(`${field}[${i}]`, name, known, 'a kind or family of faults')
    }),
  )
}

const MODEL_LIMIT_KEYS = ['mostDown', 'mostDrift', 'mostOffset']

/** @throws InputError if `model` is not a fault model, or claims to survive an unknown fault @public */
export function validateFaultModel(field: string, model: unknown): void {
  const { survives, mostDown, mostDrift, mostOffset, isRecovering } = (model ?? {}) as Partial<FaultModel>
  if (!Array.isArray(survives))
    throw invalidValue(field, 'a fault model', model, 'Create one with everyFaultBut(…) or onlyFaults(…).')
  for (const [i, kind] of survives.entries())
    if (!faultKinds.includes(kind as FaultKind))
      throw unknownWord(`${field}.survives[${i}]`, kind, faultKinds, 'a kind of fault')
  if (mostDown !== undefined) validateMostDown(`${field}.mostDown`, mostDown)
  if (mostDrift !== undefined && !(typeof mostDrift === 'number' && mostDrift > 0 && mostDrift < 1))
    throw invalidValue(
      `${field}.mostDrift`,
      'a number above 0 and below 1, such as 0.01 for 1 %',
      mostDrift,
      'For exact clocks, leave "clock-drift" out of the model.',
    )
  if (mostOffset !== undefined) validateMostOffset(`${field}.mostOffset`, mostOffset)
  for (const name of Object.keys(model as object))
    if (!MODEL_LIMIT_KEYS.includes(name) && findSimilarWord(name, MODEL_LIMIT_KEYS) !== undefined)
      throw unknownWord(field, name, MODEL_LIMIT_KEYS, 'a limit of a fault model')
  if (isRecovering !== undefined && typeof isRecovering !== 'function')
    throw invalidValue(
      `${field}.isRecovering`,
      "a function, such as (server) => server.status === 'recovering'",
      isRecovering,
    )
}

function validateMostOffset(field: string, mostOffset: number): void {
  if (!(Number.isFinite(mostOffset) && mostOffset > 0))
    throw invalidValue(
      field,
      'a positive number of milliseconds',
      mostOffset,
      'For exact clocks, leave "clocks" out of the model.',
    )
}

/** @throws InputError if `mostDown` is not a non-negative integer */
export function validateMostDown(field: string, mostDown: unknown): void {
  if (!(Number.isInteger(mostDown) && (mostDown as number) >= 0))
    throw invalidValue(field, 'a non-negative integer', mostDown)
}

/**
 * Returns the kinds of faults in a plan that are outside the model, without duplicates: all kinds that the model does not name, and the
 * kind of the first fault with which too many servers may be down.
 *
 * @param servers - the nodes to which the model's `mostDown` limit applies
 * @public
 */
export function outsideModel(
  faults: readonly Fault[],
  model: FaultModel,
  servers: readonly string[] = [],
): FaultKind[] {
  const { survives, mostDown } = model
  const kinds = [...new Set([...faults.map((fault) => fault.fault), ...faults.flatMap(listImpliedKinds)])]
  const tooMany = mostDown === undefined ? undefined : findTooManyDown(faults, mostDown, servers)
  const tooLarge = faults.filter(
    (fault) => isDriftTooLarge(fault, model.mostDrift) || isShiftTooLarge(fault, model.mostOffset),
  )
  return kinds.filter(
    (kind) =>
      !isKindAllowed(kind, survives) ||
      kind === tooMany?.fault.fault ||
      tooLarge.some(({ fault }) => fault === kind),
  )
}

const listImpliedKinds = (fault: Fault): FaultKind[] =>
  [getFaultSpec(fault.fault)?.implies?.(fault) ?? []].flat() as FaultKind[]

/** Returns whether a fault model allows a fault kind. Admin commands, configuration values and custom faults are always allowed. */
const isKindAllowed = (kind: FaultKind, survives: readonly FaultKind[]): boolean =>
  kind === 'operate' || kind === 'setting' || kind === 'custom' || survives.includes(kind)

/**
 * Returns whether a hand-written plan may use a fault kind that the fault model omits only to keep it out of random generation. That is true
 * of machine faults, such as `dns-failure`, and of all opt-in (`isNew`) kinds under the default model.
 */
const isAllowedInWrittenPlan = (kind: FaultKind, model: FaultModel): boolean =>
  Object.hasOwn(machineFaults, kind) || (model === defaultFaultModel && getFaultSpec(kind).isNew === true)

/**
 * Rejects a plan with faults that the protocol does not claim to survive. Machine faults, such as `exit` or `dns-failure`, are always allowed.
 *
 * @param servers - the nodes to which the model's `mostDown` limit applies
 * @throws InputError naming the first such fault.
 * @public
 */
export function refuseOutsideModel(
  faults: readonly Fault[],
  model: FaultModel,
  servers: readonly string[] = [],
): void {
  const { survives, mostDown } = model
  const index = faults.findIndex(
    ({ fault }) => !isKindAllowed(fault, survives) && !isAllowedInWrittenPlan(fault, model),
  )
  if (index >= 0)
    throw new InputError(
      `faults[${index}].fault`,
      `"${faults[index].fault}" is outside the fault model of this scenario, which claims to survive ${survives.join(', ')}; name it in the scenario's faultModel to allow it`,
    )
  for (const [i, fault] of faults.entries())
    for (const kind of listImpliedKinds(fault))
      if (!survives.includes(kind))
        throw new InputError(
          `faults[${i}]`,
          `this "${fault.fault}" also acts as "${kind}", which is outside the fault model of this scenario; name it in the scenario's faultModel to allow it`,
        )
  const fast = faults.findIndex((fault) => isDriftTooLarge(fault, model.mostDrift))
  if (fast >= 0)
    throw invalidValue(
      `faults[${fast}].rate`,
      `within ${model.mostDrift} of 1`,
      (faults[fast] as { rate?: number }).rate,
      "Change the rate, or raise mostDrift in the scenario's faultModel.",
    )
  const far = faults.findIndex((fault) => isShiftTooLarge(fault, model.mostOffset))
  if (far >= 0)
    throw invalidValue(
      `faults[${far}].by`,
      `between -${model.mostOffset} and ${model.mostOffset}`,
      (faults[far] as { by?: number }).by,
      "Change it, or raise mostOffset in the scenario's faultModel.",
    )
  const tooMany = mostDown === undefined ? undefined : findTooManyDown(faults, mostDown, servers)
  if (tooMany === undefined) return
  const { fault, down } = tooMany
  throw new InputError(
    'faults',
    `with "${fault.fault}" at ${fault.at} ms, ${down.join(', ')} may be down at once; the fault model of this scenario allows ${mostDown} (mostDown)`,
  )
}

/** The fault model of most protocols: no Byzantine nodes, and disks that keep all flushed writes. @public */
export const defaultFaultModel: FaultModel = everyFaultBut(
  'byzantine',
  'lying-flush',
  'lost-record',
  'corrupt-record',
)
