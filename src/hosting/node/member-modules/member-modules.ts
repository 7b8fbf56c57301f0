import type { Importer } from '../graph/compile.js'
import type { Graph, MemberHooks } from '../graph/graph.js'
import type { By } from '../graph/search.js'
import { isOfPackage } from '../../../tools/system/loops.js'
import type { MemberGlobals } from './member-globals.js'
import { recordImport } from './import-log.js'
import { LoadedClasses } from './loaded-classes.js'
import { type ModuleRequest, unresolvedError } from './module-request.js'

/** The modules that a member has loaded with `loadModule` since its last start. */
export class MemberModules implements MemberHooks {
  readonly classes: LoadedClasses

  constructor(
    readonly globals: MemberGlobals,
    private readonly graph: Graph,
  ) {
    graph.hooks = this
    this.classes = new LoadedClasses(graph)
  }

  async load({ from, specifier, by, hasInterop }: ModuleRequest): Promise<unknown> {
    try {
      const namespace = await this.graph.importLater(this.graph.resolveEntry(from, specifier, by))
      const exports = Reflect.get(namespace, 'module.exports') as { __esModule?: unknown } | undefined
      return hasInterop && exports?.__esModule === true ? exports : namespace
    } catch (error) {
      throw unresolvedError(error) ?? error
    }
  }

  find(from: string, id: string, by: By, search: (by: By) => string): string {
    // The simulator recognises its own classes, such as `Refusal`, so all members share it.
    if (id === 'seedbed') return 'node:seedbed'
    if (isOfPackage(from)) return search(by)
    let file: string
    try {
      file = search(by)
    } catch {
      // Test runners accept an `import` without a file extension, and compile an `import` of an ES module to `require`.
      file = search(by === 'import' ? 'require' : 'import')
    }
    recordImport(from, id, file, this.graph)
    return file
  }

  willRun(file: string, importer: Importer): void {
    this.globals.watchBuiltIns()
    this.classes.add(file, importer)
  }
}
