/** Reads the pairs `[key value]` that Jepsen's `independent` writes as the values of events. */
import { toKeyName } from '../key-name.js'
import { sameValue } from '../same-value.js'
import { ECHOING_OPERATIONS } from './completion-mismatch.js'
import { formatEventValue, type HistoryEvent, isTransaction } from './history-event.js'
import { hasResponseValue } from './operation-names.js'

type Pair = readonly [key: unknown, value: unknown]

/** The models and checks in which an operation with any `f` may consist of steps. */
const MODELS_WITH_STEPS: readonly unknown[] = ['list-append', 'rw-register', 'long-fork', 'log-offsets']

const hasSteps = (f: string, model: string | undefined): boolean =>
  f === 'txn' || MODELS_WITH_STEPS.includes(model)

/** Returns the value of an event as a pair, if it is one. A compare-and-set may also have the form `[key from to]`. */
function toPair({ f, value }: HistoryEvent): Pair | undefined {
  if (!Array.isArray(value)) return undefined
  if (f === 'cas' && value.length === 3) return [value[0], value.slice(1)]
  return value.length === 2 ? (value as unknown as Pair) : undefined
}

/** Finds out from the requests of a history whether its values are pairs `[key value]`. */
export class IndependentKeyDetector {
  /** The latest request of each process. */
  private readonly requests = new Map<unknown, Pair>()
  /** Whether each key is a collection. */
  private readonly keyKinds = new Set<boolean>()
  private hasPlainValue = false
  /** Whether a request makes sense only with a key: `:read [3 nil]`, `:cas [3 [0 1]]`. */
  private hasKeyedRequest = false
  /** Whether a request can be read in both ways, such as a read that is invoked with its response. */
  private hasAmbiguousRequest = false
  private hasChangedKey = false

  constructor(private readonly model: string | undefined) {}

  /** Whether the result is `no`, and no later event can change it. */
  get isRuledOut(): boolean {
    return this.hasPlainValue
  }

  get result(): 'yes' | 'no' | 'unclear' {
    if (this.hasPlainValue) return 'no'
    if (this.hasKeyedRequest) return 'yes'
    return this.hasAmbiguousRequest && !this.hasChangedKey && this.keyKinds.size === 1 ? 'unclear' : 'no'
  }

  add(event: HistoryEvent): void {
    const { type, process, f, value } = event
    // Some histories of transactions have only completions.
    if (type === 'invoke' || (f === 'txn' && this.requests.size === 0)) this.addRequest(event)
    else if (type === 'ok' && Array.isArray(value)) this.addResponse(f, this.requests.get(process), value)
  }

  private addResponse(f: string, request: Pair | undefined, response: readonly unknown[]): void {
    if (!sameValue(response[0], request?.[0])) this.hasChangedKey = true
    // A write of a plain pair would repeat it, so `:add [3 7]` that returns `[3 true]` has a key.
    else if (ECHOING_OPERATIONS.has(f) && !sameValue(response, request)) this.hasKeyedRequest = true
  }

  private addRequest(event: HistoryEvent): void {
    const { f } = event
    const [key = null, value] = toPair(event) ?? []
    const isCollection = typeof key === 'object'
    if (event.type === 'invoke') this.requests.set(event.process, [key, value])
    this.keyKinds.add(isCollection)
    if (key === null || event.key !== undefined) this.hasPlainValue = true
    else if (f === 'cas') {
      if (!Array.isArray(value)) this.hasPlainValue = true
      // `[[1 2] [3 4]]` may also replace one vector with another.
      else if (isCollection && (event.value as unknown[]).length === 2) this.hasAmbiguousRequest = true
      else this.hasKeyedRequest = true
    } else if (hasSteps(f, this.model) && isTransaction(value)) this.hasKeyedRequest = true
    else if (f === 'txn') this.hasPlainValue = true
    else if (value === null) this.hasKeyedRequest = true
    else if (hasResponseValue(f) && !isTransaction(event.value)) this.hasAmbiguousRequest = true
  }
}

/** Moves the key out of each pair: `{ f: 'write', value: [3, 7] }` becomes `{ f: 'write', key: 3, value: 7 }`. */
export class IndependentKeySplitter {
  /** The key of the latest request of each process. */
  private readonly keys = new Map<unknown, unknown>()
  /** Whether events have their keys in the field `key` instead. The first one decides. */
  private hasKeyField: boolean | undefined

  constructor(private readonly model: string | undefined) {}

  /** @throws Error if a request is not a pair, or a response is another array */
  split(event: HistoryEvent): HistoryEvent {
    const { type, process, f, value, output } = event
    const pair = toPair(event)
    this.hasKeyField ??=
      event.key !== undefined && (pair === undefined || (f === 'cas' && !Array.isArray(pair[1])))
    if (this.hasKeyField) return event
    if (pair === undefined) {
      if (type === 'invoke' || (type === 'ok' && Array.isArray(value) && output === undefined))
        throw new Error(`independent: expected a value of [key value], found ${formatEventValue(value)}`)
      if (output === undefined) return event
      return { ...event, output: this.scopeSteps(f, this.keys.get(process), output) }
    }
    const [key, inner] = pair
    if (type === 'invoke') this.keys.set(process, key)
    // The value of a `fail` or an `info` may be an error instead.
    else if (type !== 'ok' && this.keys.has(process) && !sameValue(key, this.keys.get(process))) return event
    return { ...event, key, value: this.scopeSteps(f, key, inner), output: this.scopeSteps(f, key, output) }
  }

  /**
   * Prefixes the key of each step with the independent key, so that transactions of different keys share no register: `[3 [[:r :x 1]]]`
   * has the step `['r', '3/x', 1]`. The steps of a log stay, because a poll has its keys in the response.
   */
  private scopeSteps(f: string, key: unknown, steps: unknown): unknown {
    if (!hasSteps(f, this.model) || !isTransaction(steps)) return steps
    return steps.map((step) =>
      step.length < 2 || step[0] === 'send' || step[0] === 'poll'
        ? step
        : [step[0], `${toKeyName(key)}/${toKeyName(step[1])}`, ...step.slice(2)],
    )
  }
}
