/** Stores the builds of Go programs in the cache folder, which several threads and processes share. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { replaceFile } from '../../tools/system/replace-file.js'
import { cacheFolder } from '../../tools/system/own-package.js'
import { isFresh } from './sources.js'
import type { Build } from './toolchain.js'

/** The most builds that are kept. Each has several megabytes. */
const MAX_STORED = 32
/** While another process builds a program, this one looks for the result so often, with this pause in ms. Then it builds the program itself. */
const [LOOKS, PAUSE] = [1200, 100]

/** Returns the result of a step, or undefined if it fails. Without a usable cache, each thread builds the program. */
function attempt<T>(step: () => T): T | undefined {
  try {
    return step()
  } catch {
    return undefined
  }
}

/** Reads a stored build: a line of JSON, then the module. Returns undefined if it is incomplete or out of date. */
function read(file: string): Build | undefined {
  const all = readFileSync(file)
  const end = all.indexOf('\n')
  const head = JSON.parse(all.toString('utf8', 0, end)) as Omit<Build, 'bytes'> & { readonly size: number }
  const bytes = all.subarray(end + 1)
  return head.size === bytes.length && isFresh(head.stamps) ? { ...head, bytes } : undefined
}

function write(file: string, { bytes, ...head }: Build): void {
  const line = `${JSON.stringify({ ...head, size: bytes.length })}\n`
  replaceFile(file, Buffer.concat([Buffer.from(line), bytes]))
}

function removeOldest(folder: string): void {
  const files = readdirSync(folder)
    .filter((name) => /^[\da-f]{32}(\.|$)/.test(name))
    .map((name) => ({ file: path.join(folder, name), at: statSync(path.join(folder, name)).mtimeMs }))
  for (const { file } of files.sort((a, b) => b.at - a.at).slice(MAX_STORED)) rmSync(file)
}

/** Takes the lock of a build, and returns true; or returns false if a running process has it. The lock only saves work. */
function take(lock: string): boolean {
  const pid = String(process.pid)
  if (attempt(() => (writeFileSync(lock, pid, { flag: 'wx' }), true))) return true
  const owner = Number(attempt(() => readFileSync(lock, 'utf8')))
  if (owner > 0 && attempt(() => process.kill(owner, 0))) return false
  attempt(() => writeFileSync(lock, pid))
  return true
}

/**
 * Returns the stored build if it is up to date. Otherwise it builds the program and stores the result.
 *
 * @param key - 32 hexadecimal digits for the program and the settings of its build
 */
export function cached(key: string, build: () => Build): Build {
  const folder = path.resolve(process.env.SEEDBED_CACHE || cacheFolder(), 'go')
  const file = path.join(folder, key)
  const lock = path.join(folder, `${key}.lock`)
  attempt(() => mkdirSync(folder, { recursive: true }))
  for (let looks = 0; looks < LOOKS; looks++) {
    const known = attempt(() => read(file))
    if (known !== undefined) return known
    if (take(lock)) break
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE)
  }
  try {
    const made = build()
    attempt(() => write(file, made))
    attempt(() => removeOldest(folder))
    return made
  } finally {
    attempt(() => rmSync(lock))
  }
}
