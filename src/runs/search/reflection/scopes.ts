import {
  type HiddenProperty,
  InspectorSession,
  type ScopeVariables,
} from '../../../engine/kernel/guard/inspector-session.js'

export type { ScopeVariables }

/** Who wrote a function, judging by its file. JavaScript built-ins and bound functions have no file, and count as `native`. */
export type CodeAuthor = 'user' | 'seedbed' | 'package' | 'node' | 'native'

export function isModule(value: unknown): value is ScopeVariables {
  if (typeof value !== 'object' || value === null) return false
  return Reflect.get(value, Symbol.toStringTag) === 'Module' || Reflect.get(value, '__esModule') === true
}

/** Script files by inspector script id. Scripts that were loaded after the last request are missing. */
const scriptFiles = new Map<string, string>()
let packageRoot: string | undefined

function getScriptId(hidden: readonly HiddenProperty[]): string | undefined {
  const location = hidden.find(({ name }) => name === '[[FunctionLocation]]')?.value?.value
  return (location as { scriptId: string } | undefined)?.scriptId
}

/**
 * Finds the variables that functions can reach: those of their modules, and those of the functions that returned them. This needs a host
 * with Node's inspector.
 */
export class ScopeInspector {
  private constructor(private readonly session: InspectorSession) {}

  /** Opens an inspector session, calls `work`, and closes it. Returns undefined if the runtime has no inspector, or if `work` throws. */
  static use<T>(work: (scopes: ScopeInspector) => T): T | undefined {
    const session = InspectorSession.tryOpen()
    if (session === undefined) return undefined
    try {
      const scopes = new ScopeInspector(session)
      if (scriptFiles.size === 0) scopes.listFiles()
      return work(scopes)
    } catch {
      // The inspector may be unable to read a value.
      return undefined
    } finally {
      session.close()
    }
  }

  /**
   * Returns the variables that a function can reach, by scope, the innermost first. Global variables are omitted. For a function of a
   * library, the variables of its module are omitted as well.
   */
  around(asked: object): ScopeVariables[] {
    const found = this.session.listHidden(asked)
    const variables = this.scopesIn(found)
    return this.isOfLibrary(scriptFiles.get(getScriptId(found) ?? '')) ? variables.slice(0, -1) : variables
  }

  /** Returns the file of a function, and all its scopes except the global one, the innermost first. */
  closureOf(asked: object): { readonly file: string | undefined; readonly scopes: ScopeVariables[] } {
    const found = this.session.listHidden(asked)
    return { file: this.fileIn(found), scopes: this.scopesIn(found) }
  }

  /** Returns the `#private` fields of an object, the target of a proxy, and the target, receiver and arguments of a bound function. */
  hiddenFieldsOf(asked: object): [name: string, value: unknown][] {
    return this.session.readHidden(this.session.listHidden(asked), /^#|Target|Bound/)
  }

  /** Returns the keys and values of a WeakMap or a WeakSet. */
  weakValuesOf(asked: object): unknown[] {
    const [[, entries]] = this.session.readHidden(this.session.listHidden(asked), /Entries/)
    return Array.from(entries as ArrayLike<object>).flatMap((entry): unknown[] => Object.values(entry))
  }

  /** Returns the files of all scripts of this thread, as paths or URLs. */
  loadedFiles(): string[] {
    this.listFiles()
    return [...scriptFiles.values()]
  }

  private scopesIn(found: readonly HiddenProperty[]): ScopeVariables[] {
    return this.session
      .readScopes(found)
      .filter(({ description }) => description !== 'Global')
      .map(({ object }) => object)
  }

  /** Returns the file that contains a function, as a path or a URL. */
  fileOf(asked: object): string | undefined {
    return this.fileIn(this.session.listHidden(asked))
  }

  private fileIn(found: readonly HiddenProperty[]): string | undefined {
    const script = getScriptId(found)
    if (script === undefined) return undefined
    if (!scriptFiles.has(script)) this.listFiles()
    return scriptFiles.get(script)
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
    packageRoot ??= /^.*\/(?=(src|dist)\/)/.exec(this.fileOf(ScopeInspector) ?? '')?.[0] ?? ''
    const isOwn =
      packageRoot !== '' &&
      file.startsWith(packageRoot) &&
      /^(src|dist|protocols|scenarios|servers(?!\/[^/]+\/test\/))\//.test(file.slice(packageRoot.length))
    if (isOwn) return 'seedbed'
    return file.includes('/node_modules/') ? 'package' : 'user'
  }

  /** Fills `scriptFiles` by briefly enabling the debugger, which then reports every loaded script. This is slow. */
  private listFiles(): void {
    this.session.on('Debugger.scriptParsed', ({ scriptId, url }: Record<string, string>) =>
      scriptFiles.set(scriptId, url),
    )
    this.session.enableDebugger()
    this.session.post('Debugger.disable')
  }
}

/** Reads a module export; undefined if it is not initialised yet. */
export function readExport(module: ScopeVariables, name: string): unknown {
  try {
    return module[name]
  } catch {
    return undefined
  }
}
