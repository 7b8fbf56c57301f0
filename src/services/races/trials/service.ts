import { stripVTControlCharacters } from 'node:util'
import { CodeObserver, type Conduct } from '../../../hosting/node/code-observer.js'
import { PROGRAM_RECORD } from '../../../hosting/runs/smoke/expectations.js'
import { InputError } from '../../../engine/input/index.js'
import type { HostEnv, Process, ProcessFactory } from '../../../engine/kernel/index.js'
import { current } from '../../../hosting/node/incarnation.js'
import type { Program } from '../../../hosting/machine/program.js'
import type { RecordOfProgram } from '../../../hosting/machine/record.js'
import { inspectProgram } from '../../../hosting/node/inspect.js'
import type { Owner } from '../../../hosting/node/waits/owners.js'
import { TAP, type Tapped } from '../../../hosting/machine/tcp/tap.js'
import { definitionOf, type ServerDefinition } from '../../../hosting/server/define-server.js'
import type { DataTables, StatementReader } from '../../../hosting/server/index.js'
import type { DataColumn, DataEdit } from '../../../hosting/server/server-data.js'
import { WITHOUT_PAUSES } from '../../../hosting/server/installed/pauses.js'
import type { HttpAnswer, HttpRequest, Inspect } from '../../requests/index.js'
import { applyEdit, isEdit } from './edits.js'
import { ask, FOR_EVER } from './http.js'
import type { StatementInFlight } from './line.js'
import type { Sender } from './sender.js'
import { callsIn, listsIn, readCall, type Stubbed } from './stubs.js'
import { Switchboard } from './switchboard.js'

/** Counted ids begin here, so that they are recognised in any column, answer or URL. */
export const FIRST_ID = 700_000_000
/** The client that sends the requests. */
export const DRIVER = 'c1'
/** The longest time that programs may need to open their ports, and then to finish their start, ms. */
const START = 120_000
const BUSY = 10_000

/** The data of all servers at one moment. */
export interface Snapshot {
  readonly tables: DataTables
  readonly saved: ReadonlyMap<string, unknown>
}

/** The programs and servers of one run, as the client sees them. Its asynchronous methods run in that client. */
export class Service {
  readonly board = new Switchboard({
    readerFor: (node) => this.readerFor(node),
    isBroker: (node) => this.servers.get(node)?.received !== undefined,
    isClient: (node) => node === DRIVER,
    wake: (program) => this.wake(program),
  })
  /** The number of times that the client has restarted the programs. */
  restarts = 0
  readonly observer = new CodeObserver()
  /** The first error during the start, and the ports to which programs have connected, as `name:port`. */
  startError: Conduct['error']
  readonly calledPorts = this.board.calledPorts
  private readonly servers = new Map<string, ServerDefinition>()
  private readonly programs = new Map<string, Partial<Program>>()
  private releasedAt = 0
  private waiting: { readonly isDone: () => boolean; readonly end: () => void } | undefined

  constructor(
    readonly factories: Readonly<Record<string, ProcessFactory>>,
    readonly sender: Sender,
  ) {
    for (const [node, factory] of Object.entries(factories)) {
      const definition = definitionOf(factory)
      if (definition !== undefined) this.servers.set(node, definition)
    }
  }

  /** Creates the process of a node. */
  host(env: HostEnv, create: () => Process): Process {
    const isServer = this.servers.has(env.id)
    env.belongingsOf(env.id).set(isServer ? WITHOUT_PAUSES : TAP, this.board)
    if (!isServer && env.id !== DRIVER) this.observer.attach(env)
    const process = create()
    if (!isServer && env.id !== DRIVER) this.programs.set(env.id, process as Partial<Program>)
    return process
  }

  /** The servers whose data is not compared. */
  get opaque(): string[] {
    return [...this.servers]
      .filter(([, server]) => !('data' in server || 'received' in server))
      .map(([node]) => node)
  }

  get databases(): string[] {
    return [...this.servers].filter(([, { data }]) => data !== undefined).map(([node]) => node)
  }

  /** See `Inside.stated`. */
  get stated(): Map<string, string> {
    const all = this.files.flatMap((node) => Object.entries(this.programs.get(node)!.statedVariables ?? {}))
    return new Map(
      all.flatMap(([name, value]) =>
        value && this.observer.variables.has(name) ? [[name, String(value)]] : [],
      ),
    )
  }

  get origins(): string[] {
    return [...this.programs.keys()]
      .filter((node) => !this.isStub(node))
      .flatMap((node) => [...(this.recordOf(node)?.httpPorts ?? [])].map((port) => `http://${node}:${port}`))
  }

  /** The address of the first `oidcIssuer`. */
  get issuer(): string | undefined {
    const [node] = [...this.programs.keys()].filter(
      (one) => this.isStub(one) && 'issuer' in (this.programs.get(one)!.exports as object),
    )
    return node && `http://${node}`
  }

  /** The values of the environment variables of the programs. */
  get variables(): string[] {
    return this.files.flatMap((node) => Object.values(this.programs.get(node)!.variables ?? {}).map(String))
  }

  /** The names that programs have looked up, and that no node has. */
  get unknownHosts(): string[] {
    return this.files.flatMap((node) => [...this.recordOf(node)!.unknownHosts])
  }

  /** @throws InputError when no program opens a port for HTTP, or one is written in Go */
  async start(): Promise<void> {
    const failed = (): boolean => this.board.deaths.length >= 5 * this.files.length
    const inGo = (): string | undefined =>
      this.files.find((node) => this.programs.get(node)!.language === 'Go')
    await this.poll(() => this.origins.length > 0 || failed() || inGo() !== undefined, START)
    // The statements of a Go program cannot be held back or assigned to requests, so the search would find nothing.
    if (inGo() !== undefined)
      throw new InputError(
        'programs',
        `${inGo()} is a Go program; the search for races supports only Node programs. Test it with \`seedbed node\` or a scenario`,
      )
    if (this.origins.length === 0) throw this.notStarted('no program listens for HTTP requests')
    // Other programs may be slower.
    await sleep(2000)
    await this.refuseLoop()
    await this.ready()
    this.startError = this.observer.conduct().error
    await this.atServers('prepare', ({ data }, server) => data?.prepare?.(server, FIRST_ID))
  }

  /** @throws InputError when a program listens, and then ends again and again */
  private async refuseLoop(): Promise<void> {
    const { deaths } = this.board
    const first = deaths.findLast(({ node }) => this.recordOf(node)!.httpPorts.size > 0)
    if (first === undefined) return
    const count = (): number => deaths.filter(({ node }) => node === first.node).length
    const before = count()
    await sleep(6000)
    if (count() >= before + 4) throw this.notStarted(`${first.node} ends again and again`)
  }

  private notStarted(what: string): InputError {
    const output = this.files.flatMap((node) =>
      this.recordOf(node)!
        .lastOutput()
        .map((line) => `  ${node}: ${line}`),
    )
    return new InputError('', [`${what}; \`seedbed run\` shows why they do not start`, ...output].join('\n'))
  }

  /** Returns a function that finds the first error which programs have logged since this call. */
  watchErrors(): () => string | undefined {
    const readers = this.files.map((node) => this.recordOf(node)!.readOn())
    return () =>
      readers
        .flatMap((read) => read())
        .map((line) => stripVTControlCharacters(line))
        .find((line) => /error|exception/i.test(line))
  }

  /** Returns a request as it is sent now. The statements of a login in a hook are neither held nor work in the background. */
  async prepared(request: HttpRequest): Promise<HttpRequest> {
    this.board.isPreparing = true
    try {
      return await this.sender.prepared(request)
    } finally {
      this.board.isPreparing = false
    }
  }

  /** Waits until the programs listen again and have finished their start. */
  async ready(): Promise<void> {
    const isUp = (node: string): boolean =>
      this.recordOf(node)!.ports.size === 0 ||
      (this.env.statusOf(node).up && this.programs.get(node)!.ports!.length > 0)
    await this.poll(() => this.files.every(isUp), START)
    await this.quiet(1000, BUSY)
    this.board.isStarting = false
  }

  /** Looks into a program. It waits for one that restarts. */
  readonly inspect: Inspect = async (origin, look) => {
    if (!this.env.statusOf(/^http:\/\/(.*):/.exec(origin)![1]).up) await this.ready()
    return inspectProgram(origin, look)
  }

  /** Ends the programs and starts them again, with this data. Programs may both read and write when they start. */
  async restart(data?: Snapshot): Promise<void> {
    this.restarts++
    this.board.isStarting = true
    for (const node of this.files) this.env.withdraw(node, 0)
    await sleep(5)
    if (data !== undefined) await this.restore(data)
    for (const node of this.files) this.env.launch(node)
    await sleep(1)
    await this.ready()
    if (data !== undefined) await this.restore(data)
  }

  /** Lets time pass while all machines are suspended. This costs nothing, however often the programs poll. */
  async skip(ms: number): Promise<void> {
    for (const node of [...this.servers.keys(), ...this.programs.keys()]) this.env.suspend(node, ms)
    await sleep(ms)
  }

  /** See `Timers.skipsIntervals`. */
  skipIntervals(skips: boolean): void {
    for (const { timers } of this.programs.values()) if (timers !== undefined) timers.skipsIntervals = skips
  }

  /** Waits until programs have not worked for `ms`, but at most for `longest`. */
  async quiet(ms: number, longest: number): Promise<void> {
    const end = Date.now() + longest
    for (let seen = -1; seen !== this.board.work && Date.now() < end;) {
      seen = this.board.work
      await sleep(ms)
    }
  }

  /** Waits until the condition holds, but at most for `ms`. Returns whether it holds. */
  until(isDone: () => boolean, ms: number): Promise<boolean> {
    if (isDone()) return Promise.resolve(true)
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer)
        this.waiting = undefined
        resolve(isDone())
      }
      const timer = setTimeout(end, ms)
      this.waiting = { isDone, end }
    })
  }

  /** Lets `until` check its condition, after an event of this program or of the client. */
  wake({ effects }: Tapped = current()!): void {
    const { waiting } = this
    if (waiting?.isDone() !== true) return
    this.waiting = undefined
    effects.attempt(
      () => effects.env.actOn(DRIVER, 'continue', (client: Program) => client.act(waiting.end)),
      undefined,
    )
  }

  /** Acts on the connection of a step, in an event of its program. */
  async atLine({ line }: StatementInFlight, command: string, act: () => void): Promise<void> {
    const node = line.program.effects.env.id
    this.env.actOn(node, command, (program: Program) => program.act(() => line.isOpen && act()))
    await sleep(0)
  }

  /** Sends the request of a party, and puts its answer into the list. It must not time out because the search holds it. */
  send(owner: Owner, request: HttpRequest, answers: (HttpAnswer | undefined)[]): void {
    const isHeld = (): boolean => this.board.holds || Date.now() - this.releasedAt < FOR_EVER / 2
    void this.board.owners
      .as(owner, () => (isEdit(request) ? applyEdit(this, request) : ask(request, isHeld)))
      .then((answer) => {
        answers[owner.by] = answer
        this.wake()
      })
  }

  /** Stops holding statements and answers. */
  async releaseAll(): Promise<void> {
    if (this.board.holds) this.releasedAt = Date.now()
    this.board.holds = false
    for (const step of this.board.steps.filter(({ state }) => state === 'waiting' || state === 'answered'))
      await this.atLine(step, 'release all', () => {
        step.line.deliver()
        step.line.send()
      })
  }

  async tables(): Promise<DataTables> {
    return named(await this.atServers('read', ({ data }, server) => data?.tables(server)))
  }

  async save(): Promise<Snapshot> {
    const saved = await this.atServers('save', ({ data }, server): unknown => data?.save(server))
    return { saved, tables: await this.tables() }
  }

  async restore({ saved }: Snapshot): Promise<void> {
    await this.atServers('restore', ({ data }, server, node) => data?.restore(server, saved.get(node)))
  }

  async columns(): Promise<Record<string, readonly DataColumn[]>> {
    const all = await this.atServers('read', ({ data }, server, node) =>
      Object.entries(data?.columns?.(server) ?? {}).map(([table, columns]) => {
        const own = columns.map(({ references: to, ...column }) => ({
          ...column,
          references: to && { ...to, table: `${node}/${to.table}` },
        }))
        return [`${node}/${table}`, own] as const
      }),
    )
    return Object.fromEntries([...all.values()].flat())
  }

  mayEdit(table: string): boolean {
    return this.servers.get(table.split('/')[0])?.data?.edit !== undefined
  }

  /** Returns false if the server refuses the edit. */
  async edit(edit: DataEdit): Promise<boolean> {
    const [node, table] = edit.table.split(/\/(.*)/s)
    const results = await this.atServers(
      'edit',
      ({ data }, server, own) => own === node && data?.edit?.(server, { ...edit, table }),
    )
    return results.get(node) === true
  }

  /** Returns the mails and messages, the calls to stubs that may change something, and the lists that programs export. */
  async sent(): Promise<DataTables> {
    const all = await this.atServers(
      'list',
      (definition, server) => definition.received?.(server),
      'received',
    )
    for (const [node, { exports }] of this.programs)
      all.set(node, this.isStub(node) ? { calls: callsIn(exports) } : listsIn(exports))
    return named(all)
  }

  isStub(node: string): boolean {
    const { exports, record } = this.programs.get(node) ?? {}
    return record?.isFile === false && Array.isArray((exports as Partial<Stubbed> | undefined)?.requests)
  }

  private get env(): HostEnv {
    return current()!.effects.env
  }

  /** The nodes that run a file of the service. */
  private get files(): string[] {
    return [...this.programs.keys()].filter((node) => this.recordOf(node)?.isFile === true)
  }

  private recordOf(node: string): RecordOfProgram | undefined {
    return this.env.belongingsOf(node).get(PROGRAM_RECORD) as RecordOfProgram | undefined
  }

  private readerFor(node: string): StatementReader | undefined {
    return this.isStub(node) ? readCall : this.servers.get(node)?.data?.statements()
  }

  private async poll(isDone: () => boolean, longest: number): Promise<void> {
    for (let waited = 0; !isDone() && waited < longest; waited += 100) await sleep(100)
  }

  /** Calls `act` in an event of each server that has this part. Returns the results by node. */
  private async atServers<T>(
    command: string,
    act: (definition: ServerDefinition, server: unknown, node: string) => T,
    part: 'data' | 'received' = 'data',
  ): Promise<Map<string, T>> {
    const results = new Map<string, T>()
    const errors: unknown[] = []
    for (const [node, definition] of this.servers) {
      if (definition[part] === undefined) continue
      this.env.actOn(node, command, (server) => {
        try {
          results.set(node, act(definition, server, node))
        } catch (error) {
          errors.push(error)
        }
      })
    }
    await sleep(0)
    if (errors.length > 0) throw errors[0]
    return results
  }
}

/** With 0, it ends after the events that are due now. */
export const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => void current()!.timers.after(ms, resolve))

const named = (byNode: ReadonlyMap<string, DataTables | undefined>): DataTables =>
  Object.fromEntries(
    [...byNode].flatMap(([node, tables = {}]) =>
      Object.entries(tables).map(([table, rows]) => [`${node}/${table}`, rows]),
    ),
  )
