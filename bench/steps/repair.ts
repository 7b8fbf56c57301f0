import type { Env, Mutant, ProcessFactory, Scenario } from 'seedbed'
import { CircuitBreaker, transitions } from 'seedbed/protocols/circuit-breaker'
import { createProcess } from '../../src/engine/kernel/index.js'
import { adapted } from '../../src/runs/scenario/adaptable.js'
import type { Failure } from './failures.js'
import { replaceServerFactory } from '../../src/runs/scenario/factory-traits.js'

/** Called whenever the faulty code is about to run. Returns whether the correct code runs instead. */
export type IsRepaired = () => boolean

type Method = (this: unknown, ...args: unknown[]) => unknown
type Methods = Record<string, Method>

/** The properties that `adaptable` adds to a process factory. */
interface Adapted {
  readonly classes?: object
  readonly options?: { readonly resource?: () => object }
}

/**
 * Overrides that run once, while a process is constructed. Their repair would last for the whole run and make its start guilty. They stay
 * faulty, and the objects that they return get the switch instead.
 */
const CONFIGURING = new Set(['makeBreaker', 'opened', 'callTimeout'])

/** Calls `use` with a version of the failure whose code can switch between faulty and correct at any time. */
export async function withRepairSwitch<T>(
  failure: Failure,
  isRepaired: IsRepaired,
  use: (switchable: Failure) => Promise<T>,
): Promise<T> {
  const { mutant, scenario } = failure
  if (mutant === undefined) return use({ ...failure, scenario: switchFlaw(scenario, isRepaired) })
  const prototypes = findMutatedPrototypes(failure, mutant)
  const originals = prototypes.map((prototype) => Object.getOwnPropertyDescriptors(prototype))
  for (const prototype of prototypes) switchOverrides(prototype, isRepaired)
  try {
    return await use(failure)
  } finally {
    for (const [i, prototype] of prototypes.entries()) Object.defineProperties(prototype, originals[i])
  }
}

/** Returns the prototypes of the classes that a mutant adds to its scenario. */
function findMutatedPrototypes({ scenario, parameters }: Failure, mutant: Mutant): Methods[] {
  const own = scenario.options({ ...scenario.parameters, ...parameters }).servers.process
  const before = prototypesOf(own as Adapted)
  return prototypesOf(adapted(own, mutant.server) as Adapted).filter((one) => !before.includes(one))
}

function prototypesOf({ classes = {}, options }: Adapted): Methods[] {
  const all = (typeof classes === 'function' ? [classes] : Object.values(classes)) as { prototype: Methods }[]
  const resource = options?.resource?.()
  const prototypes = all.filter(Boolean).map(({ prototype }) => prototype)
  return resource === undefined ? prototypes : [...prototypes, Object.getPrototypeOf(resource) as Methods]
}

/** Makes each override of a class call the method of its parent while the code is repaired. */
function switchOverrides(prototype: Methods, isRepaired: IsRepaired): void {
  const parent = Object.getPrototypeOf(prototype) as Methods
  for (const name of Object.getOwnPropertyNames(prototype)) {
    if (name === 'constructor' || !(name in parent)) continue
    const faulty = prototype[name]
    prototype[name] = function (...args) {
      if (CONFIGURING.has(name)) return switchPart(faulty.apply(this, args), isRepaired)
      return (isRepaired() ? parent[name] : faulty).apply(this, args)
    }
  }
}

/** Adds the switch to an object that a process creates: to the overrides of its subclass, and to the transition table of a breaker. */
function switchPart(part: unknown, isRepaired: IsRepaired): unknown {
  if (typeof part !== 'object' || part === null) return part
  switchOverrides(Object.getPrototypeOf(part) as Methods, isRepaired)
  if (part instanceof CircuitBreaker && Reflect.get(part, 'table') !== transitions)
    switchField(part, 'table', transitions, isRepaired)
  return part
}

function switchField(object: object, field: string, correct: unknown, isRepaired: IsRepaired): void {
  if (!Object.hasOwn(object, field)) return
  const faulty: unknown = Reflect.get(object, field)
  Object.defineProperty(object, field, { enumerable: false, get: () => (isRepaired() ? correct : faulty) })
}

/** The fields in which the processes of flaws keep the parameter `fixed`, and their values in the correct code. */
const FIXED_FIELDS = { fixed: true, acceptPromises: true, bug: '' }

function switchFlaw(scenario: Scenario, isRepaired: IsRepaired): Scenario {
  const wrap = <F extends ProcessFactory>(factory: F): F => {
    const create = (env: Env) => {
      const process = createProcess(factory, env)
      for (const [field, correct] of Object.entries(FIXED_FIELDS))
        switchField(process, field, correct, isRepaired)
      return process
    }
    return Object.assign(create, factory)
  }
  const options: Scenario['options'] = (parameters) => {
    const parts = scenario.options(parameters)
    const { servers, clients } = parts
    return {
      ...parts,
      servers: replaceServerFactory(servers, wrap(servers.process)),
      ...(clients && { clients: { ...clients, process: wrap(clients.process) } }),
    }
  }
  return { ...scenario, options }
}
