import type { Operation, Outcome } from '../../../checks/history/index.js'
import { markAsCommand } from '../../../checks/history/command-marks.js'
import type { ValueKeyEncoder } from './keys.js'
import type { ClientEvent } from './handler-execution.js'

/**
 * A client operation in a model-checked history. Instead of timestamps it has `after`: for each client, how many of its operations had
 * ended when this one began. Checkers need no more than that, and equivalent interleavings then give the same state.
 */
interface ExploredOperation {
  readonly input: unknown
  readonly after: readonly number[]
  readonly outcome?: Outcome
  readonly output?: unknown
}

/** The operations of the clients and their outcomes. */
export class ClientHistory {
  private operationList: readonly Operation[] | null = null
  /** Caches the histories that result from appending one client event to this history, by client and event. */
  readonly next = new Map<string, ClientHistory>()

  constructor(
    readonly index: number,
    private readonly clients: readonly string[],
    readonly operations: readonly (readonly ExploredOperation[])[],
    private readonly isOperatorCommand?: (input: unknown) => boolean,
  ) {}

  /** Returns the history in the format of the consistency checkers. Its made-up times preserve which operations ended before others began. */
  recorded(): readonly Operation[] {
    return (this.operationList ??= this.record())
  }

  private record(): readonly Operation[] {
    const begun = this.operations.flatMap((clientOperations, client) =>
      clientOperations.map((operation, n) => ({ operation, client, n, before: sum(operation.after) })),
    )
    const moments = begun.map(({ before }) => before)
    const end = Math.max(0, ...moments) + 1
    const ended = (client: number, n: number): number => {
      const followers = begun.filter(({ operation }) => operation.after[client] > n)
      return Math.min(end, ...followers.map(({ before }) => before)) - 0.5
    }
    return begun
      .sort((a, b) => a.before - b.before || a.client - b.client)
      .map(({ operation, client, n, before }, id) => {
        const { input, outcome, output } = operation
        const incarnations = this.operations[client]
          .slice(0, n)
          .filter((earlier) => earlier.outcome === 'info').length
        const name = this.clients[client]
        return {
          id,
          process: incarnations === 0 ? name : `${name}.${incarnations}`,
          input,
          invoked: before,
          ...(this.isOperatorCommand?.(input) && markAsCommand(input)),
          ...(outcome !== undefined && { outcome, output, completed: ended(client, n) }),
        }
      })
  }
}

const HISTORY_BYTES = 1000

/** Interns client histories, so that equal histories share one object and index. */
export class ClientHistories {
  readonly none: ClientHistory
  readonly all: ClientHistory[] = []
  private readonly known = new Map<string, ClientHistory>()

  constructor(
    private readonly clients: readonly string[],
    private readonly keys: ValueKeyEncoder,
    private readonly isOperatorCommand?: (input: unknown) => boolean,
  ) {
    this.none = this.of(clients.map(() => []))
  }

  after(history: ClientHistory, client: number, events: readonly ClientEvent[]): ClientHistory {
    for (const event of events) {
      const key = `${client}${event.kind === 'invoke' ? 'i' : event.outcome}${this.keys.of(event.kind === 'invoke' ? event.input : event.output)}`
      let next = history.next.get(key)
      if (next === undefined) history.next.set(key, (next = this.of(this.extended(history, client, event))))
      history = next
    }
    return history
  }

  private extended(
    { operations }: ClientHistory,
    client: number,
    event: ClientEvent,
  ): readonly (readonly ExploredOperation[])[] {
    const own = [...operations[client]]
    if (event.kind === 'invoke') {
      const over = operations.map(
        (clientOperations) => clientOperations.filter(({ outcome }) => outcome !== undefined).length,
      )
      own.push({ input: event.input, after: over })
    } else {
      const { outcome, output } = event
      own.push({ ...own.pop()!, outcome, output })
    }
    return operations.map((clientOperations, i) => (i === client ? own : clientOperations))
  }

  /** Returns the interned history for these operations, which are given as one array per client. */
  of(operations: readonly (readonly ExploredOperation[])[]): ClientHistory {
    const key = this.keys.of(operations)
    let history = this.known.get(key)
    if (history === undefined) {
      history = new ClientHistory(this.known.size, this.clients, operations, this.isOperatorCommand)
      this.known.set(key, history)
      this.all.push(history)
      this.keys.countEntry(key, HISTORY_BYTES)
    }
    return history
  }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, n) => total + n, 0)
