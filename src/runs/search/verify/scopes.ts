import { loadBuiltinModule } from '../../../engine/kernel/guard/index.js'

/** The part of Node's `inspector` that reports which variables a function can reach. */
interface Inspector {
  readonly Session: new () => {
    connect(): void
    disconnect(): void
    post(method: string, parameters: object, answered: (error: unknown, answer: unknown) => void): void
    on(event: string, listener: (message: { readonly params: Script }) => void): void
  }
}

interface Vm {
  runInThisContext(code: 'globalThis'): Record<symbol, unknown>
}

interface Script {
  readonly scriptId: string
  readonly url: string
}

interface Property {
  readonly name: string
  readonly value?: { readonly objectId?: string; readonly value?: unknown }
}

/** Variables by their names. */
export type ScopeVariables = Readonly<Record<string, unknown>>

/** The origin of some code. Functions of the engine and bound functions have no file, and count as `native`. */
export type CodeAuthor = 'user' | 'seedbed' | 'package' | 'node' | 'native'

interface Properties {
  readonly internalProperties?: readonly Property[]
  readonly privateProperties?: readonly Property[]
}

export function isObjectOrFunction(value: unknown): value is object {
  return (typeof value === 'object' && value !== null) || typeof value === 'function'
}

export function isModule(value: unknown): value is ScopeVariables {
  if (typeof value !== 'object' || value === null) return false
  return Reflect.get(value, Symbol.toStringTag) === 'Module' || Reflect.get(value, '__esModule') === true
}

/** Passes values between this code and the inspector, which identifies objects by its own numbers. */
const exchange: { asked?: unknown; scopes?: ArrayLike<{ description?: string; object: ScopeVariables }> } = {}
const EXCHANGE = 'seedbed/exchange'

/** Script files by inspector script id. Scripts that were loaded after the last request are missing. */
const files = new Map<string, string>()
let own: string | undefined

function scriptOf(found: ReadonlyMap<string, Property['value']>): string | undefined {
  return (found.get('[[FunctionLocation]]')?.value as { scriptId: string } | undefined)?.scriptId
}

/**
 * Finds the variables that functions can reach: those of their modules, and those of the functions that returned them. This needs a host
 * with Node's inspector.
 */
export class ScopeInspector {
  private readonly session: InstanceType<Inspector['Session']>

  private constructor({ Session }: Inspector) {
    this.session = new Session()
  }

  /** Calls `work` with the scopes. Returns undefined if the host has no inspector. */
  static use<T>(work: (scopes: ScopeInspector) => T): T | undefined {
    return ScopeInspector.open((scopes) => {
      try {
        return work(scopes)
      } finally {
        scopes.session.disconnect()
      }
    })
  }

  /** Runs statements in the scope of some functions whenever `work` calls one of them. They are conditions of breakpoints, and never pause. */
  static async evaluating(
    statements: ReadonlyMap<object, string>,
    work: () => Promise<unknown>,
  ): Promise<void> {
    let session: ScopeInspector['session'] | undefined
    ScopeInspector.open((scopes) => {
      ;({ session } = scopes)
      // The code of the user may contain `debugger`.
      session.on('Debugger.paused', () => scopes.post('Debugger.resume', {}))
      scopes.post('Debugger.enable', {})
      for (const [code, text] of statements) {
        const { objectId } = scopes.properties(code)
        session.post(
          'Debugger.setBreakpointOnFunctionCall',
          { objectId, condition: `${text}; false` },
          () => {},
        )
      }
    })
    await work().finally(() => session?.disconnect())
  }

  /** Does the same as `use`, but `work` has to end the session. */
  private static open<T>(work: (scopes: ScopeInspector) => T): T | undefined {
    const inspector = loadBuiltinModule<Inspector>('node:inspector')
    if (inspector === undefined) return undefined
    const scopes = new ScopeInspector(inspector)
    // The inspector works in the main context. jest runs tests in another one.
    const shared = loadBuiltinModule<Vm>('node:vm')!.runInThisContext('globalThis')
    shared[Symbol.for(EXCHANGE)] = exchange
    try {
      scopes.session.connect()
      if (files.size === 0) scopes.listFiles()
      return work(scopes)
    } catch {
      // This is another engine, or the inspector is switched off.
      return undefined
    } finally {
      delete shared[Symbol.for(EXCHANGE)]
      delete exchange.asked
      delete exchange.scopes
    }
  }

  /**
   * Returns the variables that a function can reach, by scope, the innermost first. Global variables are omitted. For a function of a
   * library, the variables of its module are omitted as well.
   */
  around(asked: object): ScopeVariables[] {
    const found = this.internal(asked)
    const variables = this.scopesIn(found)
    return this.isOfLibrary(files.get(scriptOf(found) ?? '')) ? variables.slice(0, -1) : variables
  }

  /** Returns the file of a function, and all its scopes except the global one, the innermost first. */
  closureOf(asked: object): { readonly file: string | undefined; readonly scopes: ScopeVariables[] } {
    const found = this.internal(asked)
    return { file: this.fileIn(found), scopes: this.scopesIn(found) }
  }

  /** Returns the `#private` fields of an object, and the target, receiver and arguments of a bound function. */
  hiddenFieldsOf(asked: object): [name: string, value: unknown][] {
    const { objectId, privateProperties = [], internalProperties = [] } = this.properties(asked)
    const bound = internalProperties.filter(({ name }) => /TargetFunction|Bound/.test(name))
    const fields = [...privateProperties, ...bound].filter(({ value }) => value !== undefined)
    if (fields.length === 0) return []
    const functionDeclaration = `function (...all) { globalThis[Symbol.for('${EXCHANGE}')].asked = all }`
    this.post('Runtime.callFunctionOn', {
      objectId,
      functionDeclaration,
      arguments: fields.map(({ value }) => value),
    })
    return fields.map(({ name }, i) => [name, (exchange.asked as unknown[])[i]])
  }

  /** Returns the files of all scripts of this thread, as paths or URLs. */
  loadedFiles(): string[] {
    this.listFiles()
    return [...files.values()]
  }

  private scopesIn(found: ReadonlyMap<string, Property['value']>): ScopeVariables[] {
    const scopes = found.get('[[Scopes]]')?.objectId
    if (scopes === undefined) return []
    const functionDeclaration = `function () { globalThis[Symbol.for('${EXCHANGE}')].scopes = this }`
    this.post('Runtime.callFunctionOn', { objectId: scopes, functionDeclaration })
    return Array.from(exchange.scopes!)
      .filter(({ description }) => description !== 'Global')
      .map(({ object }) => object)
  }

  /** Returns the file that contains a function, as a path or a URL. */
  fileOf(asked: object): string | undefined {
    return this.fileIn(this.internal(asked))
  }

  private fileIn(found: ReadonlyMap<string, Property['value']>): string | undefined {
    const script = scriptOf(found)
    if (script === undefined) return undefined
    if (!files.has(script)) this.listFiles()
    return files.get(script)
  }

  /**
   * Returns whether a file belongs to this library, to Node or to another package. Their variables, such as tables and buffers, do not
   * affect results.
   */
  isOfLibrary(file: string | undefined): boolean {
    return file !== undefined && this.authorOf(file) !== 'user'
  }

  authorOf(file: string | undefined): CodeAuthor {
    if (file === undefined) return 'native'
    if (file.startsWith('node:')) return 'node'
    own ??= /^.*\/(?=(src|dist)\/)/.exec(this.fileOf(ScopeInspector) ?? '')?.[0] ?? ''
    const isOwn =
      own !== '' &&
      file.startsWith(own) &&
      /^(src|dist|protocols|scenarios|servers(?!\/[^/]+\/test\/))\//.test(file.slice(own.length))
    if (isOwn) return 'seedbed'
    return file.includes('/node_modules/') ? 'package' : 'user'
  }

  /** Requests the files of all scripts. The host sends all of them at once, which takes some time. */
  private listFiles(): void {
    this.session.on('Debugger.scriptParsed', ({ params }) => files.set(params.scriptId, params.url))
    this.post('Debugger.enable', {})
    this.post('Debugger.disable', {})
  }

  private internal(asked: object): ReadonlyMap<string, Property['value']> {
    return new Map(this.properties(asked).internalProperties?.map(({ name, value }) => [name, value]))
  }

  private properties(asked: object): Properties & { readonly objectId: string } {
    exchange.asked = asked
    const expression = `globalThis[Symbol.for('${EXCHANGE}')].asked`
    const { result } = this.post<{ result: { objectId: string } }>('Runtime.evaluate', { expression })
    const { objectId } = result
    return { ...this.post<Properties>('Runtime.getProperties', { objectId, ownProperties: true }), objectId }
  }

  /** Sends an inspector request. In the same thread, the response arrives before `post` returns. */
  private post<T>(method: string, parameters: object): T {
    let answer: unknown
    this.session.post(method, parameters, (error, found) => {
      if (error) throw new Error(`${method}: ${JSON.stringify(error)}`)
      answer = found
    })
    return answer as T
  }
}
