import { InputError, unknownWord } from '../../engine/input/index.js'
import { printWarning } from '../../runs/secrets/warn.js'
import type { ProcessFactory } from '../../engine/kernel/index.js'
import { run, type RunOptions, type RunResult } from '../../runs/run/index.js'
import type { Scenario } from '../../runs/scenario/index.js'
import { checkScenario } from '../../runs/scenario/scenario.js'
import { shrink, type ShrinkOptions } from '../../runs/search/index.js'
import { causeOf, endsWithError, findTestError } from './blame.js'
import {
  crashingAfter,
  heard,
  type Heard,
  isConversation,
  OVERTIME,
  renamed,
  wasInterrupted,
} from './conversation.js'
import { FieldWatch } from './fields.js'
import { checkProperty, getStaffOf, type Lab, type Property } from './lab.js'
import { nameOtherStep, nameStep } from './named-step.js'
import type { Test } from './observed-run.js'
import { ENDLESS_LOOP } from './steps.js'
import { Witness } from './witness.js'
import { decideVerdict } from '../../engine/input/gap.js'

/** The result of one property. @public */
export interface Judgement {
  /** The property, with the rule of the part that failed. */
  readonly property: Property
  readonly verdict: 'pass' | 'fail' | 'undecided'
  /** The violation, or the reason why the property is undecided. */
  readonly message?: string
  /** The failing seed. */
  readonly seed?: number
  /** The method of the solution that handled the decisive event. */
  readonly method?: string
  /** The other methods that ran for that event. */
  readonly helpers?: readonly string[]
  /** The calls that led to an error of the solution, innermost first. */
  readonly thrown?: string
  /** The error of a script, a check or a client that has cost the points. @internal */
  readonly testError?: string
  /** The last change of the part that the property shows. */
  readonly change?: string
  /** The messages to and from the server under test, if the test was a conversation. */
  readonly heard?: Heard['lines']
  /** The name of that server. It is n1 unless the conversation has `anyName` and fails only with another name. */
  readonly tested?: string
  /** The failing run. It has a trace unless the test was a conversation. */
  readonly result?: RunResult
  readonly scenario?: Scenario
}

/** Returns the seed of a run: it depends on the secret, so that private seeds are unknown until the secret is published. @public */
export type SeedOf = (property: Property, index: number) => number

const DEFAULT_SEEDS = 3

/** The number of further seeds that run while the state of `reaches` is missing. */
const MORE_SEEDS = 30

/** The largest number of effects after which a conversation crashes its server. */
const CRASH_POINTS = 100

const INTERRUPTED = 'it crashed within a method'

/** The number of runs for shrinking a failure that is only printed: one or two seconds. */
const SHRINKING_RUNS = 60

/** Options of `judge`. @public */
export interface JudgeOptions {
  /** Returns the seeds. Default: 0, 1, 2, … */
  readonly seedOf?: SeedOf
  /** Whether to print the console output of one run: the failing one, or else the first. Default: false. */
  readonly output?: boolean
  /** Whether to run a failing seed again for the method, the messages and the trace. Default: true. */
  readonly explain?: boolean
  /** Whether to remove the faults and operations that a failure does not need. Default: false. */
  readonly shrink?: boolean
  /** Makes shrinking as thorough as in a test, and is called after each of its runs. @internal */
  readonly onShrinking?: ((runs: number) => void) | undefined
  /** Loads the solution of the staff. An error of a test costs points if this solution passes the same run. Default: that of the property's lab. @internal */
  readonly staff?: Lab['staff']
}

/**
 * Tests one property of a solution.
 *
 * @throws Error if the test has an error that the solution has not caused. The property is then not judged
 * @public
 */
export async function judge(
  property: Property,
  server: ProcessFactory,
  options: JudgeOptions = {},
): Promise<Judgement> {
  checkProperty(property)
  const { name, points, test, fields } = property
  const withStaff = { ...options, staff: options.staff ?? getStaffOf(property) }
  if (typeof test === 'function') return judgeRuns(property, test, server, withStaff)
  // A part may be a property of an earlier lab, whose task names fewer fields.
  const own = { name, points, ...(fields && { fields }) }
  for (const part of test) {
    const judgement = await judge({ ...property, ...part, ...own }, server, withStaff)
    if (judgement.verdict !== 'pass') return judgement
  }
  return { property, verdict: 'pass' }
}

async function judgeRuns(
  property: Property,
  test: Test,
  server: ProcessFactory,
  options: JudgeOptions,
): Promise<Judgement> {
  const { seeds = DEFAULT_SEEDS, publicSeeds = false, seeks, requires = seeks, reaches } = property
  const seedOf = (index: number): number =>
    publicSeeds ? index : (options.seedOf?.(property, index) ?? index)
  const scenario = test(server)
  checkScenario(scenario, `${property.name}.test`)
  // Conversations happen without delays, which would change the meaning of their messages. Public seeds must keep their plans.
  // A grade must not change with the default strategy.
  const strategy = { strategy: isConversation(scenario) || publicSeeds ? 'random' : 'grading' }
  const runOf = (index: number): RunOptions => ({ ...strategy, seed: seedOf(index), quiet: true })
  const reached = new Set<string>()
  const doubts = new Set<string>()
  /** The first run with an error, if the property seeks a state and so ignores failures. */
  let ignored: Lost | undefined

  /** Returns the first run of a seed that does not pass. */
  async function lostRun(first: LabTrial, index: number): Promise<Lost | undefined> {
    // The effects of a solution do not depend on the values that the seed determines.
    for (const trial of trialsOf(first, server, index === 0 ? CRASH_POINTS : 0)) {
      const result = await run(trial.scenario, runOf(index))
      for (const doubt of result.doubts ?? []) {
        if (!doubts.has(doubt)) printWarning(`seedbed: ${doubt}`)
        doubts.add(doubt)
      }
      for (const state of result.reached) reached.add(state)
      if (result.verdict !== 'fail' && result.verdict !== 'undecided') continue
      if (seeks === undefined) return { trial, result }
      if (endsWithError(result)) ignored ??= { trial, result }
    }
    return undefined
  }

  const plain = { test, scenario }
  const isMissing = (state: string | undefined): state is string => state !== undefined && !reached.has(state)
  for (let index = 0; index < seeds + (isMissing(reaches) ? MORE_SEEDS : 0); index++) {
    const other = renamed(scenario, index, seedOf(index))
    const lost = await lostRun(other ? { test: other, scenario: other(server) } : plain, index)
    if (seeks !== undefined && reached.has(seeks)) return { property, verdict: 'pass' }
    if (lost === undefined) continue
    // A mistake that does not depend on the name is explained with the name n1.
    return loss(property, (other && (await lostRun(plain, index))) ?? lost, server, options)
  }
  await assertUsesSolution(property, test, runOf(0))
  if (options.output === true) await run(scenario, { ...strategy, seed: seedOf(0) })
  const missing = [requires, reaches].find(isMissing)
  if (missing === undefined) return { property, verdict: 'pass' }
  const blame = ignored && (await blameSolution(property, ignored, server, options))
  const states = (scenario.options(scenario.parameters).sometimes ?? []).map(({ name }) => name)
  if (!states.includes(missing)) throw unknownWord(property.name, missing, states, 'a state of its scenario')
  const message = `no run reached this state: ${missing}`
  const field = await missingField(property, test, server, runOf(0))
  const verdict = decideVerdict(isMissing(requires) || Boolean(field), true)
  return { property, verdict, message, ...blame, ...(field && field.facts) }
}

/** Runs a test with a solution that throws at its first use. @throws InputError if the test never uses it, so that every solution would pass */
async function assertUsesSolution({ name }: Property, test: Test, options: RunOptions): Promise<void> {
  let isUsed = false
  const use = (): never => {
    isUsed = true
    throw new Error('this solution only tests whether it is used')
  }
  try {
    await run(test(new Proxy(class {}, { get: use, apply: use, construct: use })), options)
  } catch {
    return
  }
  if (!isUsed) throw new InputError(`${name}.test`, 'its scenario never uses the solution that it gets')
}

/** A test with its scenario for the judged servers. */
interface LabTrial {
  readonly test: Test
  readonly scenario: Scenario
}

/** Returns the runs of one seed: the test, and then its crash points if it has called `crashDuring`. Each must run before the next is taken. */
function* trialsOf(first: LabTrial, server: ProcessFactory, points: number): Generator<LabTrial> {
  yield first
  const afterSteps = crashingAfter(first.scenario, Infinity)
  if (afterSteps === undefined) return
  yield { test: afterSteps, scenario: afterSteps(server) }
  for (let effects = 1; effects <= points; effects++) {
    const test = crashingAfter(first.scenario, effects)!
    const scenario = test(server)
    yield { test, scenario }
    if (!wasInterrupted(scenario)) return
  }
}

interface Lost {
  readonly trial: LabTrial
  readonly result: RunResult
}

/** Returns the error of the test that costs the points, if any. @throws Error if the run is lost through an error of the lab */
async function blameSolution(
  property: Property,
  { trial: { test }, result }: Lost,
  server: ProcessFactory,
  { staff }: JudgeOptions,
): Promise<Pick<Judgement, 'testError'>> {
  const { seed, plan } = result
  const lacksField = async (): Promise<boolean> =>
    (await missingField(property, test, server, { seed, plan, quiet: true })) !== undefined
  const testError = await findTestError({ test, server, result, staff, lacksField })
  return testError === undefined ? {} : { testError }
}

/** Returns whether a run has exceeded a limit of the lab, which breaks a rule. `blameSolution` rejects a limit that is too low. */
const exceedsLimit = ({ hasReachedLimit = false, undecided }: RunResult): boolean =>
  hasReachedLimit || undecided.some((reason) => reason.startsWith(OVERTIME))

/** Explains a run that has failed or is undecided. */
async function loss(
  property: Property,
  { trial, result }: Lost,
  server: ProcessFactory,
  options: JudgeOptions,
): Promise<Judgement> {
  const blame = await blameSolution(property, { trial, result }, server, options)
  const { seed, plan } = result
  let judgement: Judgement =
    result.verdict === 'fail'
      ? { ...(await failure(property, trial, server, result, options)), ...blame }
      : {
          property,
          verdict: decideVerdict(exceedsLimit(result), true),
          seed,
          message: result.undecided.join('; '),
          ...blame,
        }
  // A missing field may explain an error, but not an endless loop.
  const field =
    !judgement.message?.includes(ENDLESS_LOOP) &&
    (options.explain !== false || judgement.verdict === 'undecided') &&
    (await missingField(property, trial.test, server, { seed, plan, quiet: true }))
  if (field) {
    const { method: _method, helpers: _helpers, thrown: _thrown, change: _change, ...facts } = judgement
    judgement = { ...facts, ...field.facts, verdict: 'fail' }
    // Only a conversation is never shrunk, so that both runs have the same calls.
    if (facts.scenario) nameOtherStep(facts.scenario, isConversation(facts.scenario) ? field.call : undefined)
  }
  const tested = heard(trial.scenario)?.tested ?? 'n1'
  if (tested === 'n1') return judgement
  return { ...judgement, message: `${judgement.message}; your server is ${tested} in this run` }
}

/** Repeats a run, and explains the first field of the task that the solution lacks in it; undefined if there is none. */
async function missingField(
  property: Property,
  test: Test,
  server: ProcessFactory,
  options: RunOptions,
): Promise<{ readonly facts: Partial<Judgement>; readonly call: number | undefined } | undefined> {
  if (property.fields === undefined) return undefined
  const witness = new Witness(server)
  let call: number | undefined
  const watch = new FieldWatch(property.fields, (node) => {
    call = witness.callIn(node)
    return witness.runningIn(node)
  })
  const scenario = test(watch.watching(witness.watched))
  await run(scenario, options)
  const missing = watch.missing(!isConversation(scenario))
  if (missing === undefined) return undefined
  const { message, rule, method, body } = missing
  const lines = heard(scenario)?.lines
  const end = lines?.findIndex((line) => line.to !== undefined && line.body === body) ?? -1
  const facts = {
    property: { ...property, rule },
    message,
    ...(method !== undefined && { method }),
    ...(end >= 0 && { heard: lines!.slice(0, end + 1) }),
  }
  return { facts, call }
}

async function failure(
  property: Property,
  { test, scenario }: LabTrial,
  server: ProcessFactory,
  result: RunResult,
  options: JudgeOptions,
): Promise<Judgement> {
  const { seed } = result
  let failed: Judgement = { property, verdict: 'fail', seed, message: causeOf(result).message }
  if (options.explain !== false) {
    const small = options.shrink === true ? await shrunk(scenario, result, options) : result
    failed = { ...failed, ...(await explain(test, new Witness(server, property.shows), small, options)) }
  }
  return wasInterrupted(scenario) ? { ...failed, message: `${failed.message}; ${INTERRUPTED}` } : failed
}

type Input = Pick<RunResult, 'seed' | 'plan'>

async function shrunk(scenario: Scenario, failed: RunResult, { onShrinking }: JudgeOptions): Promise<Input> {
  if (isConversation(scenario)) return failed
  const failing = { ...failed, violation: failed.violations[0] }
  const options: ShrinkOptions = onShrinking
    ? { onRun: ({ runs }) => onShrinking(runs) }
    : { runs: SHRINKING_RUNS }
  return (await shrink(failing, scenario, options))?.failure ?? failed
}

/** Runs a failure again, and watches the methods of the servers. */
async function explain(
  test: Test,
  witness: Witness,
  { seed, plan }: Input,
  { output = false }: JudgeOptions,
): Promise<Partial<Judgement>> {
  const scenario = test(witness.watched)
  const result = await run(scenario, { seed, plan, quiet: !output, trace: !isConversation(scenario) })
  if (result.verdict !== 'fail') return {}
  const said = heard(scenario)
  const { message, node: acting, stack } = causeOf(result)
  const node = said?.tested ?? acting
  // No single event is responsible for a violation at the end of a run.
  const handling = node === undefined ? undefined : witness.handlerOf(node, said?.handling)
  nameStep(scenario, witness, handling?.call)
  const change = witness.lastChange(node ?? /\bn\d+\b/.exec(message)?.[0])
  return {
    message,
    result,
    scenario,
    ...(handling && { method: handling.method, helpers: handling.helpers }),
    ...(stack !== undefined && { thrown: stack }),
    ...(change !== undefined && { change }),
    ...(said !== undefined && { heard: said.lines, tested: said.tested }),
  }
}
