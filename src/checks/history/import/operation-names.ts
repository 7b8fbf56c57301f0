/** The operations of each built-in model, each with its names in other tools. */
const OPERATION_ALIASES: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  register: { read: ['r', 'get', 'load'], write: ['w', 'put', 'set', 'store'] },
  'cas-register': {
    read: ['r', 'get', 'load'],
    write: ['w', 'put', 'set', 'store'],
    cas: ['compare-and-set', 'compare-and-swap'],
  },
  kv: {
    get: ['read', 'r', 'load'],
    put: ['write', 'w', 'set', 'store'],
    append: [],
    delete: ['del', 'remove'],
    cas: ['compare-and-set', 'compare-and-swap'],
  },
  counter: { add: [], 'add-and-get': [], read: ['r', 'get'] },
  set: { add: ['insert', 'put'], remove: ['delete', 'del'], contains: ['has'], read: ['r', 'get'] },
  queue: {
    enqueue: ['enq', 'offer', 'push', 'put', 'send'],
    dequeue: ['deq', 'poll', 'pop', 'take', 'receive'],
  },
  stack: { push: ['put'], pop: ['take'] },
  'priority-queue': {
    insert: ['add', 'enqueue', 'push', 'put', 'offer'],
    extract: ['extract-min', 'remove-min', 'delete-min', 'dequeue', 'pop', 'poll', 'take'],
  },
  mutex: { acquire: ['lock'], release: ['unlock'] },
  'set-full': { add: ['insert', 'put', 'broadcast'], read: ['r', 'get'] },
  'append-log': { append: ['write', 'w'], read: ['r', 'get'] },
}

/** The steps of transactions, each with its names in other tools. */
const STEP_ALIASES: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  'multi-register': { r: ['read', 'get'], w: ['write', 'put', 'set'] },
  'rw-register': { r: ['read', 'get'], w: ['write', 'put', 'set'] },
  'list-append': { r: ['read', 'get'], append: ['a'] },
}

const MODEL_ALIASES: Readonly<Record<string, string>> = {
  'unordered-queue': 'queue',
  'total-queue': 'queue',
  'fenced-lock': 'mutex',
  'counter-bounds': 'counter',
}

/**
 * Operations that return data, such as reads. Their completion's value is the response even if it equals the invocation's value, whereas
 * for a write that would be just an echo of the request.
 */
const OPERATIONS_WITH_OUTPUT = new Set([
  ...['read', 'r', 'get', 'load', 'txn', 'add-and-get', 'acquire', 'contains'],
  ...[
    'dequeue',
    'deq',
    'poll',
    'pop',
    'take',
    'receive',
    'extract',
    'extract-min',
    'remove-min',
    'delete-min',
  ],
])

/** Returns whether the completion of an operation carries a response of the system, and not a copy of the request. */
export function hasResponseValue(f: string): boolean {
  return OPERATIONS_WITH_OUTPUT.has(f)
}

/** Translates operation names of other tools to those of a built-in model. Unknown names stay. */
export class OperationNames {
  private readonly operations: ReadonlyMap<string, string>
  private readonly steps: ReadonlyMap<string, string>

  constructor(model: string) {
    this.operations = invertAliases(OPERATION_ALIASES[MODEL_ALIASES[model] ?? model])
    this.steps = invertAliases(STEP_ALIASES[model])
  }

  operation(f: string): string {
    return this.operations.get(f) ?? this.operations.get(toKebabCase(f)) ?? f
  }

  /** Renames the steps of a transaction, such as `['read', 'x', 1]` to `['r', 'x', 1]`. Returns other values unchanged. */
  transaction(value: unknown): unknown {
    if (this.steps.size === 0 || !Array.isArray(value)) return value
    return value.map((step: unknown) =>
      Array.isArray(step) && typeof step[0] === 'string'
        ? [this.steps.get(toKebabCase(step[0])) ?? step[0], ...(step.slice(1) as unknown[])]
        : step,
    )
  }
}

function invertAliases(known: Readonly<Record<string, readonly string[]>> = {}): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(known).flatMap(([own, others]) => [own, ...others].map((other) => [other, own] as const)),
  )
}

/** Normalises the spelling: `compareAndSet`, `compare_and_set` and `:compare-and-set` are the same name. */
function toKebabCase(name: string): string {
  return name
    .replace(/^:/, '')
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .replaceAll('_', '-')
    .toLowerCase()
}
