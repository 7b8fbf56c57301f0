import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Plan, ScenarioOptions } from 'seedbed'
import { modelNames } from 'seedbed/check'
import { historyLines, HistoryRecorder } from 'seedbed/history'
import { RandomStreams } from 'seedbed/kernel'
import { type RealNode, startNode } from 'seedbed/real'
import { clientIds, drawPlan, serverIds } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import { concealJson } from '../../../runs/secrets/conceal.js'
import { errorText } from '../../files/error-text.js'
import { advise } from '../../files/advise.js'
import { assertWritableFile, writeVerbatim } from '../../files/write-whole.js'
import { tryWrite } from '../files/unwritten.js'
import { Exit } from '../exit-code.js'
import { rejectCombination } from '../options.js'
import { print, printNote } from '../output/print.js'
import { loadScenarioOptions, type ScenarioArguments } from './parts.js'
import { findFreePorts, ServerProcess } from './server-process.js'
import { isHosting, prepareInput } from '../../../engine/kernel/process.js'
import { findOperatorCommandTest } from '../../../checks/history/command-marks.js'

export interface RealCommandArguments extends ScenarioArguments {
  readonly seed: number
  readonly kills: number
  readonly history: string
}

const MAX_SERVERS = 30
/** The time for which the last operations may go on after the duration of the scenario, in ms. */
const DRAIN_TIMEOUT_MS = 10_000
/** Every n-th round kills all servers at once. Only that forces them to recover the data from disk. */
const KILL_ALL_PERIOD = 5
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Runs the workload of a scenario against real processes, and writes its history. */
export async function runWorkload(name: string, options: RealCommandArguments): Promise<Exit> {
  rejectCombination(options.lab, '--lab', { '--set': options.set, '--mutant': options.mutant })
  if (options.only !== undefined && options.lab === undefined) throw new InputError('--only', 'needs --lab')
  assertWritableFile(options.history, '--history')
  const parts = await loadScenarioOptions(name, options)
  if ([parts.servers.process, parts.clients?.process].some(isHosting) || parts.clients === undefined)
    throw new InputError(
      'scenario',
      `${name} has ${parts.clients ? 'programs' : 'no clients'}; expected servers and clients that use Env`,
    )
  if (parts.servers.count > MAX_SERVERS)
    throw new InputError('scenario', `found ${parts.servers.count} servers; expected at most ${MAX_SERVERS}`)
  const run = new RealProcessRun(name, parts, options)
  const exit = await run.play()
  const history = run.history.operations()
  const isWritten =
    history.length > 0 &&
    tryWrite('--history', options.history, () =>
      writeVerbatim(
        options.history,
        [...Array.from(historyLines(history, 'json'), concealJson), ''].join('\n'),
      ),
    )
  const count = (outcome?: string): number => history.filter((one) => one.outcome === outcome).length
  print(
    `\nok ${count('ok')} · failed ${count('fail')} · outcome unknown ${count('info') + count()} · kills ${run.kills}`,
  )
  if (exit === Exit.passed && run.kills < options.kills)
    print(`The workload has ended before all ${options.kills} kills. Give the scenario a longer duration.`)
  // `seedbed check` supports only built-in models, so a custom model gets a placeholder.
  const model = parts.checks.find(({ modelName }) => modelNames.includes(modelName!))?.modelName ?? 'MODEL'
  if (isWritten) print(`Check the history: ${advise.check(options.history, model)}`)
  return exit === Exit.passed && count('ok') === 0 ? Exit.undecided : exit
}

/** The servers have their own processes. The clients share this one, so that their history has one clock. */
class RealProcessRun {
  readonly history = new HistoryRecorder()
  private readonly folder = mkdtempSync(join(tmpdir(), 'seedbed-real-'))
  private readonly servers: ServerProcess[] = []
  private readonly clients: Promise<RealNode>[] = []
  private readonly ending = new AbortController()
  private begun = 0

  constructor(
    private readonly name: string,
    private readonly parts: ScenarioOptions,
    private readonly options: RealCommandArguments,
  ) {
    this.history.isOperatorCommand = findOperatorCommandTest(parts.clients?.process, parts.servers.process)
  }

  get kills(): number {
    return this.servers.reduce((sum, { kills }) => sum + kills, 0)
  }

  async play(): Promise<Exit> {
    const { signal } = this.ending
    const interrupt = (): void => this.ending.abort(Exit.interrupted)
    const endServers = (): Promise<void>[] => this.servers.map((server) => server.end())
    for (const name of SIGNALS) process.on(name, interrupt)
    process.on('exit', endServers)
    this.drive().then(
      () => this.ending.abort(Exit.passed),
      (error) => this.fail(errorText(error)),
    )
    await new Promise((resolve) => signal.addEventListener('abort', resolve))
    await Promise.allSettled([...endServers(), ...this.clients.map(async (client) => (await client).stop())])
    rmSync(this.folder, { recursive: true, force: true })
    for (const name of SIGNALS) process.off(name, interrupt)
    process.off('exit', endServers)
    return signal.reason as Exit
  }

  private fail(reason: string): void {
    if (!this.ending.signal.aborted) printNote(reason)
    this.ending.abort(Exit.failed)
  }

  private async drive(): Promise<void> {
    const { name, parts, options } = this
    const ids = serverIds(parts)
    const clients = clientIds(parts)
    const ports = await findFreePorts(parts.servers.count)
    const { operations } = drawPlan({ ...parts, faults: [] }, options.seed)
    const servers = Object.fromEntries(ids.map((id, i) => [id, ports[i]]))
    const optionsOf = (id: string): Parameters<typeof startNode>[1] => ({
      id,
      servers,
      clients,
      folder: join(this.folder, id),
    })
    this.ending.signal.throwIfAborted()
    for (const id of ids) {
      const started = (pid: number): void => print(`${id} runs as process ${pid} at 127.0.0.1:${servers[id]}`)
      this.servers.push(
        new ServerProcess([name, options, optionsOf(id)], {
          started,
          failed: (reason) => this.fail(`${id} has ended with ${reason}`),
        }),
      )
    }
    await this.allStarted()
    this.clients.push(
      ...clients.map((id) => startNode(parts.clients!.process, { ...optionsOf(id), log() {} })),
    )
    const nodes = await Promise.all(this.clients)
    print(`Clients send ${operations.length} requests within ${parts.duration / 1000} s.`)
    this.begun = performance.now()
    this.killServers().catch((error) => this.fail(errorText(error)))
    const asking = nodes.map((node, i) =>
      this.ask(
        node,
        operations.filter(({ client }) => client === clients[i]),
      ),
    )
    await Promise.race([
      Promise.all(asking),
      this.until(parts.duration + DRAIN_TIMEOUT_MS),
      ...nodes.map(({ stopped }) => stopped),
    ])
    // A client may have ended with an error in its last operation.
    await Promise.all(nodes.map((node) => node.stop()))
  }

  private async ask(node: RealNode, operations: Plan['operations']): Promise<void> {
    let unknown = 0
    for (const { client, at, input } of operations) {
      await this.until(at)
      // An operation with an unknown outcome stays open, so its client goes on under a new name.
      const name = unknown === 0 ? client : `${client}.${unknown}`
      const id = this.history.invoke(name, prepareInput(node.process, input), this.now)
      const answer = await node.invoke(input)
      if (answer.outcome === 'info') this.history.abandon(id, answer.output, this.now)
      else this.history.complete(id, answer.outcome, answer.output, this.now)
      if (answer.outcome === 'info') unknown++
    }
  }

  /** Spreads the kills over the first four fifths of the run. Each waits until all servers run again. */
  private async killServers(): Promise<void> {
    const { kills, seed } = this.options
    const { servers } = this
    const random = new RandomStreams(seed).get('kills')
    for (let round = 1; this.kills < kills; round++) {
      await this.until((0.8 * this.parts.duration * (this.kills + 1)) / (kills + 1))
      const strikesAll = round % KILL_ALL_PERIOD === 2 && this.kills + servers.length <= kills
      for (const server of strikesAll ? servers : [random.pick(servers)]) server.kill()
      await this.allStarted()
    }
  }

  private async allStarted(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.started()))
    this.ending.signal.throwIfAborted()
  }

  private get now(): number {
    return performance.now() - this.begun
  }

  private async until(ms: number): Promise<void> {
    if (ms > this.now) await sleep(ms - this.now, undefined, { ref: false })
    this.ending.signal.throwIfAborted()
  }
}
