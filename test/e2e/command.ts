import { execFile, fork, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, mkdtempSync, readFileSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inject } from 'vitest'
import { V8_FLAGS } from '../v8-flags.js'

/** What a command has printed, and its exit code. */
export interface Printed {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

const main = join(inject('project'), 'node_modules/seedbed/dist/cli/main.js')

/** Runs the packed command in a folder, as a process of its own. */
export function seedbed(
  args: readonly string[],
  cwd: string,
  asked: Readonly<Record<string, string>> = {},
): Promise<Printed> {
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      [...V8_FLAGS, main, ...args],
      { cwd, env: { ...process.env, NO_COLOR: '1', COLUMNS: '80', ...asked }, maxBuffer: 1 << 26 },
      (_error, stdout, stderr) => resolve({ code: child.exitCode ?? -1, stdout, stderr }),
    )
  })
}

/** A process that runs commands one after the other. It keeps the modules that it has loaded, and the secrets that it has learnt. */
export class Host {
  private child: ChildProcess | undefined
  private last: Promise<unknown> = Promise.resolve()

  /** As `seedbed`. The variables apply to this command only. */
  readonly run: typeof seedbed = (args, cwd, variables = {}) => {
    const child = (this.child ??= startHost())
    const next = this.last.then(
      () =>
        new Promise<Printed>((resolve) => {
          child.once('message', resolve as (printed: unknown) => void)
          child.send({ args, cwd, variables })
        }),
    )
    this.last = next
    return next
  }

  /** Ends the process. The next command starts a new one. */
  readonly end = async (): Promise<void> => {
    const { child } = this
    this.child = undefined
    if (child?.kill('SIGKILL')) await once(child, 'exit')
  }
}

function startHost(): ChildProcess {
  const env = { ...process.env, NO_COLOR: '1', COLUMNS: '80' }
  const inProcess = pathToFileURL(main.replace(/main\.js$/, 'command.js')).href
  const started = fork(join(import.meta.dirname, 'host.mjs'), [inProcess], {
    env,
    execArgv: V8_FLAGS,
  })
  started.unref()
  started.channel?.unref()
  return started
}

/** As `seedbed`, where it need not be a new process: all these commands share one, one after the other. */
export const warm = new Host().run

/** Runs the packed command in a folder, where a run does not end, until it says so; resolves with what it has said. */
export function endless(args: readonly string[], cwd: string): Promise<string> {
  return new Promise((resolve) => {
    const env = { ...process.env, NO_COLOR: '1', SEEDBED_PATIENCE: '500' }
    const child = spawn(process.execPath, [main, ...args], { cwd, env, stdio: ['ignore', 'ignore', 'pipe'] })
    let told = ''
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      told += text
      if (told.includes('has not ended')) child.kill('SIGKILL')
    })
    child.on('close', () => resolve(told))
  })
}

/** Starts the packed command in a folder, and ends it with a signal once `due` says so; resolves with its exit code. */
export function struck(
  args: readonly string[],
  cwd: string,
  signal: NodeJS.Signals,
  due: () => boolean,
): Promise<number | null> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [main, ...args], { cwd, stdio: 'ignore' })
    const looking = setInterval(() => due() && child.kill(signal), 5)
    child.on('exit', (code) => {
      clearInterval(looking)
      resolve(code)
    })
  })
}

/** Starts the packed command in a folder, and ends it with a signal once it has printed this. */
export function struckAt(
  printed: RegExp,
  args: readonly string[],
  cwd: string,
  signal: NodeJS.Signals,
): Promise<Printed> {
  return new Promise((resolve) => {
    const env = { ...process.env, NO_COLOR: '1' }
    const child = spawn(process.execPath, [main, ...args], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] })
    const told = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => {
        const before = printed.test(told[name])
        told[name] += text
        if (!before && printed.test(told[name])) child.kill(signal)
      })
    child.on('close', (code) => resolve({ code: code ?? -1, ...told }))
  })
}

/** Its output as JSON, one object a line. */
export function objects({ stdout }: Printed): any[] {
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

/** The arguments of a run of `pings.ts` that fails at the sixth ping, and leaves its failure file in a folder. */
export function failing(out: string, ...more: string[]): string[] {
  return ['run', 'pings.ts', '--set', 'limit=5', '--out', out, ...more]
}

/** A new folder that lies in no project, with the scenario `pings.ts` in it. */
export function folder(): string {
  const path = realpathSync(mkdtempSync(join(tmpdir(), 'seedbed-cli-')))
  copyFileSync(join(import.meta.dirname, 'fixtures/pings.ts'), join(path, 'pings.ts'))
  return path
}

export function text(...path: string[]): string {
  return readFileSync(join(...path), 'utf8')
}
