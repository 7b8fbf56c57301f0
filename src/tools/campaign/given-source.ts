import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { Failure, Outliving, RunSummary, Sharing } from 'seedbed/search'
import { isHosting } from '../../engine/kernel/index.js'
import { OuterState } from '../../runs/search/verify/outer-state.js'
import type { Reference } from '../files/reference.js'
import { statOf } from '../files/write-whole.js'
import type { Subject } from '../load/subject.js'
import { differingSetting, outlineOf, type Settings, settingsOf } from './likeness.js'
import { type FirstRun, type FirstTask, isSame, runAsFirst } from './runs.js'
import { type Ask, ModuleSource, type Source } from './source.js'
import type { Code } from './code.js'

/** The number of runs that each worker thread repeats before its results count. */
const REPEATED = 3

/** A scenario that a caller has given as an object. Other threads load its module as far as they find the same scenario in it. This thread does the rest. */
export class GivenSource implements Source {
  /** Sentences about the steps that it could not do. */
  readonly warnings = new Set<string>()
  private readonly module: ModuleSource | undefined
  private located: Promise<ModuleSource | undefined> | undefined
  /** The reason why other threads cannot load the scenario. */
  obstacle = 'no module exports the scenario'
  private readonly outer: OuterState | undefined
  private readonly settings: Settings | undefined
  /** The digests of the first runs of this thread, by seed. */
  private readonly digests = new Map<number, string>()
  private changedAtFirst: readonly Outliving[] = []
  private isClosed = false

  /**
   * @param guess - the module that probably exports the scenario
   * @param caller - the file of the test
   */
  constructor(
    private readonly code: Code,
    readonly guess: Reference | undefined,
    private readonly caller: string | undefined,
    hasWorkers: boolean,
  ) {
    const { scenario, parameters, mutant, strategy } = code
    this.outer = OuterState.of(scenario, parameters)
    this.settings = hasWorkers && guess ? settingsOf(code) : undefined
    const name = typeof strategy === 'string' ? strategy : strategy.name
    this.module =
      guess &&
      new ModuleSource({
        reference: guess,
        parameters,
        strategy: name,
        ...(mutant && { mutant: mutant.name }),
      })
  }

  /** Returns the subject with which other threads and the command load the scenario, if there is one. */
  async subject(): Promise<Subject | undefined> {
    return (await this.locate())?.subject
  }

  /** Call it after each run. */
  witness({ seed, digest }: RunSummary): void {
    if (this.digests.size === 0) this.changedAtFirst = this.outliving()
    if (this.digests.size < REPEATED) this.digests.set(seed, digest)
  }

  async startWorker(): Promise<Ask | undefined> {
    const worker = await this.equalWorker().catch((error: Error) => error.message)
    if (typeof worker !== 'string') return worker
    if (!this.isClosed)
      this.warnings.add(`runs in one thread, because ${worker}. \`workers: 1\` hides this warning`)
    return undefined
  }

  prepareFirst(): void {
    void this.locate().then((module) => this.isClosed || module?.prepareFirst())
  }

  async runFirst(tasks: readonly FirstTask[], expected?: Failure): Promise<(FirstRun | undefined)[]> {
    const module = await this.locate()
    const there = await module?.runFirst(tasks).catch(() => undefined)
    if (there !== undefined && (expected === undefined || isSame(expected, there[0]))) return there
    const here: (FirstRun | undefined)[] = []
    for (const task of tasks) {
      // A strategy may run other seeds to make a plan.
      const plan = task.plan ?? (await runAsFirst(this.code, task))?.plan
      here.push(plan && (await runAsFirst(this.code, { ...task, plan })))
    }
    if (there !== undefined && !isSame(expected!, here[0])) return there
    // The failure repeats only here, so the test has changed the code of the module.
    this.located = Promise.resolve(undefined)
    return here
  }

  outliving(): readonly Outliving[] {
    return this.outer?.changed() ?? []
  }

  async findSharing(seeds: readonly number[]): Promise<Sharing | undefined> {
    const { scenario, parameters, mutant } = this.code
    const { count, process } = scenario.options(parameters).servers
    if (count < 2 || isHosting(process) || mutant !== undefined) return undefined
    const changed = this.changedAtFirst.at(0) ?? this.outliving().at(0)
    // Most tests need no thread.
    if (this.outer !== undefined && changed === undefined) return undefined
    const module = await this.locate()
    if (module === undefined && changed !== undefined)
      this.warnings.add(
        `changes the variable ${changed.name} outside its processes. Whether servers share it is not tested, because ${this.obstacle}`,
      )
    return module?.findSharing(seeds)
  }

  async close(): Promise<void> {
    this.isClosed = true
    await this.endThreads()
  }

  async endThreads(): Promise<void> {
    await this.module?.close()
  }

  private locate(): Promise<ModuleSource | undefined> {
    return (this.located ??= this.searchModule())
  }

  private async searchModule(): Promise<ModuleSource | undefined> {
    const { module, guess } = this
    if (module === undefined) return undefined
    try {
      const reference = await module.inspect<Reference | undefined>('locate', {
        outline: outlineOf(this.code),
      })
      if (reference !== undefined) return Object.assign(module, { subject: { ...module.subject, reference } })
      this.obstacle = `${guess!.name ?? relative('', guess!.file!)} does not export exactly one such scenario; name it with the option \`module\``
    } catch (error) {
      this.obstacle = (error as Error).message.split('\n', 1)[0]
    }
    return undefined
  }

  /** Returns a thread that runs the same code as this one, or the reason why there is none. */
  private async equalWorker(): Promise<Ask | string> {
    const { caller, code, settings } = this
    if (typeof code.strategy !== 'string') return 'its strategy is an object'
    // Other threads find a mutant only by its name.
    if (code.mutant && this.guess?.file) return 'it has a mutant of its own scenario'
    const module = await this.locate()
    if (module === undefined || this.isClosed) return this.obstacle
    const ask = await module.startWorker()
    const others = await ask<Settings | undefined>('settings', {})
    if (settings === undefined || others === undefined) return 'the variables of its scenario cannot be read'
    const name = differingSetting(settings, others)
    if (name !== undefined) return `${name} has another value when its module is loaded again`
    const runs: RunSummary[] = []
    await ask('seeds', { seeds: [...this.digests.keys()] }, { onNews: (run: RunSummary) => runs.push(run) })
    const other = runs.find(({ seed, digest }) => digest !== this.digests.get(seed))
    return other === undefined ? ask : `seed ${other.seed} has other events when its module is loaded again`
  }
}
