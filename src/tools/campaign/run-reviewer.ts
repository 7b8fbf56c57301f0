import { type Mutant, run, type RunResult, type Scenario } from 'seedbed'
import { type Failure, failureOf, runAlone } from 'seedbed/search'
import {
  type Exemption,
  type RecordedRun,
  RunRecord,
  withExemption,
  withRecord,
} from '../../runs/run/run-record.js'
import { pickStrategies, preventsCampaignPass } from '../../runs/run/run-result.js'
import {
  confirmRun,
  type Review,
  type ReviewContext,
  reviewRecord,
  toRerunOptions,
} from '../../runs/search/review-record.js'
import { idOf, type Regression } from '../files/regressions.js'
import type { CampaignJob } from './job.js'
import { getStoredInput, KnownFailures } from './known-failures.js'
import { withStoredDuration } from './outdated-plan.js'

type ReviewedJob = Pick<CampaignJob, 'code' | 'accepted' | 'accept' | 'signal' | 'files'> &
  Partial<Pick<CampaignJob, 'source'>>

interface StoredRun {
  /** The run after its known failures. */
  readonly last: RunResult
  /** The confirmed run, if it counts. */
  readonly failed: RunResult | undefined
  /** Whether the stored failure occurs, and is a known failure. */
  readonly isExcused: boolean
}

/** Holds the record and the known failures of one test or command. Stored plans, seeds and searches all use it. */
export class RunReviewer {
  readonly record = new RunRecord()
  /** The scenario whose runs are recorded. */
  readonly scenario: Scenario
  readonly mutant: Mutant | undefined
  readonly known: KnownFailures | undefined
  private readonly context: ReviewContext

  /** @param keep - writes the failure file of a warning under a label, and returns its path */
  constructor(
    private readonly job: ReviewedJob,
    keep = (failure: Failure, label: string): string | undefined => job.files?.keep(failure, label),
  ) {
    const { code, accepted, source } = job
    const scenario = (this.scenario = withRecord(code.scenario, this.record))
    const known = (this.known =
      accepted && new KnownFailures({ ...job, code: { ...code, scenario } }, accepted))
    const reruns = withExemption(scenario, 'reported')
    this.mutant = code.mutant
    this.context = {
      rerun: async (input) =>
        (await (source?.runAlone ?? runAlone)(reruns, toRerunOptions(input, code.mutant))).result,
      findNewFailure: known && ((rerun) => known.findNewFailure(rerun, reruns)),
      isKnown: known?.isKnown.bind(known),
      save(rerun) {
        const failure = failureOf(rerun, scenario.name)
        return keep(failure, `similar-${idOf(failure)}`)
      },
    }
  }

  /** Judges the runs that were recorded since the last call. */
  review(): Promise<Review> {
    // A run that can only cause a warning is no reason to accept a failure.
    if (this.job.accept !== undefined)
      for (const one of this.record.take())
        if (one.exemption !== 'similar-plan' && one.exemption !== 'without-story') this.record.add(one)
    return reviewRecord(this.record, this.scenario, this.context)
  }

  /** Reruns a failure that is not known, in isolation and with a trace. */
  async confirm(failed: RecordedRun): Promise<RunResult> {
    return (await confirmRun(failed, { rerun: this.context.rerun }))!
  }

  /**
   * Runs a stored plan without the changes that earlier runs have made to shared objects.
   *
   * @param mayBeForeign - whether the plan may belong to another test, so that any known failure excuses it
   */
  async runStored(line: Regression, exemption?: Exemption, mayBeForeign = false): Promise<StoredRun> {
    const scenario = withExemption(this.scenario, exemption)
    const options = {
      ...toRerunOptions(getStoredInput(withStoredDuration(line, this.job.code.scenario)), this.mutant),
      trace: false,
    }
    const work = async () => {
      const first = await run(scenario, options)
      const plain = { last: first, isNew: preventsCampaignPass(first), isExcused: false }
      return this.known?.continueStored(first, line, scenario, mayBeForeign) ?? plain
    }
    const { last, isNew, isExcused } = await (this.job.source?.outer?.withOriginalState(work) ?? work())
    const failed = isNew ? { ...(await this.confirm(last)), ...pickStrategies(line.failure) } : undefined
    return { last, failed, isExcused }
  }
}
