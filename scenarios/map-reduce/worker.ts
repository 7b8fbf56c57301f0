import type { Env, ProcessFactory } from 'seedbed'
import { countStart } from 'seedbed/protocols/journal'
import { Context, failure, remote, Service, type Failure } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import type { Master, Task } from './master.js'
import { type Storage } from './storage.js'
import { type Counts, map, reduce } from './word-count.js'

type MapTask = Task & { readonly kind: 'map' }
type ReduceTask = Task & { readonly kind: 'reduce' }

const TIMEOUT = { timeout: 60 }

/** The pause of a worker that got no task, ms. */
const PAUSE = 20

/**
 * Does one task after the other. The output of map tasks is in memory and is lost in a crash; the output of reduce tasks is in
 * the shared storage.
 * @public
 */
export class Worker extends Service {
  private readonly master = remote<Master>(this.env, 'master', TIMEOUT)
  protected readonly storage = remote<Storage>(this.env, 'storage', TIMEOUT)
  protected readonly background = Context.background(this.env)
  /** The texts of its finished map tasks. */
  private readonly mapped = new Map<string, string>()
  private attempts = 0

  async start(): Promise<void> {
    const start = countStart(this.env.disk)
    for (;;) {
      const task = await this.master.take(null, this.background)
      const isBusy = task.ok && task.value !== null
      if (isBusy) await this.work(task.value, `${this.env.id}.${start}.${++this.attempts}`)
      else await this.env.sleep(PAUSE)
    }
  }

  private async work(task: Task, attempt: string): Promise<void> {
    // One task in ten may take much longer.
    const random = this.env.random('work')
    await this.env.sleep(random.between(5, random.chance(0.1) ? 300 : 30))
    if (task.kind === 'map') await this.map(task)
    else await this.reduce(task, attempt)
  }

  private async map({ job, number, text }: MapTask): Promise<void> {
    this.mapped.set(`${job} ${number}`, text)
    await this.master.mapped({ job, number, worker: this.env.id }, this.background)
  }

  private async reduce({ job, number, maps }: ReduceTask, attempt: string): Promise<void> {
    const counts: Counts[] = []
    for (const [text, worker] of maps.entries()) {
      const fetched = await this.fetch(worker, { job, text, part: number })
      if (fetched === undefined) {
        await this.master.lost({ job, number: text, worker }, this.background)
        return
      }
      counts.push(fetched)
    }
    if (await this.write(reduce(counts), attempt, `${job}/${number}`))
      await this.master.reduced({ job, number }, this.background)
  }

  /** Returns a worker's output for one text, or undefined if the worker does not answer or has lost it. */
  protected async fetch(worker: string, wanted: Partition): Promise<Counts | undefined> {
    const fetched = await remote<Worker>(this.env, worker, TIMEOUT).partition(wanted, this.background)
    return fetched.ok ? fetched.value : undefined
  }

  partition({ job, text, part }: Partition): Counts | Failure {
    const mapped = this.mapped.get(`${job} ${text}`)
    return mapped === undefined ? failure('failed', 'gone') : map(mapped, part)
  }

  /** Writes one file for each word. The rename makes all files visible in one step, under the name of the task. */
  protected async write(counts: Counts, attempt: string, folder: string): Promise<boolean> {
    for (const [file, count] of Object.entries(counts)) {
      const written = await this.storage.write(
        { folder: attempt, file, content: { [file]: count } },
        this.background,
      )
      if (!written.ok) return false
    }
    return (await this.storage.rename({ folder: attempt, to: folder }, this.background)).ok
  }
}

/** The part of one map output that a reduce task needs. */
interface Partition {
  readonly job: string
  readonly text: number
  readonly part: number
}

/** Creates workers. @public */
export const workerServer = readyFactory(
  'workerServer',
  (_options?: object, worker: typeof Worker = Worker): ProcessFactory =>
    (env: Env) =>
      new worker(env),
  { options: {} },
)
