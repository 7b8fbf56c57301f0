import { type Group, twice, writersIn } from '../choose/groups.js'
import type { Disturbance } from '../experiment.js'
import type { Difference } from '../judge/judge.js'
import type { Log } from '../judge/logs.js'
import { meet, schedulesOf } from '../judge/schedules.js'
import { identifiersIn } from '../judge/normalise.js'
import type { HttpRequest } from '../../requests/index.js'
import { KINDS } from '../result.js'
import { leadTo, type SetUp, tablesOf } from '../set-up.js'
import { isFetching, isSuccess, WORK } from '../trials/http.js'
import type { Service } from '../trials/service.js'
import type { Outcome, Turn } from '../trials/trial.js'
import { isWriter, SHORT, UNAUTHORIZED, type Visit, type Walk, writesOf } from '../walk.js'
import { finishDueWork, MINUTE, skipTo } from './stage.js'
import { whole, WorkExperiment } from './work-experiment.js'
import { observe, usedTables, type Work } from './works.js'

/** The times after which work is looked for, ms. Each is a little longer than usual deadlines: a minute, a quarter of an hour, an hour, a day. */
const WAITS = [0, 2, 20, 120, 2 * 24 * 60].map((minutes) => minutes * MINUTE)
/** The largest numbers of requests whose work is observed, of partners of one work, of schedules of a race, and of all races. */
const MOST = { starters: 16, partners: 6, schedules: 4, races: 80 }

/** Work, with the request after which it was seen and the time until then. Seed data needs no request. */
interface Sighting {
  readonly work: Work
  readonly starter: Visit | undefined
  readonly wait: number
}

interface Found {
  readonly how: Disturbance
  readonly difference: Difference
  readonly experiment: WorkExperiment
}

/** The results of a search, to which this one adds. */
interface Results {
  add(suspect: Found & { readonly group: Group }): void
  isAborted(): boolean
  readonly counts: { concurrent: number }
  readonly notes: Set<string>
  readonly logs: readonly Log[]
}

/** Races the work that programs do in the background: with requests, with the request that starts it, and with its replica. */
export class WorkSearch {
  /** The races that were tried, and those that were judged. */
  private readonly tried = new Set<string>()
  private readonly judged = new Set<string>()
  private readonly used: readonly string[]
  private races = 0
  /** The shortest wait after which credentials have expired, ms. */
  private expiry = Infinity

  /** @param visits - the selected visits of the walk */
  constructor(
    private readonly service: Service,
    private readonly walk: Walk,
    private readonly visits: readonly Visit[],
    private readonly results: Results,
  ) {
    this.used = usedTables(walk.visits)
  }

  async run(): Promise<void> {
    const { service, walk, used } = this
    const { inBackground } = service.board
    const writers = writersIn(walk.visits.filter(({ isUndone }) => isUndone !== true)).first
    for (const wait of WAITS) {
      // The timers of all requests so far show whether there is any work.
      if (wait > 0) await skipTo(service, wait, wait / 2)
      await finishDueWork(service)
      if (inBackground.size === 0) continue
      const starters = writers.filter((visit) => meet(writesOf(visit), [...inBackground]))
      if (starters.length > MOST.starters)
        this.results.notes.add(`work in the background was looked for after ${MOST.starters} requests only`)
      for (const starter of [undefined, ...starters.slice(0, MOST.starters)]) {
        if (this.results.isAborted()) return
        const { setUp } = this.setUpOf(starter, undefined, false)
        const plan = { setUp, starter: Math.max(0, setUp.length - 1), wait }
        for (const work of await observe(service, walk.visits[0].base, plan, used))
          await this.raceAll({ work, starter, wait })
      }
    }
  }

  private async raceAll(sighting: Sighting): Promise<void> {
    const { work, starter, wait } = sighting
    const once = async (name: string, race: () => Promise<boolean>): Promise<void> => {
      const key = `${work.key}\n${name}`
      const attempt = `${key} ${wait > 0} ${work.size} ${starter === undefined}`
      if (this.judged.has(key) || this.tried.has(attempt) || this.results.isAborted()) return
      this.tried.add(attempt)
      if (await race()) this.judged.add(key)
    }
    if (work.hasReplica) await once('twice', () => this.race(sighting, undefined, false))
    if (wait === 0 && starter !== undefined && this.visits.some(({ n }) => n === starter.n))
      await once(`its start by ${starter.request.route}`, () => this.race(sighting, starter, false))
    if (work.entry === undefined) return
    for (const partner of this.partnersOf(sighting)) {
      const own = { ...sighting, starter: this.starterFor(partner, starter) }
      await once(
        `${partner.request.route} ${writesOf(partner).join()}`,
        async () => (await this.race(own, partner, false)) || this.race(own, partner, true),
      )
    }
  }

  /** Returns the requests that may change what the work reads, or act on what it writes. The work may be why one was refused. */
  private partnersOf({ work, starter }: Sighting): Visit[] {
    const { first, later } = writersIn(this.visits)
    const refused = this.visits.filter(
      ({ request, answer }) => !isFetching(request) && answer.status >= 400 && answer.status !== UNAUTHORIZED,
    )
    const rankOf = ({ outcome }: Visit): number =>
      Number(outcome.changes.some(({ table, change }) => change !== 'added' && meet([table], work.tables)))
    const candidates = [...first, ...later, ...refused].filter(
      (visit) =>
        visit.n !== starter?.n &&
        (meet(writesOf(visit), work.tables) ||
          meet(tablesOf(visit.outcome.steps), work.writes) ||
          (!isWriter(visit) && meet(tablesOf(visit.outcome.steps), work.tables))),
    )
    const sorted = candidates.sort((a, b) => rankOf(b) - rankOf(a))
    const routes = [...new Set(sorted.map(({ request }) => request.route))]
    if (routes.length > MOST.partners)
      this.results.notes.add(`${nameOf(work)} was raced with ${MOST.partners} of ${routes.length} routes`)
    return routes
      .slice(0, MOST.partners)
      .flatMap((route) => sorted.filter(({ request }) => request.route === route).slice(0, 2))
  }

  /** Returns the visit of the starter's route that has created a row which a partner names, or else the starter. */
  private starterFor(partner: Visit, starter: Visit | undefined): Visit | undefined {
    const named = identifiersIn([partner.request.url, partner.request.body])
    const creates = ({ n, request, isUndone }: Visit): boolean =>
      isUndone !== true &&
      request.route === starter?.request.route &&
      named.some((id) => !this.walk.knownBefore(n, [])(id) && this.walk.knownBefore(n + 1, [])(id))
    return this.walk.visits.slice(0, partner.n).findLast(creates) ?? starter
  }

  /**
   * Races work with a request, or else with its replica. Returns whether they have met.
   *
   * @param isWhole - whether the set-up also has the earlier requests that write the tables of the partner
   */
  private async race(sighting: Sighting, partner: Visit | undefined, isWhole: boolean): Promise<boolean> {
    const { walk, results } = this
    const own = this.experimentOf(sighting, partner, isWhole)
    if (isWhole && own.plan.setUp.length === this.experimentOf(sighting, partner, false).plan.setUp.length)
      return false
    if (++this.races > MOST.races) {
      results.notes.add(`work in the background was raced ${MOST.races} times only`)
      return false
    }
    const experiment = await this.withCredentials(own)
    if (!(await runsSerially(experiment))) return false
    const found = await this.disturb(experiment)
    if (found === undefined) return experiment.meets
    results.add({ ...found, group: twice(walk, partner ?? walk.visits[0]) })
    return true
  }

  private experimentOf(sighting: Sighting, partner: Visit | undefined, isWhole: boolean): WorkExperiment {
    const { work, starter, wait } = sighting
    const isStartedByRequest = partner !== undefined && partner.n === starter?.n
    const { setUp, requests, positions } = isStartedByRequest
      ? this.setUpOf(undefined, partner, true)
      : this.setUpOf(starter, partner, isWhole)
    const party = partyOf(sighting, isStartedByRequest)
    const setting = {
      base: this.walk.visits[0].base,
      requests: [...requests, party, party].slice(0, 2),
      pace: { patience: Math.max(work.patience, partner?.pace.patience ?? 0), linger: SHORT },
      isKnown: this.walk.knownBefore(0, []),
      noise: new Set<string>(),
      logs: this.results.logs,
      restarts: false,
    }
    return new WorkExperiment(this.service, setting, {
      setUp,
      starter: isStartedByRequest ? setUp.length : starter ? positions.indexOf(starter.n) : 0,
      wait,
      entry: (partner && work.entry) ?? work.first,
      queue: [...work.queue],
      isStartedByRequest,
      logsInAgain: partner !== undefined && wait >= this.expiry,
    })
  }

  /** Runs the first serial order. Returns an experiment that logs in again if the wait outlasts the credentials. */
  private async withCredentials(experiment: WorkExperiment): Promise<WorkExperiment> {
    const { plan, setting } = experiment
    const { last } = await experiment.inOrder(0)
    if (last.answers[0]?.status !== UNAUTHORIZED || plan.wait === 0) return experiment
    if (plan.logsInAgain) {
      const [{ route }, work] = setting.requests
      this.results.notes.add(`${route} was not raced with ${work.route}: it gets status 401 when that is due`)
      return experiment
    }
    this.expiry = plan.wait
    return this.withCredentials(new WorkExperiment(this.service, setting, { ...plan, logsInAgain: true }))
  }

  private setUpOf(starter: Visit | undefined, partner: Visit | undefined, isWhole: boolean): SetUp {
    const visits = this.walk.visits.slice(0, Math.max((starter?.n ?? -1) + 1, partner?.n ?? 0))
    const tables = isWhole ? tablesOf(partner?.statements ?? []) : []
    return leadTo(visits, partner ? [partner.request] : [], tables, false, starter && [starter.n])
  }

  /** Returns the worst difference of a race. */
  private async disturb(experiment: WorkExperiment): Promise<Found | undefined> {
    let worst: Found | undefined
    let isRepeated = false
    for (const schedule of schedulesFor(experiment).slice(0, MOST.schedules)) {
      const how = { schedule }
      const course = (await experiment.disturb(how))!
      this.results.counts.concurrent++
      if (!isRepeated && experiment.judge(how, course) !== undefined) {
        isRepeated = true
        if (!(await experiment.repeat())) {
          this.results.notes.add(
            `${experiment.setting.requests[1].route} was not raced: it ends differently each time`,
          )
          return undefined
        }
      }
      const difference = experiment.judge(how, course)
      if (difference === undefined) continue
      if (worst === undefined || KINDS.indexOf(difference.kind) < KINDS.indexOf(worst.difference.kind))
        worst = { how, difference, experiment }
      if (difference.kind === 'data') break
    }
    return worst
  }
}

/** Runs the second serial order. Returns whether both parties do their work without a race. */
async function runsSerially(experiment: WorkExperiment): Promise<boolean> {
  const [{ last }] = experiment.serial
  if (!experiment.isReached || !isSuccess(last.answers[0])) return false
  if (!stepsOf(last, 0).some(({ writes }) => writes.length > 0)) return false
  if (!experiment.isSame) await experiment.inOrder(1)
  return experiment.isReached && !experiment.diesSerially
}

const stepsOf = ({ steps }: Outcome, by: number): Outcome['steps'] =>
  steps.filter(({ cause }) => cause.owner.by === by)

/** Returns schedules in which one party pauses while the other runs. */
function schedulesFor({ plan, isSame, serial }: WorkExperiment): Turn[][] {
  const [own, work = own] = serial.map(({ last }, by) => stepsOf(last, by))
  const traces = [own, work]
  if (plan.isStartedByRequest)
    // The job exists after a write. The request pauses before each later statement on which the job may depend, the last first.
    return [...own.keys()]
      .filter((k) => own.slice(0, k).some(({ writes }) => writes.length > 0))
      .filter((k) => own[k].commits === true || meet(own[k].writes, tablesOf(work)))
      .reverse()
      .map((statements) => [{ by: 0, statements }, whole(1)])
  const firsts = schedulesOf(traces, isSame, false).map(([first]) => first)
  // A job that only reads and then sends a mail has no conflicting write.
  const all = [...firsts, { by: isSame ? 0 : 1, statements: 1 }]
  return [...new Map(all.map((first) => [`${first.by} ${first.statements}`, first])).values()]
    .filter(({ by, statements }) => statements < traces[by].length)
    .map((first) => [first, whole(1 - first.by)])
}

const nameOf = ({ subject }: Work): string => `${WORK} on ${subject.join(', ')}`

/** Returns work as the party of a race. Its `url` says where and when it runs. */
function partyOf({ work, starter, wait }: Sighting, isStartedByRequest: boolean): HttpRequest {
  const minutes = wait / MINUTE
  const time = minutes < 120 ? `${minutes} minutes` : `${minutes / 60} hours`
  const cause = isStartedByRequest ? 'A' : (starter?.request.route ?? 'the start')
  const url = `${nameOf(work)} in ${work.node}, ${wait === 0 ? 'right' : `within ${time}`} after ${cause}`
  return { route: nameOf(work), method: '', url, headers: {} }
}
