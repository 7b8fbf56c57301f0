import { relative } from 'node:path'
import { run, type Scenario } from 'seedbed'
import { type Outliving, runAlone, type RunSummary } from 'seedbed/search'
import { recordServerState } from '../../runs/search/internal.js'
import { InputError } from '../../engine/input/index.js'
import { OuterStateSnapshot } from '../../runs/search/reflection/outer-state.js'
import { statOf } from '../files/write-whole.js'
import type { Reference } from '../files/reference.js'
import type { Subject } from '../load/subject.js'
import { findMockedImport, describeImport } from './runner/mocked-imports.js'
import { findRunnerModules } from './runner/runner-modules.js'
import { getCurrentTest } from './current-test.js'
import { isScenario } from '../../runs/scenario/scenario.js'
import { getOriginalScenario } from '../../runs/run/run-record.js'
import { getCampaignHooks } from './hooks.js'
import { findImportMismatch } from './import-mismatch.js'
import {
  findLoaderMismatch,
  findWorkerMismatch,
  type LoaderSnapshot,
  summarizeScenario,
  takeWorkerSnapshot,
  type WorkerSnapshot,
} from './loader-mismatch.js'
import { type IsolatedRun, type IsolatedRunTask, runIsolatedTask } from './runs.js'
import { ModuleSource, type ScenarioSource } from './source.js'
import type { CodeUnderTest } from './code-under-test.js'

/**
 * The module and closure variables that each scenario's runs have mutated. They are remembered, because a later campaign that writes the
 * same values would see no change.
 */
const mutatedByScenario = new WeakMap<Scenario, readonly Outliving[]>()
/** The names of the module and closure variables that any scenario has mutated. The set is global, because scenarios may share modules. */
const mutatedVariableNames = new Set<string>()

/** A scenario that the caller passed as an object. Failures are confirmed in this thread, because reloading the module may yield different code. */
export class InMemorySource implements ScenarioSource {
  /** Warnings about the campaign steps that could not be performed. Each continues a sentence that begins with the scenario's name. */
  readonly warnings = new Set<string>()
  readonly outer: OuterStateSnapshot | undefined
  /** The reason why seedbed's loader cannot load the scenario. */
  obstacle = 'no module exports the scenario'
  private readonly modules: ModuleSource[] = []
  private mock: Promise<string | undefined> | undefined
  private located: Promise<ModuleSource | string> | undefined
  /** The functions that end the workers. */
  readonly closers: (() => Promise<unknown>)[] = []
  private readonly usedBefore = new Set(mutatedVariableNames)
  private hasRun = false
  /** The first seed that has passed. */
  private passed: number | undefined

  /** @param guess - the module that probably exports the scenario */
  constructor(
    private readonly code: CodeUnderTest,
    readonly guess: Reference | undefined,
  ) {
    this.outer = OuterStateSnapshot.take(code.scenario, code.parameters)
    recordServerState(code.scenario, code.parameters)
  }

  /** Returns what another thread needs to load the scenario from its module. The loaded code may differ from this thread's. */
  async exported(): Promise<Subject | undefined> {
    return (await this.locate())?.subject
  }

  /** Returns the export that is the scenario. It reads the test runner's own instance of the module, and loads none of the user's code. */
  async findExport(): Promise<Reference | undefined> {
    const { guess, code } = this
    if (guess?.file === undefined) return (await this.exported())?.reference
    if (guess.member !== undefined) return guess
    const exports = (await findRunnerModules(getCurrentTest(), [guess.file])).get(guess.file)
    const scenarios = Object.entries(exports ?? {}).filter(([, value]) => isScenario(value))
    const own = scenarios
      .filter(([, value]) => value === getOriginalScenario(code.scenario))
      .map(([name]) => name)
    if (own.length === 0) return undefined
    return own.includes('default') || own.length === scenarios.length ? guess : { ...guess, member: own[0] }
  }

  /** Returns what seedbed's loader needs to load the scenario for `step`. @throws InputError if it would load different code */
  async subjectFor(step: string): Promise<Subject | undefined> {
    const mock = await this.describeMock()
    if (mock !== undefined)
      throw new InputError(
        'scenario',
        `${step} loads "${this.code.scenario.name}" without the test runner, but ${mock}. Use it in a test file without that mock`,
      )
    const difference = await this.difference()
    if (difference !== undefined)
      throw new InputError(
        'scenario',
        `${step} loads "${this.code.scenario.name}" without the test runner, so it would test different code: ${difference}. Move that mock or setting into the scenario's module`,
      )
    return this.exported()
  }

  /** Records the first passing seed, and the variables that the first run mutated. Call it after each run. */
  witness({ seed, verdict }: RunSummary): void {
    // Record mutated variables right after the first run, because later runs may restore their old values.
    if (!this.hasRun) this.changing()
    this.hasRun = true
    if (verdict === 'pass') this.passed ??= seed
  }

  /** Describes a function or a variable that differs in a worker, if one is found. */
  compareWithWorker(there: WorkerSnapshot): string | undefined {
    return findWorkerMismatch(takeWorkerSnapshot(this.outer!), there, this.listChangingNames())
  }

  readonly runAlone: typeof runAlone = (scenario, options) =>
    this.outer?.alone(() => run(scenario, options)) ?? runAlone(scenario, options)

  prepareFirst(): void {}

  /**
   * Runs tasks in this thread with earlier side effects undone. Some side effects are invisible or irreversible, such as a counter's increment.
   * So a failure counts only if a seed that passed earlier still passes, which shows that side effects alone do not cause it.
   */
  async runFirst(tasks: readonly IsolatedRunTask[]): Promise<(IsolatedRun | undefined)[]> {
    const fails = ({ summary }: IsolatedRun): boolean => summary.verdict === 'fail'
    const runs: IsolatedRun[] = []
    for (const task of tasks) runs.push(await this.runHere(task))
    if (runs.some(fails) && this.passed !== undefined && fails(await this.runHere({ seed: this.passed })))
      return runs.map((run) => (run.alone && !fails(run) ? run : undefined))
    return runs.map((run) => (run.alone || fails(run) ? run : undefined))
  }

  outliving(): readonly Outliving[] {
    return this.outer?.changed() ?? []
  }

  /** Adds a warning if hosted programs resolved an import differently than the test runner would. Call it after the runs. */
  async compareImports(): Promise<void> {
    const warning = await findImportMismatch((await getCampaignHooks(this.code)?.imports()) ?? [])
    if (warning !== undefined) this.warnings.add(warning)
  }

  async close(): Promise<void> {
    await Promise.all([this.endThreads(), ...this.closers.map((close) => close())])
  }

  async endThreads(): Promise<void> {
    await Promise.all(this.modules.map((module) => module.close()))
  }

  private async runHere(task: IsolatedRunTask): Promise<IsolatedRun> {
    const first = await runIsolatedTask(this.code, task, this.runAlone)
    if (task.plan !== undefined || first.outliving.length === 0) return first
    // A strategy may have run other seeds to build the plan, so rerun the finished plan in isolation.
    return runIsolatedTask(this.code, { ...task, plan: first.plan }, this.runAlone)
  }

  /** Returns the module and closure variables that this scenario's runs have mutated, in this or an earlier campaign, and remembers them. */
  private changing(): readonly Outliving[] {
    const known = mutatedByScenario.get(this.code.scenario) ?? []
    const all = [...known, ...this.outliving().filter(({ name }) => !known.some((one) => one.name === name))]
    mutatedByScenario.set(this.code.scenario, all)
    for (const { name } of all) mutatedVariableNames.add(name)
    return all
  }

  /** Describes a mocked module that seedbed's loader would run. */
  private describeMock(): Promise<string | undefined> {
    return (this.mock ??= this.findMock())
  }

  private async findMock(): Promise<string | undefined> {
    const { guess, code } = this
    if (guess?.file === undefined || statOf(guess.file) === undefined) return undefined
    const { untested } = code.scenario.options(code.parameters)
    const mocked = await findMockedImport(guess.file, getCurrentTest(), untested)
    return mocked && `${describeImport(mocked)} has a mock`
  }

  /** Describes a difference between the code that seedbed's loader loads and this thread's code, if one is found. */
  private async difference(): Promise<string | undefined> {
    const there = await (await this.locate())?.inspect<LoaderSnapshot | undefined>('likeness')
    if (there === undefined || this.outer === undefined) return undefined
    return findLoaderMismatch(there, this.outer, this.listChangingNames())
  }

  private listChangingNames(): string[] {
    return [...this.changing().map(({ name }) => name), ...this.usedBefore]
  }

  private async locate(): Promise<ModuleSource | undefined> {
    const module = await (this.located ??= this.searchModule())
    if (typeof module !== 'string') return module
    this.obstacle = module
    return undefined
  }

  /** Loads the module in a new thread, and finds the scenario among its exports. Returns the reason if that fails. */
  private async searchModule(): Promise<ModuleSource | string> {
    const { guess, code } = this
    if (guess === undefined) return this.obstacle
    const mock = await this.describeMock()
    if (mock !== undefined) return mock
    const { parameters, mutant, strategy } = code
    const module = new ModuleSource({
      reference: guess,
      parameters,
      strategy: typeof strategy === 'string' ? strategy : strategy.name,
      ...(mutant && { mutant: mutant.name }),
    })
    this.modules.push(module)
    try {
      const reference = await module.inspect<Reference | undefined>('locate', {
        outline: summarizeScenario(code),
      })
      if (reference !== undefined) return Object.assign(module, { subject: { ...module.subject, reference } })
      return `${guess.name ?? relative('', guess.file!)} does not export exactly one such scenario; name it with the option \`module\``
    } catch (error) {
      return (error as Error).message.split('\n', 1)[0]
    }
  }
}
