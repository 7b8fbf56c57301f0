/** The folder in which PGlite keeps the files of a database. */
export const DATA_FOLDER = '/pglite/data'

/** The parts of PGlite's emscripten module that are used here. PGlite's types do not declare them. */
export interface PostgresModule {
  readonly HEAPU8: Uint8Array
  readonly ENV: { readonly PGDATABASE: string }
  readonly FS: EmscriptenFiles
  stackSave(): number
  stackRestore(stack: number): void
  stringToUTF8OnStack(text: string): number
  callMain(given: readonly string[]): number
  _dlopen(path: number, flags: number): number
  _pgl_setPGliteActive(active: number): void
  _pgl_startPGlite(): void
}

/** The parts of emscripten's file system that are used here. */
export interface EmscriptenFiles {
  /** Open files by number. */
  readonly streams: (OpenFile | null)[]
  nextInode: number
  getDevice(id: number): { readonly stream_ops: { read: Read } }
  lookupPath(path: string): {
    readonly node: { readonly rdev: number; readonly mount: { readonly type: object } }
  }
  mount(type: object, options: object, path: string): void
  unmount(path: string): void
  mkdirTree(path: string): void
  readdir(path: string): string[]
  unlink(path: string): void
  writeFile(path: string, content: Uint8Array): void
}

export interface OpenFile {
  /** The file descriptor that `DataFiles` returned. */
  readonly nfd?: number
}

type Read = (file: OpenFile, into: Uint8Array, offset: number, length: number) => number

/** Functions of the host that the WebAssembly module imports, by module and name. */
export type Imports = Record<string, Record<string, (...given: any[]) => unknown>>

/** An instance of the WebAssembly module with the functions that it exports. */
export interface WasmInstance {
  readonly exports: {
    /** Returns the address at which the end of the allocated memory is stored. That end never decreases. */
    emscripten_get_sbrk_ptr(): number
  }
}

/** Node's types do not declare `WebAssembly`. */
export const { Instance, Module } = (
  globalThis as unknown as {
    readonly WebAssembly: {
      readonly Module: new (code: Uint8Array) => WebAssembly.Module
      readonly Instance: new (module: WebAssembly.Module, imports: Imports) => WasmInstance
    }
  }
).WebAssembly
