import type { ClientEnv, ClientProcess, NodeId, ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import { unsupportedOperation } from '../common/operations.js'
import { readyFactory } from '../common/ready-factory.js'
import type { DataRequest, Written } from './data-node.js'
import type { FileRecord, NameRequest } from './name-node.js'

/** An operation of a client: it appends values to a file, or reads them. @public */
export type FileOperation =
  | {
      readonly f: 'append'
      readonly file: string
      readonly values: readonly string[]
      /** The time between two values, ms. */
      readonly pause: number
    }
  | { readonly f: 'read'; readonly file: string }

/** A file that this client writes. */
export interface OpenFile {
  readonly file: string
  stamp: number
  /** The pipeline, in its order. */
  replicas: readonly NodeId[]
  /** The number of confirmed values. */
  length: number
}

/** A client of a distributed file system. Each value is flushed: it is confirmed when the whole pipeline has it. @public */
export class FileClient implements ClientProcess<never, FileOperation> {
  /** The files whose leases this client renews. */
  protected readonly leased = new Set<string>()

  constructor(protected readonly env: ClientEnv) {}

  async invoke(operation: FileOperation): Promise<void> {
    if (operation?.file === undefined || (operation.f !== 'read' && operation.values === undefined))
      throw unsupportedOperation(
        'fileClient',
        operation,
        "{ f: 'append', file, values, pause }, { f: 'read', file }",
      )
    if (operation.f === 'read') return this.read(operation.file)
    const file = await this.open(operation.file)
    const isWritten =
      file !== null &&
      (await this.beginPipeline(file)) &&
      (await this.append(file, operation.values, operation.pause))
    if (isWritten && (await this.close(file))) return this.env.ok()
    if (file !== null) this.abandon(operation.file)
    this.env.info('not confirmed')
  }

  /** Stops the renewal of the lease, so that others can take over the file. */
  protected abandon(file: string): void {
    this.leased.delete(file)
  }

  timeout(): void {
    for (const file of this.leased) this.env.send('name-node', { type: 'renew', file })
    if (this.leased.size > 0) this.env.setTimer('renew', 30_000)
  }

  /** Waits for the lease, which another client may have. */
  private async open(file: string): Promise<OpenFile | null> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const record = await this.ask<FileRecord>({ type: 'open', file, writer: this.env.id })
      if (record) {
        this.leased.add(file)
        this.timeout()
        return { file, stamp: record.stamp, replicas: record.replicas, length: record.length }
      }
      await this.env.sleep(5_000)
    }
    return null
  }

  /** Begins a new generation of the block with the replicas that answer. Those that do not will be too old. The name node refuses a pipeline that is too short. */
  protected async beginPipeline(open: OpenFile): Promise<boolean> {
    const { file, length } = open
    const stamp = await this.ask<number>({ type: 'stamp', file, writer: this.env.id })
    if (!stamp) return false
    const request: DataRequest = { type: 'begin', file, stamp, length }
    const answers = await Promise.all(open.replicas.map((node) => ask(this.env, node, request, 500)))
    const replicas = open.replicas.filter((_, i) => answers[i] === 'done')
    Object.assign(open, { stamp, replicas })
    return this.tell('pipeline', open)
  }

  private async append(open: OpenFile, values: readonly string[], pause: number): Promise<boolean> {
    for (const value of values) {
      while (!(await this.write(open, value))) if (!(await this.beginPipeline(open))) return false
      open.length++
      await this.env.sleep(pause)
    }
    return true
  }

  /** Sends a value through the pipeline. If a member fails, it is removed. */
  private async write(open: OpenFile, value: string): Promise<boolean> {
    const [first, ...rest] = open.replicas
    if (first === undefined) return false
    const { file, stamp, length: position } = open
    const request: DataRequest = { type: 'write', file, stamp, position, value, rest }
    const written = await ask<Written | null>(this.env, first, request, 1_000)
    if (written?.failed === null) return true
    const failed = written?.failed ?? first
    open.replicas = open.replicas.filter((node) => node !== failed)
    return false
  }

  private async close(open: OpenFile): Promise<boolean> {
    const isClosed = await this.tell('close', open)
    if (isClosed) this.leased.delete(open.file)
    return isClosed
  }

  protected async tell(type: 'pipeline' | 'close', open: OpenFile): Promise<boolean> {
    return (await this.ask({ type, ...open, writer: this.env.id })) === 'done'
  }

  private async read(file: string): Promise<void> {
    const record = await this.ask<FileRecord>({ type: 'locate', file })
    if (record === null) return this.env.ok([])
    if (record === undefined) return this.env.fail('the name node does not answer')
    const { stamp, writer, length } = record
    const request: DataRequest = { type: 'read', file, stamp, length, isOpen: writer !== null }
    for (const node of this.readFrom(record)) {
      const values = await ask<readonly string[] | null>(this.env, node, request, 500)
      if (values) return this.env.ok(values)
    }
    this.env.fail('no replica answers')
  }

  /** Returns the replicas that a read tries, in this order. */
  protected readFrom({ replicas }: FileRecord): readonly NodeId[] {
    return replicas
  }

  private ask<R>(request: NameRequest): Promise<R | null | undefined> {
    return ask<R | null>(this.env, 'name-node', request, 500)
  }
}

/** Creates a client. @public */
export const fileClient = readyFactory(
  'fileClient',
  (_options: object = {}, client: typeof FileClient = FileClient): ProcessFactory<never> =>
    (env: ClientEnv) =>
      new client(env),
  { options: {} },
)
