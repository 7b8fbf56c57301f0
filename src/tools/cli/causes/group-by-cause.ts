/**
 * Explains failures by the branches that their runs have executed. In the model, each suspected branch adds its own rate of failures of each kind
 * to the runs that execute it. Branches become suspects one at a time, as long as the model then fits much better. A kind with several causes is
 * thus divided, and kinds with a common cause are joined.
 */
import type { Branch } from './branches.js'

/** Runs, by their index in `Branch.ran`. */
type RunIndexes = readonly number[]

export interface FailureGroup {
  /** Absent if no branch explains these failures. They are then of one kind. */
  readonly suspect?: Branch
  readonly runs: RunIndexes
}

/** For one kind of failure, the expected failures per run that each branch causes. */
type FailureRates = ReadonlyMap<Branch, number>

interface CauseModel {
  readonly suspects: readonly Branch[]
  /** The fitted rates for each kind of failure. */
  readonly rates: readonly FailureRates[]
  /** The log-likelihood of the failures, minus the penalties for suspects and rates. */
  readonly score: number
}

/** The log-likelihood penalty for each rate. It favours models in which a bug has few symptoms. */
const PENALTY_PER_RATE = 2
/** A rate that explains fewer failures than this is dropped. */
const MIN_EXPLAINED_FAILURES = 0.3
/** The number of promising branches that are fitted exactly in each step. */
const CANDIDATES_PER_STEP = 4
/** A suspect is a sufficient cause if at least this share of the runs that execute it fails. */
const SUFFICIENT_FAILURE_SHARE = 0.9
const FITTING_ROUNDS = 25
/** The fractions of a kind's failures that a candidate branch is assumed to cause when its gain is estimated. */
const CANDIDATE_SHARES = [0.1, 0.3, 0.6, 0.9, 0.99]

/**
 * Groups failures by their most likely cause.
 *
 * @param kinds - the failed runs of each kind
 * @param runs - the number of runs, including those that passed
 */
export function groupByCause(
  kinds: readonly RunIndexes[],
  branches: readonly Branch[],
  runs: number,
): FailureGroup[] {
  /** A pseudo-branch that represents bugs in code that every run executes. */
  const common: Branch = { place: '', ran: new Uint8Array(runs).fill(1), runs }
  // The more branches there are, the more likely one correlates with the failures by chance.
  const penaltyPerSuspect = Math.log(branches.length + 1)
  const modelOf = (suspects: readonly Branch[]): CauseModel => {
    const rates = kinds.map((kind) => fitRates(kind, common, suspects))
    const score = sum(kinds, (kind, i) => scoreRates(kind, rates[i])) - penaltyPerSuspect * suspects.length
    return { suspects, rates, score }
  }
  /** Adds a suspect, and removes those that it makes unnecessary. */
  const extended = ({ suspects }: CauseModel, added: Branch): CauseModel =>
    suspects.reduce(
      (model, old) => pickBetterModel(model, modelOf(model.suspects.filter((suspect) => suspect !== old))),
      modelOf([...suspects, added]),
    )
  for (let model = modelOf([]); ;) {
    const tried = findCandidateBranches(kinds, branches, model).map((branch) => extended(model, branch))
    const next = tried.reduce(pickBetterModel, model)
    if (next === model) return assignFailuresToSuspects(kinds, model, common)
    model = next
  }
}

function pickBetterModel(one: CauseModel, other: CauseModel): CauseModel {
  return other.score > one.score + 1e-6 ? other : one
}

/** Returns the rate at which a run with these branches fails. */
function sumFailureRates(run: number, rates: FailureRates): number {
  let total = 1e-9
  for (const [{ ran }, rate] of rates) total += rate * ran[run]
  return total
}

/** Finds the most likely rates for a kind, by expectation maximization. */
function fitRates(kind: RunIndexes, common: Branch, suspects: readonly Branch[]): FailureRates {
  const all = [common, ...suspects.filter(({ ran }) => kind.some((run) => ran[run]))]
  let rates: FailureRates = new Map(all.map((branch) => [branch, kind.length / all.length / branch.runs]))
  for (let round = 0; round < FITTING_ROUNDS; round++) {
    const totals = kind.map((run) => sumFailureRates(run, rates))
    const factor = ({ ran, runs }: Branch): number => sum(kind, (run, i) => ran[run] / totals[i]) / runs
    rates = new Map([...rates].map(([branch, rate]) => [branch, rate * factor(branch)]))
  }
  const kept = suspects.filter((branch) => (rates.get(branch) ?? 0) * branch.runs > MIN_EXPLAINED_FAILURES)
  return kept.length === all.length - 1 ? rates : fitRates(kind, common, kept)
}

function scoreRates(kind: RunIndexes, rates: FailureRates): number {
  const expected = [...rates].map(([{ runs }, rate]) => rate * runs)
  const cost = sum(
    expected,
    (failures) => failures + (failures > MIN_EXPLAINED_FAILURES ? PENALTY_PER_RATE : 0),
  )
  return sum(kind, (run) => Math.log(sumFailureRates(run, rates))) - cost
}

/** Returns the branches that would improve a model most if the other rates kept their proportions. */
function findCandidateBranches(
  kinds: readonly RunIndexes[],
  branches: readonly Branch[],
  model: CauseModel,
): Branch[] {
  const totals = kinds.map((kind, i) => kind.map((run) => sumFailureRates(run, model.rates[i])))
  const gainOf = ({ ran, runs }: Branch): number =>
    sum(kinds, (kind, k) => {
      const gains = CANDIDATE_SHARES.map((share) =>
        sum(kind, (run, i) => Math.log(1 - share + (share * kind.length * ran[run]) / runs / totals[k][i])),
      )
      return Math.max(0, Math.max(...gains) - PENALTY_PER_RATE)
    })
  return branches
    .filter((branch) => !model.suspects.includes(branch))
    .map((branch) => ({ branch, gain: gainOf(branch) }))
    .sort((one, other) => other.gain - one.gain)
    .slice(0, CANDIDATES_PER_STEP)
    .map(({ branch }) => branch)
}

/** Assigns each failure to the executed branch with the highest rate for its kind. */
function assignFailuresToSuspects(
  kinds: readonly RunIndexes[],
  { suspects, rates }: CauseModel,
  common: Branch,
): FailureGroup[] {
  const roots = findRootSuspects(suspects, kinds.flat())
  const groups = new Map<Branch | RunIndexes, { suspect?: Branch; runs: number[] }>()
  for (const [i, kind] of kinds.entries()) {
    const likely = [...rates[i]].sort(([, one], [, other]) => other - one)
    for (const run of kind) {
      const [branch] = likely.find(([{ ran }]) => ran[run])!
      const suspect = roots.get(branch) ?? branch
      const key = suspect === common ? kind : suspect
      const group = groups.get(key) ?? { ...(suspect !== common && { suspect }), runs: [] }
      groups.set(key, group)
      group.runs.push(run)
    }
  }
  return [...groups.values()]
}

/** Maps each suspect that only runs together with a sufficient cause to that cause. Such a suspect affects the symptom, but is not a separate bug. */
function findRootSuspects(
  suspects: readonly Branch[],
  failed: RunIndexes,
): ReadonlyMap<Branch, Branch | undefined> {
  const sufficient = suspects
    .filter(({ ran, runs }) => sum(failed, (run) => ran[run]) >= SUFFICIENT_FAILURE_SHARE * runs)
    .sort((one, other) => other.runs - one.runs)
  const rootOf = (suspect: Branch): Branch | undefined =>
    sufficient.find(({ ran }) => suspect.ran.every((executed, run) => executed <= ran[run]))
  return new Map(suspects.map((suspect) => [suspect, rootOf(suspect)]))
}

function sum<T>(items: readonly T[], valueOf: (item: T, index: number) => number): number {
  return items.reduce((total, item, index) => total + valueOf(item, index), 0)
}
