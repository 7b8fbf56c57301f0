/** Repeats a run of a lab, and observes what passes between the solution and the lab's own code. */
import type { Check, MessageView, RunEnd } from '../../checks/check/index.js'
import { createProcess, type Env, type Process, type ProcessFactory } from '../../engine/kernel/index.js'
import { run, type RunResult } from '../../runs/run/index.js'
import type { Scenario, ScenarioOptions } from '../../runs/scenario/index.js'
import { isConversation, type Talk } from './conversation.js'

export type Test = (server: ProcessFactory) => Scenario

type Method = (...given: never[]) => unknown

interface Changes {
  /** The number of the read that gets a stand-in instead of the solution's value. */
  readonly replacedRead?: number
  /** The factor by which checks wait longer. */
  readonly patience?: number
}

/** Values with all members that data can have. `JSON.stringify` reads the `toJSON` of a date. */
const DATA: readonly object[] = [Array, String, Number, Map, Set, Date].map(
  ({ prototype }) => prototype as object,
)

/** Returns the innermost frames of an error that have a line and a column. */
export const listPositions = (error: unknown): string[] =>
  String((Object(error) as Partial<Error>).stack).match(/[^\s(@]+:\d+:\d+(?=\)?$)/gm) ?? []

export class ObservedRun {
  /** The nodes that run the solution. */
  readonly nodes = new Set<string>()
  /** The errors that have left a method or a getter of the solution. */
  readonly solutionErrors = new Set<unknown>()
  /** The errors with which calls to the solution have failed. */
  readonly callErrors = new Set<unknown>()
  /** The first error that has left a script, a handler of the lab or a check, and the number of reads until then. */
  failure: { readonly error: unknown; readonly reads: number } | undefined
  /** The number of values of the solution that the lab has read: answers, messages, state and their fields. */
  private reads = 0
  /** The innermost frames of the first use of the stand-in. */
  standInUse: readonly string[] | undefined
  /** The last time at which the script has observed the server, ms. It is Infinity while the script waits for it. */
  observedUntil = 0

  constructor(private readonly changes: Changes = {}) {}

  repeat(test: Test, server: ProcessFactory, { seed, plan }: RunResult): Promise<RunResult> {
    const scenario = test((env: Env) => this.createSolution(server, env))
    const options: Scenario['options'] = (parameters) =>
      this.adapt(scenario.options(parameters), isConversation(scenario))
    return run({ ...scenario, options }, { seed, plan, quiet: true })
  }

  private createSolution(server: ProcessFactory, env: Env): Process {
    this.nodes.add(env.id)
    const record = (error: unknown): unknown => this.solutionErrors.add(error)
    const process = observeErrors(() => createProcess(server, env), record)
    return new Proxy(process, {
      get: (target, name) => {
        const value = observeErrors((): unknown => Reflect.get(target, name), record)
        if (name === 'constructor' || isFixed(target, name)) return value
        if (typeof value !== 'function') return this.read(value, false)
        return (...given: unknown[]) =>
          observeErrors((): unknown => Reflect.apply(value, target, given), record)
      },
    })
  }

  private adapt(options: ScenarioOptions, hasScript: boolean): ScenarioOptions {
    const { servers, clients, checks } = options
    const observed = <P extends { process: ProcessFactory }>(part: P): P => ({
      ...part,
      process: (env: Env) => this.createLabProcess(part.process, env, hasScript),
    })
    return {
      ...options,
      servers: hasScript ? servers : observed(servers),
      ...(clients && { clients: observed(clients as { process: ProcessFactory }) as typeof clients }),
      checks: checks.map((check) => this.adaptCheck(check)),
    }
  }

  private adaptCheck(check: Check): Check {
    return {
      ...check,
      ...(check.fairPhase !== undefined && { fairPhase: check.fairPhase * (this.changes.patience ?? 1) }),
      monitor: (view) => {
        // `run` may simulate a plan several times.
        this.reads = 0
        const monitor = check.monitor(view)
        for (const name of ['changed', 'wrote', 'noted', 'waits']) this.replaceMethod(monitor, name)
        for (const name of ['sent', 'received'])
          this.replaceMethod(monitor, name, (message: MessageView) => [
            this.nodes.has(message.from) ? { ...message, body: this.read(message.body, false) } : message,
          ])
        this.replaceMethod(monitor, 'end', (end: RunEnd) => [
          {
            ...end,
            history: end.history.map((operation) => {
              const get = (): unknown => this.read(operation.output)
              return operation.outcome === 'ok'
                ? Object.defineProperty({ ...operation }, 'output', { get })
                : operation
            }),
          },
        ])
        return monitor
      },
    }
  }

  private createLabProcess(factory: ProcessFactory, env: Env, isScript: boolean): Process {
    const process = createProcess(factory, env)
    if (this.nodes.has(env.id)) return process
    this.replaceMethod(process, 'invoke')
    for (const name of ['receive', 'serve'])
      this.replaceMethod(process, name, (body: unknown, from: string, ...rest: unknown[]) => [
        this.nodes.has(from) ? this.read(body) : body,
        from,
        ...rest,
      ])
    if (isScript) this.observeScript(process as Talk)
    else this.observeCalls(env)
    return process
  }

  private observeCalls(env: Env): void {
    const call = env.call.bind(env)
    env.call = (to, ...rest) => {
      if (!this.nodes.has(to)) return call(to, ...rest)
      return call(to, ...rest).then(
        (answer) => this.read(answer) as never,
        (error: unknown) => {
          this.callErrors.add(error)
          throw error
        },
      )
    }
  }

  private observeScript(talk: Talk): void {
    const { ask, next, said, now } = talk
    const awaited =
      (action: Method): Method =>
      async (...given) => {
        this.observedUntil = Infinity
        const value = await action(...given)
        this.observedUntil = now()
        return this.read(value)
      }
    Object.assign(talk, {
      ask: awaited(ask),
      next: awaited(next),
      said: () => {
        this.observedUntil = Math.max(this.observedUntil, now())
        return said().map((line) =>
          Object.defineProperty({ ...line }, 'body', { get: () => this.read(line.body) }),
        )
      },
    })
  }

  /** Changes the arguments of a method of the lab, and records its errors. */
  private replaceMethod(owner: object, name: string, adapt = (...given: never[]): unknown[] => given): void {
    const method = Reflect.get(owner, name) as Method | undefined
    if (typeof method !== 'function') return
    const record = (error: unknown): unknown => (this.failure ??= { error, reads: this.reads })
    Reflect.set(owner, name, (...given: never[]) => {
      const result = observeErrors((): unknown => Reflect.apply(method, owner, adapt(...given)), record)
      if (result instanceof Promise) result.catch(record)
      return result
    })
  }

  /**
   * Returns a value of the solution, whose fields count as reads too.
   *
   * @param isAwaited - whether the lab has waited for the value. Checks see all messages and states, so they must expect missing fields
   */
  private read(value: unknown, isAwaited = true): unknown {
    if (value === undefined && !isAwaited) return value
    if (++this.reads === this.changes.replacedRead) return this.createStandIn(value, isAwaited)
    if (!Array.isArray(value) && Object.prototype.toString.call(value) !== '[object Object]') return value
    // A proxy could not replace the fields of a frozen value.
    const copy = Array.isArray(value) ? [...(value as unknown[])] : { ...(value as object) }
    Reflect.setPrototypeOf(copy, Reflect.getPrototypeOf(value as object))
    return new Proxy(copy, {
      get: (target, name) => {
        const field: unknown = Reflect.get(target, name)
        const isData = typeof name === 'string' && name !== 'then' && typeof field !== 'function'
        return isData && !isFixed(target, name) ? this.read(field, isAwaited) : field
      },
    })
  }

  /** Returns a value that throws at its first use. */
  private createStandIn(value: unknown, isAwaited: boolean): unknown {
    const use = (_target: unknown, name?: PropertyKey): unknown => {
      // Promises look for this method in each value.
      if (name === 'then') return undefined
      // Reading a field succeeds, and no value has a misspelled method.
      if (value !== undefined && value !== null && name !== undefined && !DATA.some((one) => name in one)) {
        const field: unknown = Reflect.get(Object(value), name)
        return field === undefined && isAwaited ? this.createStandIn(field, isAwaited) : field
      }
      const error = new TypeError('the lab has used a stand-in')
      this.standInUse ??= listPositions(error).slice(0, 2)
      throw error
    }
    return new Proxy(
      {},
      { get: use, has: (target) => use(target) as never, ownKeys: (target) => use(target) as never },
    )
  }
}

/** Returns whether a proxy must return the property as it is. */
const isFixed = (target: object, name: PropertyKey): boolean =>
  Object.getOwnPropertyDescriptor(target, name)?.writable === false

function observeErrors<T>(action: () => T, record: (error: unknown) => unknown): T {
  try {
    return action()
  } catch (error) {
    record(error)
    throw error
  }
}
