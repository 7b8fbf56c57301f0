import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { PARTS, parts, type WordCount } from './word-count.js'

/** A piece of a job. The map tasks of a job come before its reduce tasks. @internal */
export type Task =
  | { readonly kind: 'map'; readonly job: string; readonly number: number; readonly text: string }
  | {
      readonly kind: 'reduce'
      readonly job: string
      readonly number: number
      /** The workers that have the output of the map tasks. */
      readonly maps: readonly NodeId[]
    }

/** An entry of the master's journal. */
type MasterEntry =
  | ({ readonly f: 'job' } & WordCount)
  | { readonly f: 'mapped' | 'lost'; readonly job: string; readonly number: number; readonly worker: NodeId }
  | { readonly f: 'reduced'; readonly job: string; readonly number: number }

/** The progress of a job. @internal */
export interface JobState {
  readonly texts: readonly string[]
  /** The worker that has the output of each map task; null if there is none. */
  readonly maps: (NodeId | null)[]
  /** The reduce tasks that are done. */
  readonly reduced: number[]
}

/** The time after which another worker gets the same task, ms. */
const PATIENCE = 150

/**
 * Gives tasks to workers that ask for one (J. Dean & S. Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters", OSDI
 * 2004, section 3). It cannot distinguish a dead worker from a slow one, and does not need to: if a task takes too long, another
 * worker gets it too.
 * @public
 */
export class Master extends Service {
  protected readonly jobs = new Map<string, JobState>()
  /** When each task was last given out. */
  protected readonly given = new Map<string, number>()
  private readonly journal = new Journal<MasterEntry>(this.env.disk, 'jobs', (entry) => this.apply(entry))

  start(): void {
    this.journal.open()
  }

  /** Accepts a job, and returns whether it is done. A repeated request refers to the same job. */
  submit(wanted: WordCount): boolean {
    if (!this.jobs.has(wanted.job)) this.journal.commit({ f: 'job', ...wanted })
    return isDone(this.jobs.get(wanted.job)!)
  }

  /** Returns a task for a worker, or null if there is none at present. */
  take(): Task | null {
    for (const [job, state] of this.jobs) {
      const task = this.open(job, state).find(({ kind, number }) => this.isDue(`${job} ${kind} ${number}`))
      if (task === undefined) continue
      this.given.set(`${job} ${task.kind} ${task.number}`, this.env.uptime())
      this.env.note('given', { job, kind: task.kind, number: task.number })
      return task
    }
    return null
  }

  /** Returns whether a task has not been given out yet, or was given out too long ago. */
  protected isDue(task: string): boolean {
    return this.env.uptime() - (this.given.get(task) ?? -Infinity) > PATIENCE
  }

  /** Returns the tasks that can be done now. Reduce tasks need the output of all map tasks. */
  protected open(job: string, { texts, maps, reduced }: JobState): Task[] {
    const mapped = maps.filter((worker) => worker !== null)
    if (mapped.length < maps.length)
      return texts.flatMap((text, number) =>
        maps[number] === null ? [{ kind: 'map', job, number, text }] : [],
      )
    return parts
      .filter((number) => !reduced.includes(number))
      .map((number) => ({ kind: 'reduce', job, number, maps: mapped }))
  }

  /** Records that a worker has done a map task. The worker keeps the output. */
  mapped(done: { readonly job: string; readonly number: number; readonly worker: NodeId }): void {
    if (this.jobs.get(done.job)!.maps[done.number] === null) this.journal.commit({ f: 'mapped', ...done })
  }

  /** Records that a worker has lost the output of a map task, so that the task is done again. */
  lost(gone: { readonly job: string; readonly number: number; readonly worker: NodeId }): void {
    if (this.jobs.get(gone.job)!.maps[gone.number] !== gone.worker) return
    this.journal.commit({ f: 'lost', ...gone })
    this.env.note('lost', gone)
    this.given.delete(`${gone.job} map ${gone.number}`)
  }

  /** Records that a reduce task is done. Its output is in the shared storage, so it is never repeated. */
  reduced(done: { readonly job: string; readonly number: number }): void {
    this.journal.commit({ f: 'reduced', ...done })
    this.env.note('reduced', done)
  }

  private apply(entry: MasterEntry): void {
    if (entry.f === 'job') {
      const { job, texts } = entry
      this.jobs.set(job, { texts, maps: texts.map(() => null), reduced: [] })
      return
    }
    const job = this.jobs.get(entry.job)!
    if (entry.f === 'reduced') this.finish(job, entry.number)
    else job.maps[entry.number] = entry.f === 'mapped' ? entry.worker : null
  }

  /** Several workers may have done the same task. */
  protected finish({ reduced }: JobState, number: number): void {
    if (!reduced.includes(number)) reduced.push(number)
  }
}

const isDone = ({ reduced }: JobState): boolean => reduced.length >= PARTS

/** Creates the master. @public */
export const masterServer = readyFactory(
  'masterServer',
  (_options?: object, master: typeof Master = Master): ProcessFactory =>
    (env: Env) =>
      new master(env),
  { options: {} },
)
