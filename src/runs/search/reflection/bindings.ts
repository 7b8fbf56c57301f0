/**
 * Turns variables of closures and private fields into slots. Only code inside their scope can assign them, so a breakpoint creates their
 * accessors when a run calls a function of that scope. No function is called for this purpose.
 */
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { mainRealm } from '../../../engine/kernel/guard/host.js'
import { InspectorSession } from '../../../engine/kernel/guard/inspector-session.js'
import { getSource } from './closures.js'
import type { Outliving } from './outer-state.js'
import { ScopeInspector } from './scopes.js'
import { type Accessors, createValueSlot, type Slot } from './slots.js'

/** A variable, or a private field of one object. */
export interface Binding {
  readonly label: Outliving
  /** The file of the code that can assign it. */
  readonly file: string
  /** The name of the variable, or `#field`. */
  readonly key: string
  /** A function that refers to the variable, or the object with the field. */
  readonly holder: object
  /** The functions in whose scope it may be. */
  readonly functions: object[]
  readonly initial: unknown
  /** Whether its scope exists only once. */
  readonly isOfModule?: boolean
}

/** Evaluates an expression in the scope of a function. */
export type Evaluate = (expression: string) => unknown

/** The number of calls of a function after which its scope is no longer sought. Other closures of the same code hit its breakpoint too. */
const MAX_HITS = 50

let hooks = 0

/** Breakpoints that report the scopes of functions when these are called. */
export class ScopeBreakpoints {
  private readonly session = new InspectorSession()
  // A condition runs in the callee's scope, where only a global with a unique name is sure to be visible.
  private readonly hook = `seedbed$scopes${hooks++}`

  /** @param onCall - gets the source text of the function. Returns whether further calls are of interest */
  constructor(functions: readonly object[], onCall: (source: string, evaluate: Evaluate) => boolean) {
    const hits = functions.map(() => 0)
    const removers = functions.map((code, i) =>
      this.session.evaluateOnCall(code, `${this.hook}(${i}, (seedbed$code) => eval(seedbed$code))`),
    )
    const value = (i: number, evaluate: Evaluate): void =>
      outsideHandlers(() => {
        if (!onCall(getSource(functions[i]), evaluate) || ++hits[i] >= MAX_HITS) removers[i]()
      })
    for (const realm of [globalThis, mainRealm])
      Object.defineProperty(realm, this.hook, { value, configurable: true })
  }

  /** Assigns a variable, even a constant, in the scope of `evaluate`. */
  assignConstant(evaluate: Evaluate, name: string, value: unknown): void {
    this.session.assignInPause(() => evaluate('debugger'), name, value)
  }

  close(): void {
    this.session.close()
    for (const realm of [globalThis, mainRealm]) Reflect.deleteProperty(realm, this.hook)
  }
}

/** Returns the value that a binding has now. */
export function readBinding({ key, holder }: Binding, scopes: ScopeInspector): unknown {
  if (key.startsWith('#')) return scopes.hiddenFieldsOf(holder).find(([name]) => name === key)?.[1]
  return scopes.closureOf(holder).scopes.find((scope) => Object.hasOwn(scope, key))?.[key]
}

/** Reports the slot of each binding when it becomes accessible, until the breakpoints are closed. */
export function captureBindings(
  bindings: readonly Binding[],
  onSlot: (slot: Slot) => void,
): ScopeBreakpoints {
  const pending = new Set(bindings)
  const bySource = new Map<string, Binding[]>()
  for (const binding of bindings)
    for (const source of binding.functions.map(getSource))
      bySource.set(source, [...(bySource.get(source) ?? []), binding])

  const capture = (binding: Binding, evaluate: Evaluate): void => {
    const accessors = createAccessors(binding, evaluate)
    const similar = [...pending].filter(({ key }) => key === binding.key)
    const same = accessors && listAccessed(accessors, similar)
    // It is a constant, or a local variable hides it. Other functions may still reach a private field or the variable of a module.
    if (same === undefined && !binding.key.startsWith('#') && !binding.isOfModule) pending.delete(binding)
    for (const one of same ?? []) pending.delete(one)
    if (same?.length) onSlot(createValueSlot(same[0].label, accessors!, same[0].initial))
  }
  return new ScopeBreakpoints(
    [...new Set(bindings.flatMap(({ functions }) => functions))],
    (source, evaluate) => {
      const sought = bySource.get(source)!
      for (const binding of sought) if (pending.has(binding)) capture(binding, evaluate)
      // A further call can be that of another closure, but has the same module.
      const left = sought.filter((binding) => pending.has(binding) && !binding.isOfModule)
      bySource.set(source, left)
      return left.length > 0
    },
  )
}

/** Returns undefined if the scope cannot read and assign that name. */
function createAccessors({ key, holder }: Binding, evaluate: Evaluate): Accessors | undefined {
  const place = key.startsWith('#') ? `seedbed$holder.${key}` : key
  try {
    const create = evaluate(
      `(seedbed$holder) => ({ get: () => ${place}, set: (seedbed$value) => { ${place} = seedbed$value } })`,
    ) as (holder: object) => Accessors
    const accessors = create(holder)
    accessors.set(accessors.get())
    return accessors
  } catch {
    return undefined
  }
}

/** Returns the bindings that show a value which is assigned through the accessors. */
function listAccessed({ get, set }: Accessors, bindings: readonly Binding[]): Binding[] {
  const [before, mark] = [get(), {}]
  set(mark)
  const found = ScopeInspector.use((scopes) => bindings.filter((one) => readBinding(one, scopes) === mark))
  set(before)
  return found ?? []
}
