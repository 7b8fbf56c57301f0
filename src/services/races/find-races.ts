import { keyOfBranch } from '../../hosting/node/code-observer.js'
import type { Scenario } from '../../runs/scenario/index.js'
import { parseShard, type Shard } from '../../runs/search/index.js'
import { byCause, type Candidate, type SingleFinding, TRIED } from './candidates.js'
import { longerIdsOf, withDistinctIds } from './distinct-ids.js'
import { checkOptions, type RacesOptions } from './options.js'
import { type RaceFinding, type RacesProgress, type RacesResult, rankOf } from './result.js'
import { idsOfUnraced, routesOf, shareOf } from './routes.js'
import { type Confirmed, RaceRunner, REFUTED, type Runners, type Searched } from './runner.js'
import type { Watch } from './search.js'
import { Part } from './shard.js'
import type { Survey } from './survey.js'
import { withoutPrivate } from './trials/private-data.js'
import { doubtsOf, verdictOf } from './verdict.js'
import { keepPrivate } from '../../runs/secrets/conceal.js'

/**
 * Finds races in the programs of a scenario, without a check: concurrent requests must end like some serial order of the same requests. The clients, faults and
 * checks of the scenario are not used.
 *
 * @throws InputError when an option or a document is invalid, there are no requests, or the programs do not start
 * @public
 */
export async function findRaces(scenario: Scenario, options: RacesOptions = {}): Promise<RacesResult> {
  checkOptions(options)
  return findRacesWith(scenario.name, options, { runners: new RaceRunner(scenario, options) })
}

/** The number of tasks from which threads save more time than their start takes. */
const WORTH_THREADS = 200

interface Crew {
  readonly runners: Runners
  /** Returns the runners that take over if the first walk shows enough work for several threads. */
  readonly grow?: (batches: number) => Runners
}

/** Does the same with any runners. The result does not depend on them. @internal */
export function findRacesWith(
  scenario: string,
  options: RacesOptions,
  { runners, grow }: Crew,
): Promise<RacesResult> {
  return new Finder(runners, options).find(scenario, grow)
}

/** The findings of the batches that have run. */
interface Judged {
  readonly findings: readonly RaceFinding[]
  /** The routes with a serious difference that a new run could neither confirm nor refute, with the reason. */
  readonly unjudged: ReadonlyMap<string, string>
  readonly notes: readonly string[]
}

class Finder {
  private readonly shard: Shard
  private readonly part: Part
  /** The batches that have run, in their order. */
  private readonly searched: Searched[] = []
  private readonly progress = new Map<number, RacesProgress>()
  private readonly confirmed = new Map<Candidate, Confirmed | string>()

  constructor(
    private runners: Runners,
    private readonly options: RacesOptions,
  ) {
    this.shard = parseShard(options.shard ?? '1/1')
    this.part = new Part(this.shard, options.accepted ?? [])
  }

  async find(scenario: string, grow: Crew['grow']): Promise<RacesResult> {
    this.options.onProgress?.({ phase: 'starting', done: 0, total: 0, subject: '', suspects: 0 })
    await (grow === undefined ? this.searchOwn() : this.searchOrGrow(grow))
    // One batch at a time, because its results may make the others unnecessary.
    for (let next: number[]; (next = this.missing(this.part.related(this.searched))).length > 0;)
      await this.search(next[0])
    const judged = await this.judge()
    const others = this.missing([...this.survey.batches.keys()])
    if (others.length === 0 || !this.part.mayBeTooFew(this.survey, this.tested(judged).share))
      return this.resultOf(scenario, judged)
    await this.inParallel(others, (batch) => this.search(batch))
    return this.resultOf(scenario, await this.judge())
  }

  private get survey(): Survey {
    return this.searched[0].survey
  }

  private get isAborted(): boolean {
    return this.options.signal?.aborted === true
  }

  private get candidates(): Candidate[] {
    return this.searched.flatMap(({ candidates }) => candidates)
  }

  private hasRun(batch: number): boolean {
    return this.searched.some((one) => one.batch === batch)
  }

  private missing(batches: readonly number[]): number[] {
    return this.isAborted ? [] : batches.filter((batch) => !this.hasRun(batch))
  }

  /** Keeps all runners busy with the items. */
  private async inParallel<T>(items: Iterable<T>, work: (item: T) => Promise<void>): Promise<void> {
    const queue = items[Symbol.iterator]()
    const lane = async (): Promise<void> => {
      for (let next = queue.next(); next.done !== true; next = queue.next()) await work(next.value)
    }
    await Promise.all(Array.from({ length: this.runners.size }, lane))
  }

  private async searchOrGrow(grow: Crew['grow'] & {}): Promise<void> {
    let size = 0
    await this.search(this.part.batchAt(0), (batches) => {
      const own = batches.filter((_, batch) => this.part.owns(batch))
      const tasks = own.reduce((all, batch) => all + batch.tasks, 0)
      size = tasks < WORTH_THREADS || this.isAborted ? 0 : own.length
      return size > 1
    })
    if (size > 1) {
      this.searched.length = 0
      this.runners = grow(size)
    }
    await this.searchOwn()
  }

  private async searchOwn(): Promise<void> {
    await this.inParallel(this.ownBatches(), (batch) => this.search(batch))
    // Runners begin before the number of batches is known. The first result stays, because it has the survey.
    const count = Math.max(this.survey.batches.length, this.part.batchAt(0) + 1)
    this.searched.length = this.searched.filter(({ batch }) => batch < count).length
  }

  private *ownBatches(): Generator<number, void, void> {
    const isNeeded = (batch: number): boolean =>
      !this.isAborted && (this.searched.length === 0 || batch < this.survey.batches.length)
    for (let n = 0; n === 0 || isNeeded(this.part.batchAt(n)); n++)
      if (!this.hasRun(this.part.batchAt(n))) yield this.part.batchAt(n)
  }

  private async search(batch: number, handsOver?: Watch['handsOver']): Promise<void> {
    const onProgress = (state: RacesProgress): void => this.report(batch, state)
    const searched = await this.runners.search(batch, {
      onProgress,
      isAborted: () => this.isAborted,
      handsOver,
    })
    keepPrivate(searched.privateValues)
    this.searched.push(searched)
    this.searched.sort((a, b) => a.batch - b.batch)
    const last = this.progress.get(batch)
    if (last !== undefined) this.progress.set(batch, { ...last, done: last.total })
  }

  /** Reports the tasks of all batches that have begun. */
  private report(batch: number, state: RacesProgress): void {
    if (state.phase !== 'requests') this.progress.set(batch, state)
    const sum = (field: 'done' | 'total' | 'suspects'): number =>
      [...this.progress.values()].reduce((all, one) => all + one[field], 0)
    const tasks = state.phase !== 'requests' && { done: sum('done'), total: sum('total') }
    this.options.onProgress?.({ ...state, ...tasks, suspects: sum('suspects') })
  }

  /** Confirms one candidate of each cause. Findings whose decisive statements come from the same line are merged. */
  private async judge(): Promise<Judged> {
    const causes = byCause(this.candidates.filter(({ isShown }) => isShown))
    const results: (Confirmed | string)[] = []
    const total = causes.length
    await this.inParallel(causes.entries(), async ([done, same]) => {
      this.options.onProgress?.({
        phase: 'confirming',
        done,
        total,
        subject: same[0].subject,
        suspects: total,
      })
      results[done] = await this.confirm(same)
    })
    const found = new Map<string, Confirmed & { readonly same: Candidate[] }>()
    const unjudged = new Map<string, string>()
    const notes = [] as string[]
    for (const [i, same] of causes.entries()) {
      const result = results[i]
      const { subject, raced, batch } = same[0]
      if (typeof result === 'string') {
        if (this.part.owns(batch)) notes.push(`a difference for ${subject} was not confirmed: ${result}`)
        if (result !== REFUTED && raced !== undefined)
          unjudged.set(raced, 'its race could not be judged; see the note')
      } else if (found.has(result.cause)) found.get(result.cause)!.same.push(...same)
      else found.set(result.cause, { ...result, same: [...same] })
    }
    const all = [...found.values()]
    const findings = withDistinctIds(
      all.map(({ finding, same, ids }) => this.completed(finding, same, ids)),
      this.options.accepted ?? [],
    ).filter((_, i) => this.part.owns(all[i].same[0].batch))
    return { findings: findings.sort((a, b) => rankOf(a) - rankOf(b)), unjudged, notes }
  }

  private async confirm(same: readonly Candidate[]): Promise<Confirmed | string> {
    let result: Confirmed | string = ''
    for (const candidate of same.slice(0, TRIED)) {
      if (typeof result !== 'string') break
      result = this.confirmed.get(candidate) ?? (await this.runners.confirm(candidate.attempts!))
      this.confirmed.set(candidate, result)
    }
    return result
  }

  private completed(
    finding: SingleFinding,
    same: readonly Candidate[],
    own: readonly string[] = [],
  ): RaceFinding {
    const ids = [finding.id, ...own, ...same.flatMap((candidate) => candidate.ids)]
    const subjects = new Set(same.map(({ subject }) => subject))
    return {
      ...finding,
      isAccepted: this.options.accepted?.some((id) => ids.includes(id)) === true,
      also: [...subjects].filter((subject) => !finding.id.endsWith(`: ${subject}`)),
    }
  }

  /** Returns the routes and the share of the whole search, if the other shards race all their routes. */
  private tested({ unjudged }: Judged): Pick<RacesResult, 'routes' | 'share'> {
    const { part, searched } = this
    const assumed = part.writersIn(this.survey, (batch) => !part.owns(batch) && !this.hasRun(batch))
    const routes = routesOf(searched, unjudged, assumed)
    return { routes, share: shareOf(routes, searched, this.options) }
  }

  /** Leaves out the routes that other shards race. */
  private ownPartOf(whole: Pick<RacesResult, 'routes' | 'share'>): typeof whole {
    if (this.options.shard === undefined) return whole
    const foreign = this.part.writersIn(this.survey, (batch) => !this.part.owns(batch))
    const routes = whole.routes.filter(({ route, state }) => state !== 'raced' || !foreign.has(route))
    const asUnraced = whole.routes.map((one) =>
      routes.includes(one) ? one : { ...one, state: 'skipped' as const },
    )
    const { raced } = shareOf(asUnraced, this.searched, this.options)
    return {
      routes,
      share: { ...whole.share, raced, shard: { ...this.shard, leftToOthers: whole.share.raced - raced } },
    }
  }

  private resultOf(scenario: string, judged: Judged): RacesResult {
    const { survey, part, candidates } = this
    const { findings } = judged
    const own = this.searched.filter(({ batch }) => part.owns(batch))
    const isComplete = this.searched.every(({ isDone }) => isDone) && !this.isAborted
    const whole = this.tested(judged)
    const undecided = doubtsOf({ ...whole, isComplete, survey })
    const { routes, share } = this.ownPartOf(whole)
    const confirmed = [...this.confirmed.values()].filter((one) => typeof one !== 'string')
    const ids = new Set([
      ...candidates.flatMap((candidate) => candidate.ids),
      ...confirmed.flatMap((one) => [...one.ids, ...longerIdsOf(one.finding)]),
      ...findings.map(({ id }) => id),
      ...share.notRaced.flatMap(({ route }) => idsOfUnraced(route, survey.formerNames)),
    ])
    const isUnused = (id: string): boolean => isComplete && this.options.only === undefined && !ids.has(id)
    const hidden = <T>(data: T): T => withoutPrivate(data, this.searched[0].privateValues)
    return {
      scenario,
      verdict: verdictOf(findings, undecided),
      undecided,
      share,
      servers: survey.servers,
      findings,
      minor: byCause(candidates.filter(({ isShown }) => !isShown))
        .filter(([{ batch }]) => part.owns(batch))
        .map((same) => hidden(this.completed(same[0].unconfirmed!, same))),
      unusedAccepted: part.acceptedIn(survey).filter(isUnused),
      sources: survey.sources.map(({ name }) => name),
      routes: hidden(routes),
      branchesNotRun: hidden(
        survey.branches.filter((one) => !own.some(({ taken }) => taken.has(keyOfBranch(one)))),
      ),
      counts: countsOf(own),
      notes: hidden([...this.notesOf(own), ...judged.notes]),
    }
  }

  private notesOf(own: readonly Searched[]): string[] {
    const { sources, tables, batches } = this.survey
    const unsteady = new Set(own.flatMap(({ noise }) => [...noise]).filter((name) => tables.includes(name)))
    const isIdle = batches.length > 0 && this.shard.index > batches.length
    return [
      ...sources.flatMap(({ notes }) => notes),
      ...new Set(own.flatMap(({ notes }) => notes)),
      unsteady.size > 0 && `not compared, because they change in the background: ${[...unsteady].join(', ')}`,
      isIdle &&
        `this shard has raced nothing, because the search has work for only ${batches.length} of ${this.shard.count} shards`,
    ].filter((note) => note !== false)
  }
}

function countsOf(searched: readonly Searched[]): RacesResult['counts'] {
  const sum = (field: keyof RacesResult['counts']): number =>
    searched.reduce((all, { counts }) => all + counts[field], 0)
  return {
    ...searched[0].counts,
    pairs: sum('pairs'),
    concurrent: sum('concurrent'),
    interrupted: sum('interrupted'),
  }
}
