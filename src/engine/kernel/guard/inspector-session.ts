import { collectsCoverage } from './v8-coverage.js'
import { loadBuiltinModule, mainRealm } from './host.js'

/** The part of Node's `inspector.Session` that is used here. The engine compiles without Node's types. */
interface NodeSession {
  connect(): void
  disconnect(): void
  post(method: string, parameters: object, callback: (error: unknown, result: unknown) => void): void
  on(event: string, listener: (message: { readonly params: never }) => void): void
}

/** The inspector's handle to a value. A primitive has no id. */
export interface RemoteValue {
  readonly objectId?: string
  readonly value?: unknown
  /** The text of a value that JSON lacks, such as a bigint. */
  readonly unserializableValue?: string
}

interface PausedFrame {
  readonly callFrameId: string
  readonly scopeChain: readonly unknown[]
}

/** A `#private` field, or an internal slot of V8 such as `[[Scopes]]`. `value` is absent for a getter. */
export interface HiddenProperty {
  readonly name: string
  readonly value?: RemoteValue
}

/** The variables of one scope, by name. */
export type ScopeVariables = Readonly<Record<string, unknown>>

/** One scope that a function has captured, from V8's `[[Scopes]]`. `description` begins with its kind, such as `Closure` or `Global`. */
interface ClosureScope {
  readonly description: string
  readonly object: ScopeVariables
}

const OBJECT_GROUP = 'seedbed'

/** Keeps the debugger enabled while a tool collects coverage. At other times there is none, because it makes promises ten times slower. */
let lastingSession: InspectorSession | undefined

/** A synchronous client for the V8 inspector of this thread. It opens no port. */
export class InspectorSession {
  private readonly session = new (loadBuiltinModule<{ Session: new () => NodeSession }>(
    'node:inspector',
  )!.Session)()
  /** A mailbox object for converting between live values and inspector object ids, since the protocol itself carries only ids. */
  private readonly exchange: { value?: unknown } = {}
  private readonly exchangeId: string | undefined
  private hasBreakpoints = false
  private onPause: ((frame: PausedFrame) => void) | undefined

  /** @throws Error if the runtime has no inspector, or has disabled it */
  constructor() {
    this.session.connect()
    // Use the main realm's global, where the inspector evaluates expressions. Under jest, `globalThis` is a sandbox instead.
    Reflect.set(mainRealm, 'seedbedExchange', this.exchange)
    try {
      this.exchangeId = this.post('Runtime.evaluate', { expression: 'seedbedExchange' }).result.objectId
    } finally {
      Reflect.deleteProperty(mainRealm, 'seedbedExchange')
    }
  }

  /** Returns a new session, or undefined if the runtime has no usable inspector. */
  static tryOpen(): InspectorSession | undefined {
    try {
      return new InspectorSession()
    } catch {
      return undefined
    }
  }

  close(): void {
    this.session.disconnect()
  }

  on<Parameters>(event: string, listener: (parameters: Parameters) => void): void {
    this.session.on(event, ({ params }) => listener(params))
  }

  /** Sends a command of the DevTools protocol. Within one thread, the response arrives before `post` returns. */
  post<Result = { readonly result: RemoteValue }>(method: string, parameters: object = {}): Result {
    let error: unknown
    let result: unknown
    this.session.post(method, parameters, (...response) => ([error, result] = response))
    if (error) throw new Error(`the inspector has rejected ${method}`, { cause: error })
    return result as Result
  }

  /** Returns the inspector's id of an object. The object stays in memory until `releaseObjects` or `close`. */
  getId(value: object): string {
    this.exchange.value = value
    return this.callOnExchange('return this.value').objectId!
  }

  /** Converts inspector handles to the live JavaScript values that they refer to. */
  resolve(handles: readonly RemoteValue[]): unknown[] {
    if (handles.length === 0) return []
    this.callOnExchange('this.value = arguments', handles)
    return Array.from(this.exchange.value as ArrayLike<unknown>)
  }

  releaseObjects(): void {
    this.post('Runtime.releaseObjectGroup', { objectGroup: OBJECT_GROUP })
    this.exchange.value = undefined
  }

  /** Returns handles to the `#private` fields and internal slots of an object. */
  listHidden(value: object): HiddenProperty[] {
    const { privateProperties = [], internalProperties = [] } = this.post<
      Partial<Record<string, HiddenProperty[]>>
    >('Runtime.getProperties', { objectId: this.getId(value), ownProperties: true })
    return [...privateProperties, ...internalProperties]
  }

  /** Reads the `#private` fields and V8 internal slots whose names match a pattern. */
  readHidden(properties: readonly HiddenProperty[], names: RegExp): [name: string, value: unknown][] {
    const selected = properties.filter(({ name, value }) => value !== undefined && names.test(name))
    return this.resolve(selected.map(({ value }) => value!)).map((value, i) => [selected[i].name, value])
  }

  /** Returns a function's closure scopes, innermost first, given the result of `listHidden` for that function. */
  readScopes(properties: readonly HiddenProperty[]): ClosureScope[] {
    return this.readHidden(properties, /^\[\[Scopes\]\]$/).flatMap(([, scopes]) =>
      Array.from(scopes as ArrayLike<ClosureScope>),
    )
  }

  /** Enables the debugger for this session. */
  enableDebugger(): void {
    // V8 discards the counters of all blocks when its last debugger ends. Coverage would then count each line of a function that has run.
    if (lastingSession === undefined && collectsCoverage()) {
      lastingSession = new InspectorSession()
      lastingSession.post('Debugger.enable')
      lastingSession.post('Debugger.setSkipAllPauses', { skip: true })
    }
    this.post('Debugger.enable')
  }

  /**
   * Runs `statements` whenever `target` is called, until the session closes. It uses a conditional breakpoint whose condition ends in `false`.
   *
   * @returns a function that removes the breakpoint
   */
  evaluateOnCall(target: object, statements: string): () => void {
    // Two errors are expected and harmless: the function already has a breakpoint, or another debugger has already resumed execution.
    const postIgnoringErrors = (method: string, parameters = {}): object | undefined => {
      let response: object | undefined
      this.session.post(method, parameters, (_, result) => (response = result as object | undefined))
      return response
    }
    if (!this.hasBreakpoints) {
      // Resume at once if a `debugger` statement in user code pauses the thread.
      this.on('Debugger.paused', ({ callFrames }: { callFrames: PausedFrame[] }) => {
        this.onPause?.(callFrames[0])
        postIgnoringErrors('Debugger.resume')
      })
      this.enableDebugger()
      this.hasBreakpoints = true
    }
    const breakpoint = postIgnoringErrors('Debugger.setBreakpointOnFunctionCall', {
      objectId: this.getId(target),
      condition: `${statements}; false`,
    })
    return () => void postIgnoringErrors('Debugger.removeBreakpoint', breakpoint)
  }

  /** Assigns the innermost variable of that name where `pause` runs a `debugger` statement. It needs an earlier call of `evaluateOnCall`. */
  assignInPause(pause: () => void, variableName: string, value: unknown): void {
    this.exchange.value = value
    const { objectId, value: primitive, unserializableValue } = this.callOnExchange('return this.value')
    const newValue = { objectId, value: primitive, unserializableValue }
    const assign = ({ callFrameId, scopeChain }: PausedFrame): void => {
      let isAssigned = false
      for (let scopeNumber = 0; scopeNumber < scopeChain.length && !isAssigned; scopeNumber++)
        this.session.post(
          'Debugger.setVariableValue',
          { callFrameId, scopeNumber, variableName, newValue },
          (error) => (isAssigned = !error),
        )
    }
    this.onPause = assign
    pause()
    this.onPause = undefined
  }

  private callOnExchange(body: string, handles: readonly RemoteValue[] = []): RemoteValue {
    return this.post('Runtime.callFunctionOn', {
      objectId: this.exchangeId,
      functionDeclaration: `function () { ${body} }`,
      arguments: handles,
      objectGroup: OBJECT_GROUP,
    }).result
  }
}
