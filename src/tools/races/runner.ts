import { InputError } from '../../engine/input/index.js'
import type { MessageFormat } from '../../engine/trace/message-format.js'
import { definitionOf } from '../../hosting/server/define-server.js'
import { run, type RunResult } from '../../runs/run/index.js'
import { formatsOf } from '../../runs/run/programs.js'
import { configure, type Parameters, type Scenario } from '../../runs/scenario/index.js'
import type { Services } from '../../runs/scenario/services.js'
import { failureOf } from '../../runs/search/index.js'
import { type Inspect, type Session, type Source, sourcesOf } from '../requests/index.js'
import { type Attempt, type Candidate, candidatesOf, type SingleFinding } from './candidates.js'
import { requestsOfClients } from './client-requests.js'
import type { SetUpInput } from './confirm.js'
import { causeOf, findingOf } from './findings.js'
import type { RacesOptions } from './options.js'
import { CHECK, type Link, linkedRacesOf } from './scenario.js'
import { Search, type Watch } from './search.js'
import { type Survey, surveyOf } from './survey.js'
import { inspectorOf } from './trials/inspect.js'
import { Sender } from './trials/sender.js'
import { isEdit } from './trials/edits.js'
import { DRIVER, type Service } from './trials/service.js'
import { Walk } from './walk.js'

/** The result of a batch, as plain data. */
export interface Searched extends Pick<
  Search,
  'batch' | 'isDone' | 'counts' | 'raced' | 'skipped' | 'noise'
> {
  readonly survey: Survey
  readonly candidates: readonly Candidate[]
  readonly notes: readonly string[]
}

export interface Confirmed {
  readonly finding: SingleFinding
  readonly cause: string
}

export const REFUTED = 'a new run ends like a serial order'

/** Runs the simulations of a search, in this thread or in others. No result depends on earlier calls. */
export interface Runners {
  /** The number of calls that may be under way at once. */
  readonly size: number
  /** Runs a batch. If the search has no batch at this position, it only sends the requests. */
  search(batch: number, watch: Watch): Promise<Searched>
  /** Tries the attempts until one shows the difference. Returns the reason if none does. */
  confirm(attempts: readonly Attempt[]): Promise<Confirmed | string>
}

/** Runs the simulations of a search in this thread. @internal */
export class RaceRunner implements Runners {
  readonly size = 1
  private readonly link: Link = { sender: new Sender() }
  private readonly races: Scenario
  private readonly parameters: Parameters
  private readonly formats: ReadonlyMap<string, MessageFormat>
  private sources: readonly Source[] | undefined

  constructor(
    private readonly scenario: Scenario,
    private readonly options: RacesOptions,
  ) {
    this.races = linkedRacesOf(scenario, this.link)
    this.parameters = configure(scenario, options.parameters ?? {})
    this.formats = formatsOf(this.races.options(this.parameters).servers)
  }

  async search(batch: number, watch: Watch): Promise<Searched> {
    const sources = (this.sources ??= await this.readSources())
    const { sender } = this.link
    sender.begin()
    const search = new Search(sources, this.options, batch, watch)
    const software: Record<string, string> = {}
    while (!search.isDone) {
      const result = await this.run([null], (service) => search.continue(service))
      Object.assign(software, result.plan.software)
      if (result.verdict === 'pass' || search.survive(reasonOf(result))) continue
      if (search.visits.length === 0)
        throw new InputError('', `the service does not run: ${reasonOf(result)}`)
      search.notes.add(reasonOf(result))
      break
    }
    const { isDone, counts, raced, skipped, noise, notes } = search
    const survey = surveyOf(sources, search, this.servers(software))
    const { all = false } = this.options
    const candidates = candidatesOf(search, { all, formats: this.formats, formerNames: survey.formerNames })
    return sender.secrets.hidden({
      batch,
      isDone,
      counts,
      raced,
      skipped,
      noise,
      survey,
      candidates,
      notes: [...notes],
    })
  }

  async confirm(attempts: readonly Attempt[]): Promise<Confirmed | string> {
    const { sender } = this.link
    let reason = ''
    for (const { script, test } of attempts) {
      sender.begin()
      const setUp = test.work ? [] : script.setUp.map((send, n): SetUpInput => ({ n, send }))
      const result = await this.run([...setUp, test])
      const { judged } = this.link
      reason = result.verdict === 'pass' ? REFUTED : sender.secrets.hidden(reasonOf(result))
      if (judged?.difference === undefined || result.violations[0]?.check !== CHECK) continue
      const failure = failureOf(result, `races:${this.scenario.name}`)
      const edits = script.setUp.filter(isEdit).map(({ route }) => route)
      const finding = {
        ...(edits.length > 0 && { edits }),
        ...findingOf(judged.difference, judged, test.how, this.formats),
        script: { ...script, ...(sender.isHooked && { needsHook: true }) },
        failure,
      }
      return sender.secrets.hidden({ finding, cause: causeOf(judged.difference, test.how) })
    }
    return reason
  }

  private async readSources(): Promise<Source[]> {
    const { options } = this
    const { requests, folder = process.cwd() } = options
    const inputs = requests === undefined ? await requestsOfClients(this.scenario, this.parameters) : []
    return sourcesOf(options, { folder, inputs, visit: (act) => this.visit(act) })
  }

  /** @param software - the versions that nodes have chosen among the installed ones */
  private servers(software: Readonly<Record<string, string>>): Record<string, string> {
    const { process } = this.races.options(this.parameters).servers
    const { processes } = process as unknown as { readonly processes: Services }
    return Object.fromEntries(
      Object.entries(processes).flatMap(([node, factory]) => {
        const definition = definitionOf(factory)
        if (definition === undefined) return []
        const { [node]: chosen = '' } = software
        // A choice without a version is a built-in server.
        return [[node, /\d/.test(chosen) ? chosen : `${definition.product ?? definition.name} (simulated)`]]
      }),
    )
  }

  /** Runs the operations, or else the job. */
  private async run(
    inputs: readonly unknown[],
    job?: (service: Service) => Promise<void>,
  ): Promise<RunResult> {
    const { link, parameters } = this
    Object.assign(link, { job, judged: undefined, error: undefined })
    const operations = inputs.map((input, i) => ({ id: i + 1, client: DRIVER, at: 0, input }))
    const plan = { faults: [], operations }
    const seed = this.options.seed ?? 0
    const result = await run(this.races, { seed, parameters, plan, quiet: true, trace: job === undefined })
    if (link.error !== undefined) throw link.error as Error
    return result
  }

  private async visit<T>(act: (session: Session, inspect: Inspect) => Promise<T>): Promise<T> {
    let found: { readonly value: T } | undefined
    const result = await this.run(
      [null],
      async (service) => void (found = { value: await act(new Walk(service), inspectorOf(service)) }),
    )
    if (found === undefined) throw new InputError('', `the service does not run: ${reasonOf(result)}`)
    return found.value
  }
}

const reasonOf = ({ violations, undecided }: RunResult): string => violations[0]?.message ?? undecided[0]
