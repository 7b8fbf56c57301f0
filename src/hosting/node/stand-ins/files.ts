import fs from 'node:fs'
import { counter } from '../../../engine/kernel/active-turn.js'
import { changes, unwatchFile, watch, watchFile } from '../files/watch.js'
import { current, type Incarnation } from '../incarnation.js'
import { type Answer, type AnyFunction, replace, route } from './route.js'
import process from 'node:process'
import { realCwd } from '../../machine/portable.js'

/** The functions of `fs`, without `Sync`. Node has only some forms of each. */
const SIMULATED =
  `access appendFile chmod chown close copyFile cp exists fchmod fchown fdatasync fstat fsync ftruncate futimes glob
  lchmod lchown link lstat lutimes mkdir mkdtemp mkdtempDisposable open opendir read readFile readdir readlink readv realpath rename rm
  rmdir stat statfs symlink truncate unlink utimes write writeFile writev`.split(/\s+/)

const streams = ['ReadStream', 'WriteStream', 'FileReadStream', 'FileWriteStream']

type Stream = new (file: unknown, options?: object) => object

/** Replaces the functions of `node:fs`. Each node has its own files. */
export function routeFiles(): void {
  const names = SIMULATED.flatMap((name) => [name, `${name}Sync`])
  const { ReadStream, WriteStream } = fs as unknown as Record<string, Stream>
  route(fs, {
    ...answersOf(names, (incarnation) => incarnation.files.functions),
    watch,
    watchFile,
    unwatchFile,
    createReadStream: (incarnation, ...given: unknown[]) =>
      new ReadStream(...incarnation.files.streamed(given)),
    createWriteStream: (incarnation, ...given: unknown[]) =>
      new WriteStream(...incarnation.files.streamed(given)),
  })
  for (const name of streams) routeStream(name)
  route(fs.promises, {
    ...answersOf(SIMULATED, (incarnation) => incarnation.files.promises),
    watch: changes,
  })
}

/** Replaces a stream class of `fs`. It remains Node's own class, so that programs can extend it, but uses the simulated functions. */
function routeStream(name: string): void {
  const Original = (fs as unknown as Record<string, Stream | undefined>)[name]
  // Some versions of Node do not have all of these classes.
  if (Original === undefined) return
  const argumentsOf = (given: unknown[]): unknown[] => current()?.files.streamed(given) ?? given
  const value = new Proxy(Original, {
    apply: (target, self, given: unknown[]) =>
      Reflect.apply(target as unknown as () => unknown, self, argumentsOf(given)) as unknown,
    construct: (target, given: unknown[], asked) =>
      Reflect.construct(target, argumentsOf(given), asked) as object,
  })
  replace(fs, name, { value, writable: true, enumerable: true })
}

/** The further steps that a call of `fs` costs. */
const FILE_CALL = 2_000

function answersOf(
  names: readonly string[],
  functionsOf: (incarnation: Incarnation) => Readonly<Record<string, (...given: unknown[]) => unknown>>,
): Record<string, Answer> {
  const answer =
    (name: string): Answer =>
    (incarnation: Incarnation, ...given: unknown[]) =>
      counter.spend(FILE_CALL, functionsOf(incarnation))[name](...given)
  // `realpath` has a second function, `realpath.native`.
  const native = (name: string): Answer =>
    Object.assign(answer(name), {
      native: (...given: unknown[]) => functionsOf(current()!)[`${name}.native`](...given),
    })
  return Object.fromEntries(
    names.map((name) => [name, name.startsWith('realpath') ? native(name) : answer(name)]),
  )
}

const folders = new WeakMap<Incarnation, string>()
const masks = new WeakMap<Incarnation, number>()

/** Gives each program its own working directory. */
export function routeFolder(): void {
  const originals: Record<'cwd' | 'chdir' | 'umask', AnyFunction> = route(process, {
    cwd: ({ main }) => folders.get(main) ?? main.cwd ?? realCwd(),
    chdir(incarnation, folder: unknown): void {
      // Node's own function throws the error.
      if (typeof folder !== 'string') return void originals.chdir.call(process, folder)
      const from = process.cwd()
      try {
        const entries: unknown = incarnation.files.functions.readdirSync(folder)
        if (Array.isArray(entries))
          folders.set(incarnation.main, incarnation.files.functions.realpathSync(folder) as string)
      } catch (error) {
        const { code, errno, message } = error as NodeJS.ErrnoException
        const reason = message.replace(/,.*/s, '')
        const details = { errno, code, syscall: 'chdir', path: from, dest: folder }
        throw Object.assign(new Error(`${reason}, chdir '${from}' -> '${folder}'`), details)
      }
    },
    umask(incarnation, mask?: unknown) {
      const before = masks.get(incarnation.main) ?? 0o022
      if (mask === undefined) return before
      const isOctal = typeof mask === 'string' && /^[0-7]+$/.test(mask)
      const number = isOctal ? parseInt(mask, 8) : mask
      // Node's own function throws the error.
      if (!Number.isInteger(number) || Number(number) < 0 || Number(number) >= 2 ** 32)
        return originals.umask.call(process, mask)
      masks.set(incarnation.main, Number(number) & 0o777)
      return before
    },
  })
}
