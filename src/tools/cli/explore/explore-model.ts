import {
  type BuiltModel,
  type Counterexample,
  type EndedBy,
  type Exploration,
  type ExploreOptions,
  exploring,
  type Model,
} from 'seedbed/explore'
import { colour, print, printJson } from '../output/print.js'
import { formatVerdict } from '../output/describe.js'
import { formatLabel } from '../output/layout.js'
import { formatThousands } from '../output/table.js'
import { setImmediate } from 'node:timers/promises'
import { InputError } from '../../../engine/input/index.js'
import { isInputError } from '../../files/bad-input.js'
import { Exit } from '../exit-code.js'
import { Interrupt } from '../supervised/supervision.js'
import { builtModel, loadExplorable } from '../../load/explorable.js'
import { parseReference } from '../../files/reference.js'
import { Progress } from '../output/progress.js'
import { toOneLine } from '../../report/text/safe-text.js'
import { formatGaps } from '../output/gaps.js'

/** An exploration with everything that is printed about it. */
export interface ExplorationReport {
  readonly name: string
  readonly built: BuiltModel
  readonly given: ExploreArguments
  readonly exploration: Exploration
  readonly ms: number
  /** The peak memory of the process, MB. */
  readonly peakMegabytes: number
}

/** Returns the violations. The property that the variant must violate comes first. */
export function sortViolations({ built, exploration }: ExplorationReport): Counterexample[] {
  const { violations } = exploration
  const own = violations.filter(({ property }) => property === built.variant?.violates)
  return [...own, ...violations.filter((one) => !own.includes(one))]
}

export function toRatePerSecond(amount: number, ms: number): number {
  return Math.round((1000 * amount) / Math.max(ms, 1))
}

/** Returns the JSON output of an exploration. */
export function explorationToJson(explored: ExplorationReport): object {
  const { name, built, given, exploration, ms, peakMegabytes } = explored
  const { model, parameters, variant } = built
  const { order, symmetry = false, reduction = false } = given
  const { verdict, states, generated, depth, complete, endedBy, reached, unreached, bytesPerState } =
    exploration
  return {
    model: name,
    parameters,
    ...(variant && { variant: variant.name }),
    order,
    symmetry,
    reduction,
    verdict,
    states,
    generated,
    depth,
    complete,
    endedBy,
    ms: Math.round(ms),
    generatedPerSecond: toRatePerSecond(generated, ms),
    bytesPerState,
    peakMegabytes: Math.round(peakMegabytes),
    violations: sortViolations(explored).map(({ property, initial, path }) => ({
      property,
      steps: path.length,
      initial: model.describeState(initial),
      path: path.map(({ action, state }) => ({
        action: model.describeAction(action),
        state: model.describeState(state),
      })),
    })),
    reached,
    unreached,
    gaps: exploration.gaps,
  }
}

const END_REASONS: Record<EndedBy, string> = {
  exhausted: 'completion: every reachable state was explored',
  depth: 'the limit of --depth',
  states: 'the limit of --states',
  memory: 'the limit of --memory. Raise it, or bound the search with --depth or --states',
  within: "the model's own limit",
  violation: 'the violation',
  interrupted: 'Ctrl-C',
}

/** Prints an exploration as text. */
export function printExploration(explored: ExplorationReport): void {
  const { name, built, given, exploration, ms } = explored
  const { states, generated, depth, endedBy, bytesPerState, verdict, reached, unreached } = exploration
  const set = Object.entries(built.parameters).map(([key, value]) => `${key}=${value}`)
  const variant = built.variant === undefined ? '' : ` with the variant ${built.variant.name}`
  const title = [`${colour.bold(`${name}${variant}`)}`, ...(set.length > 0 ? [set.join(' ')] : [])]
  print(`${title.join(' · ')} · ${formatVerdict(verdict)}`)
  print()
  const how = [
    ...(given.order === 'depth' ? ['depth-first'] : []),
    ...(given.symmetry ? ['states that differ only in names count as one'] : []),
    ...(given.reduction ? ['equivalent orders of independent actions skipped'] : []),
  ]
  const lines: [string, string][] = [
    ['states', `${formatThousands(states)} distinct`],
    ['generated', formatThousands(generated)],
    ['depth', formatThousands(depth)],
    ['ended by', END_REASONS[endedBy]],
    ...how.map((text, i): [string, string] => [i === 0 ? 'how' : '', text]),
    ['speed', `${formatThousands(toRatePerSecond(generated, ms))} generated/s, ${(ms / 1000).toFixed(1)} s`],
    [
      'memory',
      `${formatThousands(bytesPerState)} bytes per state, ${formatThousands(Math.round(explored.peakMegabytes))} MB in total`,
    ],
  ]
  for (const [what, value] of lines) print(`${formatLabel(what)}${value}`)
  if (reached.length + unreached.length > 0) print()
  for (const property of reached) print(`  ${colour.green('✓')} reached ${property}`)
  for (const property of unreached) {
    const never = exploration.complete ? colour.red('✗ never reached') : colour.dim('· not reached')
    print(`  ${never} ${property}`)
  }
  for (const line of formatGaps(exploration.gaps, 'model')) print(line)
  const [first, ...others] = sortViolations(explored)
  if (first === undefined) return
  printCounterexample(built.model, first)
  for (const other of others)
    if (given.every) printCounterexample(built.model, other)
    else print(`\n  ${other.property} was already violated after ${formatStepCount(other)}`)
}

function printCounterexample(model: Model<unknown>, counterexample: Counterexample): void {
  const { property, initial, path } = counterexample
  print(`\n${formatLabel('violated')}${colour.bold(property)} after ${formatStepCount(counterexample)}`)
  let before = model.describeState(initial)
  print(`\n  ${colour.dim('  0')}  initial state`)
  for (const line of before) print(`       ${line}`)
  path.forEach(({ action, state }, i) => {
    const now = model.describeState(state)
    print(`  ${colour.dim(String(i + 1).padStart(3))}  ${colour.bold(model.describeAction(action))}`)
    for (const line of now) if (!before.includes(line)) print(`       ${line}`)
    before = now
  })
}

function formatStepCount({ path }: Counterexample): string {
  return path.length === 1 ? '1 step' : `${path.length} steps`
}

/** The interval at which the exploration checks for Ctrl-C, in ms of real time. */
const INTERRUPT_POLL_MS = 50

/** Explores a model and prints the result. */
export async function exploreModel(named: string, given: ExploreArguments): Promise<Exit> {
  const explorable = await loadExplorable(parseReference(named, process.cwd()), 'model')
  const built = builtModel(explorable, given.set ?? {}, given.variant)
  const interrupt = new Interrupt()
  const options = toExploreOptions(given, built.variant?.violates, interrupt)
  const begun = performance.now()
  const exploration = await exploreWithProgress(built.model, options).finally(() => interrupt.release())
  const ms = performance.now() - begun
  const { maxRSS } = process.resourceUsage()
  const all: ExplorationReport = {
    name: explorable.name,
    built,
    given,
    exploration,
    ms,
    peakMegabytes: maxRSS / 1024,
  }
  if (given.json) printJson(explorationToJson(all))
  else printExploration(all)
  const { verdict, endedBy } = exploration
  if (verdict === 'fail') return Exit.failed
  if (verdict === 'pass') return Exit.passed
  return endedBy === 'interrupted' ? Exit.interrupted : Exit.undecided
}

/** Returns the options of an exploration. A variant is explored until it violates its own property, even if it violates others before. */
function toExploreOptions(
  given: ExploreArguments,
  violates: string | undefined,
  signal: { readonly aborted: boolean },
): ExploreOptions {
  const { order, depth, states, memory, symmetry = false, reduction = false, every } = given
  const bounds = {
    ...(depth !== undefined && { depth }),
    ...(states !== undefined && { states }),
    ...(memory !== undefined && { memory }),
  }
  const stopAt = every ? 'never' : violates === undefined ? 'first' : { property: violates }
  return { order, ...bounds, symmetry, reduction, stopAt, signal }
}

async function exploreWithProgress(model: Model<unknown>, options: ExploreOptions): Promise<Exploration> {
  const progress = new Progress()
  try {
    const exploration = exploring(model, options)
    const begun = performance.now()
    let lastYield = begun
    for (;;) {
      const { done, value } = exploration.next()
      if (done) return value
      const now = performance.now()
      if (now - lastYield < INTERRUPT_POLL_MS) continue
      const { states, generated, depth, waiting } = value
      const speed = Math.round((1000 * generated) / (now - begun))
      progress.show(
        () =>
          `${formatThousands(states)} states, depth ${depth}, ${formatThousands(waiting)} waiting, ${formatThousands(generated)} generated, ${formatThousands(speed)}/s`,
      )
      await setImmediate()
      lastYield = performance.now()
    }
  } catch (error) {
    if (isInputError(error)) throw toOptionError(error as InputError)
    const { name, message } = error as Error
    throw new InputError('model', `"${model.name}" cannot be explored: ${toOneLine(`${name}: ${message}`)}`)
  } finally {
    progress.clear()
  }
}

/** Adds the dashes of the command line to the name of an option. */
function toOptionError(error: InputError): InputError {
  return ['symmetry', 'reduction'].includes(error.field)
    ? new InputError(`--${error.field}`, `--${error.message}`, '')
    : error
}

/** The options of `seedbed explore`. */
export interface ExploreArguments {
  readonly set?: Readonly<Record<string, string>>
  readonly variant?: string
  readonly order: 'breadth' | 'depth'
  readonly depth?: number
  readonly states?: number
  readonly memory?: number
  readonly symmetry?: boolean
  readonly reduction?: boolean
  readonly every?: boolean
  readonly json?: boolean
}
