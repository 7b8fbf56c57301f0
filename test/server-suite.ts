import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  at,
  type Check,
  InputError,
  type Operation,
  run,
  type RunResult,
  type Scenario,
  variant,
} from 'seedbed'
import type { RunView } from 'seedbed/check'
import { campaign } from 'seedbed/search'
import { type DataTables, type Server, shown } from 'seedbed/server'
import { root } from '../scripts/entries.mjs'
import { type DataLab, withData } from './hosting/server/data-lab.js'
import { CRASH, RESTART, suiteScenario, suiteService } from './hosting/server/suite-scenario.mjs'

/** What the suite must know about a server. */
export interface ServerUnderTest<Options> {
  /** The module that exports the server under the name of its definition: an entry such as `seedbed/redis`, or a file. */
  readonly module: string | URL
  /**
   * A CommonJS file that uses the real client. It exports an async function that connects by the variables of the definition, and returns `{ put(key), keys() }`.
   * `put` resolves when the server has confirmed the key. The client must not repeat failed requests. A crashed machine closes no connection, so a client that only waits needs a time limit below five minutes.
   */
  readonly client: URL
  /** Returns the keys in the server at the end of a run, if its protocol cannot read them. The client then needs no `keys`. */
  readonly keysIn?: (run: RunView) => readonly string[]
  /** JSON options with which the server keeps what it has confirmed. Default: none. */
  readonly options?: Options
  /** False for a server without a disk: nothing has to survive its crash. Default: true. */
  readonly isDurable?: boolean
  /** Whether it starts a real process. The command is then ended with each signal, not only with SIGINT. Default: false. */
  readonly isInstalled?: boolean
  /** The name in the titles of the tests. Default: that of the definition. */
  readonly title?: string
}

/** The answer of the service to one request. */
interface Answer {
  readonly stored?: string
  readonly keys?: readonly string[]
  readonly error?: string
}

const answerOf = ({ output }: Operation): Answer => (output ?? {}) as Answer

/** Values that no option accepts. */
const NONSENSE = [null, -1.5, [7]]

/** Defines the tests that every server must pass: invalid options, crash, restart, determinism, interruption, and its data. */
export function serverSuite<Options>(server: Server<Options>, tested: ServerUnderTest<Options>): void {
  const { name, options: known } = server.definition
  const { options = {}, isDurable = true, isInstalled = false, title = name } = tested
  const scenarioWith = (...checks: Check[]): Scenario =>
    suiteScenario(server, options as object, fileURLToPath(tested.client), checks)
  let keysAtEnd: readonly string[] | undefined
  const reads: Check = {
    name: 'reads-keys',
    monitor: (view) => ({
      end({ history }) {
        keysAtEnd = tested.keysIn?.(view) ?? answerOf(history.at(-1)!).keys
        return { verdict: 'pass' }
      },
    }),
  }
  let first: Promise<RunResult> | undefined
  /** Returns the first run of seed 1, with which later ones are compared. */
  const reference = (): Promise<RunResult> => (first ??= run(scenarioWith(reads), { seed: 1 }))
  const expectSameRun = async ({ digest, history }: RunResult): Promise<void> => {
    expect(history).toEqual((await reference()).history)
    expect(digest).toBe((await reference()).digest)
  }

  const withService = (script: (lab: DataLab) => Promise<void>): Promise<string> => {
    const service = suiteService(server, 'db', options as object, fileURLToPath(tested.client))
    return withData(server, { options: options as Options, others: { service } }, script)
  }

  describe(`${title}: invalid options`, () => {
    it('names the field, the value and the allowed values', () => {
      for (const [field, { expected }] of Object.entries(known))
        for (const value of field === 'port' ? [...NONSENSE, 0, 65_536, '80'] : NONSENSE) {
          const message = refusalOf(() => server({ ...options, [field]: value } as Options))
          for (const part of [`${name}.${field}`, shown(value), expected])
            expect.soft(message, `${field}: ${shown(value)}`).toContain(part)
        }
    })

    it('names an unknown field, and the known one that was meant', () => {
      const [field = ''] = Object.keys(known)
      const message = refusalOf(() => server({ [`${field}z`]: 1 } as Options))
      expect(message).toContain(`${field}z`)
      expect(message.replaceAll(`${field}z`, '')).toContain(field)
    })
  })

  describe(title, () => {
    it('crash: the client sees its connection fail', async () => {
      const { history, violations } = await reference()
      expect(violations).toEqual([])
      const whileDown = history.filter(({ invoked }) => invoked > CRASH && invoked < RESTART)
      const interrupted = history.filter(
        ({ invoked, completed }) => invoked <= CRASH && completed! > CRASH + 100,
      )
      const errors = [...interrupted, ...whileDown].flatMap((operation) => answerOf(operation).error ?? [])
      expect(errors).not.toEqual([])
      const before = history.filter(({ completed }) => completed! < CRASH)
      expect(before.map(answerOf)).toEqual(before.map(({ input }) => ({ stored: input })))
    })

    it.runIf(isDurable)('crash: what the server has confirmed survives', async () => {
      const { history } = await reference()
      const confirmed = history
        .filter(({ invoked }) => invoked < CRASH)
        .flatMap((one) => answerOf(one).stored ?? [])
      expect(confirmed.length).toBeGreaterThan(0)
      expect(keysAtEnd).toEqual(expect.arrayContaining(confirmed))
    })

    it('its client uses nothing that is not simulated', async () => {
      expect((await reference()).refusals).toBeUndefined()
    })

    it('restart: it serves again', async () => {
      const [put] = (await reference()).history.slice(-2)
      expect(put.invoked).toBeGreaterThan(RESTART)
      expect(answerOf(put)).toEqual({ stored: put.input })
      expect(keysAtEnd).toContain(put.input)
    })

    it('faults of its disk and its clock are no violation, and it serves again', async () => {
      const node = server.definition.word ?? name
      const faults = [
        at(0).fault('disk-full', { node }).until(50),
        at(CRASH - 110)
          .fault('disk-full', { node })
          .until(CRASH + 2000),
        at(CRASH + 10_000).fault('clock-jump', { node, by: -500_000 }),
      ]
      const { history, violations } = await run(variant(scenarioWith(), { name: 'faulty', faults }), {
        seed: 1,
      })
      expect(violations).toEqual([])
      expect(answerOf(history.at(-2)!)).toEqual({ stored: history.at(-2)!.input })
    })

    it('determinism: a seed gives the same run again, while another seed runs at the same time', async () => {
      await reference()
      const of = scenarioWith()
      const [other, again] = await Promise.all([run(of, { seed: 2 }), run(of, { seed: 1 })])
      expect(other.violations).toEqual([])
      expect(other.digest).not.toBe(again.digest)
      await expectSameRun(again)
    })

    it.runIf(server.definition.data)(
      'data: each saved state comes back, in the same way in each run',
      async () => {
        expect(await withService(savesAndRestores)).toBe(await withService(savesAndRestores))
      },
    )

    it.runIf(server.definition.received && !server.definition.data)(
      'received: it lists each message once',
      async () => {
        await withService(async (lab) => {
          await put('key-0')
          const first = await lab.received()
          await put('key-1')
          await put('key-1')
          const rows = Object.values(await lab.received()).flat()
          expect(rows.map((row) => keysIn({ row: [row] }))).toEqual([['key-0'], ['key-1'], ['key-1']])
          expect(rows[2], 'equal messages give equal rows').toEqual(rows[1])
          expect(Object.values(first).flat()).toEqual([rows[0]])
        })
      },
    )

    it('interruption: a run and a campaign that end early do not change the next run', async () => {
      await reference()
      const ends: Check = {
        name: 'ends-early',
        monitor: (view) => ({ changed: () => (view.now() > CRASH - 100 ? 'the run ends here' : undefined) }),
      }
      const { violations } = await run(scenarioWith(ends), { seed: 3 })
      expect(violations.map(({ check }) => check)).toEqual(['ends-early'])
      const signal = { aborted: false }
      const aborts: Check = {
        name: 'aborts',
        monitor: (view) => ({ changed: () => void (signal.aborted ||= view.now() > CRASH) }),
      }
      const { runs, failures } = await campaign(scenarioWith(aborts), { seeds: 1000, signal })
      expect(runs).toBeLessThanOrEqual(1)
      expect(failures).toEqual([])
      await expectSameRun(await run(scenarioWith(), { seed: 1 }))
    })

    // Simulated servers start no processes.
    it.each<NodeJS.Signals>(isInstalled ? ['SIGINT', 'SIGTERM', 'SIGKILL'] : [])(
      'interruption: the command ends after %s, and leaves no process and no folder',
      async (signal) => {
        const { code, output, temporary } = await interruptedCommand(name, tested, signal)
        // A run that the signal has spoilt would be reported as a failure, with code 1.
        expect(code, output).toBe(signal === 'SIGKILL' ? null : 130)
        const left = (): string[] => [...processesIn(temporary), ...readdirSync(temporary).filter(isOfServer)]
        await expect.poll(left, { timeout: 60_000 }).toEqual([])
        await expectSameRun(await run(scenarioWith(), { seed: 1 }))
      },
    )
  })
}

const ask = async (path: string, method: string): Promise<Answer> =>
  (await fetch(`http://service/${path}`, { method })).json() as Promise<Answer>

const put = async (key: string): Promise<void> => expect(await ask(key, 'PUT')).toEqual({ stored: key })

const keysIn = (tables: DataTables): string[] => [...new Set(JSON.stringify(tables).match(/key-\d/g))]

/** Goes back and forth between three states, and compares the tables and the client's view with each. */
async function savesAndRestores(lab: DataLab): Promise<void> {
  await lab.prepare(700_000_000)
  const states: { keys: string[]; saved: unknown; tables: DataTables }[] = []
  const keys = ['key-0', 'key-1', 'key-2']
  for (const [i, key] of keys.entries()) {
    await put(key)
    const tables = await lab.tables()
    expect(keysIn(tables)).toEqual(keys.slice(0, i + 1))
    expect(JSON.parse(JSON.stringify(tables))).toStrictEqual(tables)
    for (const [name, rows] of Object.entries(await lab.tables())) expect(rows).toBe(tables[name])
    states.push({ keys: keysIn(tables), saved: await lab.save(), tables })
  }
  for (const state of [0, 2, 1, 1, 0].map((i) => states[i])) {
    await lab.restore(state.saved)
    expect(await lab.tables()).toEqual(state.tables)
    expect(await ask('', 'GET')).toEqual({ keys: state.keys })
    await put('key-9')
  }
}

/** Returns the message of the InputError that a call throws, or a sentence about what it did instead. */
function refusalOf(call: () => unknown): string {
  try {
    call()
    return 'it was accepted'
  } catch (error) {
    return error instanceof InputError ? error.message : `it threw a ${(error as Error).name}`
  }
}

/** Node and jiti keep caches in the temporary folder, which are meant to stay. */
const isOfServer = (name: string): boolean => !['jiti', 'node-compile-cache'].includes(name)

/** The longest real time for the command, ms. */
const COMMAND_MS = 180_000

/** Runs a campaign of the built command with its own temporary folder, and sends it a signal in the middle of a run. */
async function interruptedCommand(
  name: string,
  { module, options = {}, client }: ServerUnderTest<unknown>,
  signal: NodeJS.Signals,
): Promise<{ code: number | null; output: string; temporary: string }> {
  const temporary = mkdtempSync(join(tmpdir(), 'seedbed-suite-'))
  // The server may run as another user.
  chmodSync(temporary, 0o755)
  mkdirSync(join(root, 'build'), { recursive: true })
  const folder = mkdtempSync(join(root, 'build/server-suite-'))
  writeFileSync(
    join(folder, 'suite.scenario.mjs'),
    `import { writeSync } from 'node:fs'
    import { ${name} as server } from ${JSON.stringify(module)}
    import { suiteScenario } from '../../test/hosting/server/suite-scenario.mjs'
    const reports = { name: 'reports', monitor: (run) => ({ changed: () => void (run.now() > ${CRASH - 100} && run.now() < ${CRASH} && writeSync(3, '.')) }) }
    export default suiteScenario(server, ${JSON.stringify(options)}, ${JSON.stringify(fileURLToPath(client))}, [reports])`,
  )
  const args = ['run', 'suite.scenario.mjs', '--seeds', '100000', '--workers', '1', '--no-outages']
  const command: ChildProcess = spawn(process.execPath, [join(root, 'dist/cli/main.js'), ...args], {
    cwd: folder,
    env: { ...process.env, TMPDIR: temporary },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    timeout: COMMAND_MS,
    killSignal: 'SIGKILL',
  })
  onTestFinished(() => {
    command.kill('SIGKILL')
    for (const one of [temporary, folder]) rmSync(one, { recursive: true, force: true })
  })
  let output = ''
  for (const stream of [command.stdout!, command.stderr!]) stream.on('data', (text) => (output += text))
  let isSent = false
  command.stdio[3]!.once('data', () => (isSent = command.kill(signal)))
  const [code] = (await once(command, 'exit')) as [number | null]
  expect(isSent, output).toBe(true)
  return { code, output, temporary }
}

/** Returns the processes that name a folder in their arguments, or work in it. */
function processesIn(folder: string): string[] {
  const worksThere = (pid: string): boolean => {
    try {
      return existsSync('/proc') && readlinkSync(`/proc/${pid}/cwd`).startsWith(folder)
    } catch {
      return false
    }
  }
  return execFileSync('ps', ['-A', '-ww', '-o', 'pid=,args='], { encoding: 'utf8', timeout: 30_000 })
    .split('\n')
    .filter((line) => line.includes(folder) || worksThere(line.trim().split(' ')[0]))
}
