/** Tries each snapshot on a spare state machine, so that no log is replaced by a snapshot that loses state. */
import type { Env } from 'seedbed'
import { decodeSnapshot, encodeSnapshot, rejectionOf } from '../../src/engine/kernel/internal.js'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import { sameJson } from '../state-machines/machines.js'
import { MODEL_HINT } from '../common/consensus-rules.js'
import { asTestMistake, InputError } from '../../src/engine/input/input-error.js'

interface Settings {
  readonly stateMachine: () => StateMachine
  readonly snapshotThreshold: number
}

/** The fewest entries between two trials of a snapshot that was refused. */
const PAUSE = 100

// Both are kept by the server's own state machine. They are no state of a server: an exploration copies servers without them.
const spares = new WeakMap<StateMachine, StateMachine>()
const refusedAt = new WeakMap<StateMachine, number>()

/** Returns the state machine of a server. Its spare is made first, because an application may keep the latest one for itself. @internal */
export function newStateMachine({ stateMachine, snapshotThreshold }: Settings): StateMachine {
  const spare = snapshotThreshold > 0 ? stateMachine() : undefined
  const machine = stateMachine()
  if (typeof machine?.apply !== 'function' || typeof machine === 'function') {
    const hint = 'init' in Object(machine) ? ` ${MODEL_HINT}` : ''
    throw asTestMistake(
      new InputError(
        'stateMachine',
        `stateMachine must return an object with the methods apply, snapshot and restore.${hint}`,
        '',
      ),
    )
  }
  if (spare !== undefined) spares.set(machine, spare)
  return machine
}

/** The parts of a snapshot that its text does not keep, by their paths: the name of their class, and their content. */
type Instances = Map<string, readonly [kind: string, content: Json]>

function hasMethods(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false
  return Reflect.ownKeys(prototype).length > 1 || hasMethods(prototype)
}

/** Returns a deep copy of a value as plain data, and collects its instances. */
function copyOf(value: unknown, path: string[], instances: Instances): Json {
  const instance = (kind: string, content: Json): Json => {
    instances.set(path.join('.'), [kind, content])
    return [kind, content]
  }
  if (typeof value === 'function' || typeof value === 'symbol') return instance(value.constructor.name, null)
  if (typeof value !== 'object' || value === null) return value as Json
  const tag = Object.prototype.toString.call(value).slice(8, -1)
  if (tag === 'Uint8Array') return Uint8Array.prototype.slice.call(value) as unknown as Json
  if (tag === 'Date') return instance(tag, Number(value))
  if ('toJSON' in value && typeof value.toJSON === 'function')
    return copyOf((value as { toJSON(): unknown }).toJSON(), path, instances)
  if (Array.isArray(value) || !hasMethods(value)) return copyOfFields(value, path, instances)
  if (!(Symbol.iterator in value))
    return instance(value.constructor.name, copyOfFields(value, path, new Map()))
  // `restore` may fill a Map or a Set in another order.
  const items = Array.from(value as Iterable<unknown>, (item) =>
    encodeSnapshot([copyOf(item, [], new Map())]),
  )
  return instance(value.constructor.name, items.sort())
}

function copyOfFields(value: object, path: string[], instances: Instances): Json {
  const copyOfField = (field: unknown, key: string | number): Json => {
    if (typeof field === 'string' || typeof field === 'number') return field
    path.push(String(key))
    const copy = copyOf(field, path, instances)
    path.pop()
    return copy
  }
  if (Array.isArray(value)) return Array.from(value, copyOfField)
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, copyOfField(field, key)]))
}

/** A snapshot, with its copy and its instances. */
interface Survey {
  readonly state: Json
  readonly copy: Json
  readonly instances: Instances
}

function survey(machine: StateMachine): Survey {
  const state = machine.snapshot()
  const instances = new Map() as Instances
  return { state, copy: copyOf(state, [], instances), instances }
}

/**
 * Restores the state of a machine on its spare. A snapshot may contain more than plain data, if `restore` builds the same again.
 *
 * @throws TypeError if a part is lost; any error of `restore`
 */
function tryOnSpare(machine: StateMachine, settings: Settings, { state, copy, instances }: Survey): void {
  if (instances.size === 0) return spares.get(machine)?.restore(copy)
  const spare = spares.get(machine) ?? settings.stateMachine()
  spare.restore((decodeSnapshot(encodeSnapshot([state])) as Json[])[0])
  const restored = survey(spare).instances
  for (const [path, instance] of instances)
    if (!sameJson(instance, restored.get(path) ?? null))
      throw new TypeError(
        `found an instance of ${instance[0]} ${path === '' ? 'as a whole' : `at "${path}"`}, which restore does not build again; expected plain data`,
      )
}

/**
 * Returns whether a snapshot of the machine may replace the log up to an index. If not, a simulation fails. A real server logs the
 * reason, and keeps its log.
 * @internal
 */
export function isRestorable(env: Env, machine: StateMachine, settings: Settings, index: number): boolean {
  if (index < (refusedAt.get(machine) ?? -Infinity) + Math.max(PAUSE, settings.snapshotThreshold))
    return false
  const before = survey(machine)
  try {
    tryOnSpare(machine, settings, before)
    return true
  } catch (cause) {
    const text = `the snapshot of the state machine cannot be restored, so it does not replace the log: ${(cause as Error)?.message}`
    const error = new TypeError(text, { cause })
    // Two machines may share their state. Then the trial has damaged that of the server.
    if (!sameJson(before.copy, survey(machine).copy)) throw error
    rejectionOf(env, error)
    refusedAt.set(machine, index)
    return false
  }
}

/** Returns whether the spare of a machine, if there is one, restores the snapshot of another server without an error. @internal */
export function spareRestores(machine: StateMachine, data: string): boolean {
  try {
    spares.get(machine)?.restore((decodeSnapshot(data) as { state: Json }).state)
    return true
  } catch {
    return false
  }
}
