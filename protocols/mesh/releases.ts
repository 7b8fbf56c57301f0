import {
  type ClientEnv,
  type ClientProcess,
  type Env,
  type NodeId,
  type Process,
  type ProcessFactory,
} from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import type { Column, Migration, Query, Row } from './schema.js'
import * as rule from '../common/option-rules.js'
import { checkOperation } from '../common/operations.js'
import { readyFactory } from '../common/ready-factory.js'

/** The columns that a release uses, and the migrations before its programs start. @internal */
export interface Release {
  readonly reads: Column
  readonly writes: readonly Column[]
  readonly migrations: readonly Migration[]
}

/**
 * Renames a column by five releases. Each schema works with the programs of this release and of the one before (M. Fowler, "ParallelChange",
 * 2014).
 * @internal
 */
export const releases: readonly Release[] = [
  { reads: 'name', writes: ['name'], migrations: [] },
  // Expand.
  { reads: 'name', writes: ['name', 'fullName'], migrations: [{ type: 'add-column', column: 'fullName' }] },
  // Now all programs write both columns, so the copy stays complete.
  {
    reads: 'fullName',
    writes: ['name', 'fullName'],
    migrations: [{ type: 'copy', from: 'name', to: 'fullName' }],
  },
  { reads: 'fullName', writes: ['fullName'], migrations: [] },
  // Contract: no program that is still running uses the column.
  { reads: 'fullName', writes: ['fullName'], migrations: [{ type: 'drop-column', column: 'name' }] },
]

/** A request of a client or of the pipeline. @internal */
export type ProgramRequest =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: string }
  | { readonly f: 'run'; readonly release: number }

const RELEASE = 'release'

/** How long the requests of an old program may still be under way to the database, ms. */
const DRAIN = 200

/** A program that reads and writes customers. A deployment replaces it by the program of another release. @internal */
export class CustomerProgram implements Process<ProgramRequest> {
  private release: number

  constructor(protected readonly env: Env) {
    this.release = env.disk.recover<number>(RELEASE)[0] ?? 0
  }

  async serve(request: ProgramRequest): Promise<string | null | true> {
    if (request.f === 'run') return this.run(request.release)
    const { reads } = releases[this.release]
    const { key } = request
    if (request.f === 'get') return this.query({ type: 'select', key, column: reads })
    return this.query({ type: 'upsert', key, row: this.rowOf(request.value, this.release) })
  }

  /** Returns the values that a release writes. */
  protected rowOf(value: string, release: number): Row {
    return Object.fromEntries(releases[release].writes.map((column) => [column, value]))
  }

  private async run(release: number): Promise<true> {
    this.release = release
    this.env.disk.replace(RELEASE, [release])
    this.env.disk.flush()
    await this.drain()
    return true
  }

  /** Waits for the queries of the previous release. */
  protected drain(): Promise<void> {
    return this.env.sleep(DRAIN)
  }

  private async query(query: Query): Promise<string | null> {
    const answer = await ask<string | null>(this.env, 'database', query, 100)
    if (answer === undefined) throw new Error('the database does not answer')
    return answer
  }
}

/** Makes a program that uses the node `database`. @internal */
export const customerProgram = readyFactory(
  'customerProgram',
  (_options: object = {}, program: typeof CustomerProgram = CustomerProgram): ProcessFactory =>
    (env: Env) =>
      new program(env),
  { options: {} },
)

/** The progress of a deployment. @public */
interface Deployed {
  /** The release that is to run. */
  readonly release: number
  /** The number of programs that run it. */
  readonly programs: number
  /** The newest release so far. */
  readonly newest: number
}

/** Users deploy the next release, or return from the newest one to the one before. @internal */
export interface PipelineCommand {
  readonly type: 'deploy' | 'roll-back'
}

/** Options of `releasePipeline`. @public */
export interface ReleasePipelineOptions {
  readonly programs: readonly NodeId[]
}

/** Deploys releases: first their migrations, then one program after the other. @public */
export class ReleasePipeline implements Process<PipelineCommand> {
  protected state: Deployed
  private readonly log: Journal<Partial<Deployed>>

  constructor(
    protected readonly env: Env,
    protected readonly options: ReleasePipelineOptions,
  ) {
    this.state = { release: 0, programs: options.programs.length, newest: 0 }
    this.log = new Journal(env.disk, 'deployments', (change) => (this.state = { ...this.state, ...change }))
  }

  async start(): Promise<void> {
    this.log.open()
    for (;;) {
      if (this.isBusy) await this.deploy()
      await this.env.sleep(100)
    }
  }

  private get isBusy(): boolean {
    return this.state.programs < this.options.programs.length
  }

  /** Carries out a command of users. Returns false if it is not possible now. */
  serve({ type }: PipelineCommand): boolean {
    const { release, newest } = this.state
    if (this.isBusy) return false
    if (type === 'deploy' && release + 1 < releases.length)
      this.log.commit({ release: release + 1, newest: Math.max(newest, release + 1), programs: 0 })
    else if (type === 'roll-back' && release === newest && release > 0)
      this.log.commit({ release: release - 1, programs: 0 })
    else return false
    return true
  }

  private async deploy(): Promise<void> {
    const { release, newest, programs } = this.state
    // A rollback keeps the schema.
    if (release === newest && programs === 0)
      for (const migration of this.migrationsOf(release))
        if ((await ask(this.env, 'database', migration, 200)) === undefined) return
    const run: ProgramRequest = { f: 'run', release }
    if (await ask<true>(this.env, this.options.programs[programs], run, 500))
      this.log.commit({ programs: programs + 1 })
  }

  /** Returns what changes in the database before the programs of a release start. */
  protected migrationsOf(release: number): readonly Migration[] {
    return releases[release].migrations
  }
}

/**
 * Makes a pipeline that deploys the releases.
 *
 * @example
 * ```ts
 * import { releasePipeline } from 'seedbed/protocols/mesh'
 * const pipeline = releasePipeline({ programs: ['web-1', 'web-2'] })
 * ```
 * @public
 */
export const releasePipeline = readyFactory(
  'releasePipeline',
  (options: ReleasePipelineOptions, pipeline: typeof ReleasePipeline = ReleasePipeline): ProcessFactory =>
    (env: Env) =>
      new pipeline(env, options),
  { options: { programs: rule.required(rule.array) }, usual: { programs: ['web-1', 'web-2', 'web-3'] } },
)

/** How long a client waits for an answer, ms. */
const PATIENCE = 500

/** Reads and writes customers through any program. @internal */
export class CustomerClient implements ClientProcess {
  constructor(private readonly env: ClientEnv) {}

  async invoke(input: ProgramRequest): Promise<void> {
    checkOperation('CustomerClient', input, ['get', 'put', 'write', 'run'])
    const programs = this.env.nodes('server').filter((name) => name.startsWith('web'))
    try {
      this.env.ok(
        await this.env.call(this.env.random('program').pick(programs), input, { timeout: PATIENCE }),
      )
    } catch (error) {
      this.env.info((error as Error).message)
    }
  }
}
