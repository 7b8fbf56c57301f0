/** Recognises programs for Deno and Bun by what goes wrong when they run. Code that only tests for these runtimes is not affected. */
import fs from 'node:fs'
import path from 'node:path'
import { InputError, findThrowLocation } from '../../engine/input/index.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { Output } from '../machine/output.js'
import { portable } from '../machine/portable.js'
import type { ProgramMachine } from '../machine/runtime.js'
import { onHost } from '../../tools/system/paths.js'

// The original functions, because these are real files.
const { existsSync, readFileSync } = fs

/** Something that a program has done, and that only another runtime supports. */
interface Sign {
  readonly runtime: string
  readonly found: string
  readonly advice: string
}

const USE_NODE =
  "Use Node's modules, which Deno and Bun have too: for example node:readline with process.stdin, node:fs and node:http"
const INSTALL = 'Install the package with npm and import it by its name, or use a module of Node'

const MISSING = /Cannot find (?:package|module) '([^']+)'(?: imported from (.+))?/

/** The names of modules that only another runtime finds. */
const IMPORTS: readonly (readonly [RegExp, runtime: string, advice: string])[] = [
  [/^(jsr|npm|https?):/, 'Deno', INSTALL],
  [/^bun(:|$)|[/\\]node_modules[/\\]bun$/, 'Bun', USE_NODE],
]

/** Returns the sign in the text of an error. */
function signIn(text: string): Sign | undefined {
  const runtime = /ReferenceError: (Deno|Bun) is not defined/.exec(text)?.[1]
  if (runtime !== undefined) return { runtime, found: `uses the global ${runtime}`, advice: USE_NODE }
  if (text.includes('TypeError: console is not async iterable'))
    return { runtime: 'Bun', found: 'reads lines from console', advice: USE_NODE }
  const [, id, from] = MISSING.exec(text) ?? []
  if (id === undefined) return undefined
  const found = `imports "${portable(id)}"`
  const known = IMPORTS.find(([names]) => names.test(id))
  if (known !== undefined) return { runtime: known[1], found, advice: known[2] }
  const map = from === undefined ? undefined : importMapWith(id, path.dirname(onHost(from)))
  return map === undefined
    ? undefined
    : { runtime: 'Deno', found: `${found}, which only ${map} defines`, advice: INSTALL }
}

/** Returns the name of Deno's configuration at or above a folder, if it defines a name for imports. */
function importMapWith(id: string, folder: string): string | undefined {
  const name = ['deno.json', 'deno.jsonc'].find((one) => existsSync(path.join(folder, one)))
  const above = path.dirname(folder)
  if (name === undefined) return above === folder ? undefined : importMapWith(id, above)
  const keys = readFileSync(path.join(folder, name), 'utf8').matchAll(/"([^"]+)"\s*:\s*"(?:jsr|npm|https?):/g)
  return [...keys].some(([, key]) => key === id || key.startsWith(`${id}/`)) ? name : undefined
}

const firstLines = new Map<string, Sign | undefined>()

/** Returns the sign in the `#!` line of a file. */
function signInFirstLine(file: string): Sign | undefined {
  if (!firstLines.has(file)) {
    const [line, command] = /^#!.*?[/\s](deno|bun)(?!\S).*/.exec(readFileSync(file, 'utf8')) ?? []
    const runtime = command === 'deno' ? 'Deno' : 'Bun'
    const found = `begins with "${line}" and does not read its input in Node`
    firstLines.set(file, line === undefined ? undefined : { runtime, found, advice: USE_NODE })
  }
  return firstLines.get(file)
}

const refusals = new WeakSet<object>()

/** Returns whether an error is the refusal of a program for another runtime. */
export const isRefusal = (error: unknown): boolean => refusals.has(error as object)

/** The time within which a program that shows a sign must read its standard input, ms. */
const TIME_TO_READ = 5000

/** Observes one incarnation. A sign leads to a refusal only if the program then ends, or never reads its standard input. */
export class OtherRuntimes {
  /** The sign that the program has last written to standard error, and the time of that, ms. */
  private logged: { readonly sign: Sign; readonly at: number } | undefined
  private firstLine: Sign | undefined
  private isWaiting = false

  /** @param isDeaf - returns whether the program gets standard input, and has read none of it */
  constructor(
    private readonly machine: ProgramMachine,
    private readonly isDeaf: () => boolean,
  ) {}

  /** Is called before a program with standard input starts. Its first line is only a hint: many programs for Bun run in Node. */
  starts(file: string): void {
    this.firstLine = outsideHandlers(() => signInFirstLine(file))
    if (this.firstLine !== undefined) this.awaitReading()
  }

  /** Returns standard error for the program. Many programs catch all errors, and write them there. */
  watching(stderr: Output): Pick<Output, 'write'> {
    return {
      write: (text) => {
        stderr.write(text)
        const sign = outsideHandlers(() => signIn(text))
        if (sign === undefined) return
        this.logged = { sign, at: this.machine.effects.uptime() }
        if (this.isDeaf()) this.awaitReading()
      },
    }
  }

  /** Returns the refusal that replaces an error which ends the program, if there is one. */
  insteadOf(error: unknown): InputError | undefined {
    if (!(error instanceof Error)) return undefined
    const text = `${error.name}: ${error.message}`
    const [sign, at] = outsideHandlers(() => [signIn(text), findThrowLocation(error)] as const)
    const place = at === undefined ? '' : ` (${at.place})`
    if (sign !== undefined) return this.refusal(sign, place)
    return this.isDeaf() && this.firstLine
      ? this.refusal(this.firstLine, `, where it throws ${portable(text)}${place}`)
      : undefined
  }

  /** Is called when the program asks to exit. Ends it with a refusal if a sign is the cause. */
  exits(code: number): void {
    const { logged, machine } = this
    if (code !== 0 && logged?.at === machine.effects.uptime()) this.refuse(logged.sign)
    else this.refuseIfDeaf()
  }

  private awaitReading(): void {
    if (this.isWaiting) return
    this.isWaiting = true
    this.machine.timers.after(TIME_TO_READ, () => this.refuseIfDeaf()).unref()
  }

  private refuseIfDeaf(): void {
    const sign = this.logged?.sign ?? this.firstLine
    if (sign !== undefined && this.isDeaf()) this.refuse(sign)
  }

  private refuse(sign: Sign): void {
    this.logged = this.firstLine = undefined
    this.machine.uncaught(this.refusal(sign, ''), 'uncaughtException')
  }

  private refusal({ runtime, found, advice }: Sign, detail: string): InputError {
    const error = new InputError(
      'program',
      `${this.machine.node} ${found}${detail}. seedbed runs programs for Node, not for ${runtime}. ${advice}`,
    )
    refusals.add(error)
    // The stack trace contains only frames of this package.
    return Object.assign(error, { isUnusable: true, stack: String(error) })
  }
}
