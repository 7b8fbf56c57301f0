/** Imports of `.wasm` files, as newer versions of Node have them. */
import fs from 'node:fs'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { nodeError } from '../../machine/errors.js'
import { reportUse } from '../../../tools/system/used-files.js'
import { IMPORT } from './lexer.js'

// The original function, because the loader reads real files.
const { readFileSync } = fs

/** The parts of `WebAssembly.Module` that are used here. Node's types do not declare them. */
interface ModuleClass {
  new (code: Uint8Array, options: object): object
  imports(module: object): readonly { readonly module: string }[]
  exports(module: object): readonly { readonly name: string; readonly kind: string }[]
}

const { Module } = (globalThis as unknown as { readonly WebAssembly: { readonly Module: ModuleClass } })
  .WebAssembly

export const isWasm = (file: string): boolean => file.endsWith('.wasm')

const modules = new Map<string, object>()

/** Returns the result of `import source`. Each process compiles a file once. */
export function wasmModuleOf(file: string): object {
  if (!isWasm(file))
    throw nodeError(
      SyntaxError,
      'ERR_SOURCE_PHASE_NOT_DEFINED',
      `Source phase import object is not defined for module ${file}`,
    )
  reportUse({ path: file })
  const options = { builtins: ['js-string'], importedStringConstants: 'wasm:js/string-constants' }
  if (!modules.has(file))
    modules.set(
      file,
      outsideHandlers(() => new Module(readFileSync(file), options)),
    )
  return modules.get(file)!
}

/** Returns the code of an ES module that creates an instance of a `.wasm` file, and exports what the instance does. */
export function wrapperOf(file: string): string {
  const module = wasmModuleOf(file)
  const quoted = (name: string): string => JSON.stringify(name)
  const imports = [...new Set(Module.imports(module).map((one) => quoted(one.module)))]
  return [
    ...imports.map((id, i) => `import * as import${i} from ${id}`),
    `const imports = { ${imports.map((id, i) => `${id}: import${i}`).join()} }`,
    `const instance = new WebAssembly.Instance(${IMPORT}.sourceNow(${quoted(file)}), imports)`,
    ...Module.exports(module).flatMap(({ name, kind }, i) => [
      `const export${i} = instance.exports[${quoted(name)}]${kind === 'global' ? '.value' : ''}`,
      `export { export${i} as ${quoted(name)} }`,
    ]),
  ].join('\n')
}
