import { resolve } from 'node:path'
import { InputError } from '../../engine/input/index.js'
import type { MessageFormat } from '../../engine/trace/message-format.js'
import { definitionOf } from '../../hosting/server/define-server.js'
import { run, type RunResult } from '../../runs/run/index.js'
import { configure, type Parameters, type Scenario } from '../../runs/scenario/index.js'
import type { Services } from '../../runs/scenario/services.js'
import { failureOf } from '../../runs/search/index.js'
import type { PrivateValue } from '../../runs/secrets/private-text.js'
import {
  type Inspect,
  REFERENCE,
  type Session,
  type Source,
  isFlow,
  substituteFor,
  withValues,
} from '../requests/index.js'
import { type Attempt, type Candidate, candidatesOf, type SingleFinding } from './candidates.js'
import { requestsOfClients } from './client-requests.js'
import type { SetUpInput } from './confirm.js'
import { longerIdsOf } from './distinct-ids.js'
import { causeOf, findingOf } from './findings.js'
import { sourcesWith } from './flow/source.js'
import type { RacesOptions } from './options.js'
import { CHECK, type Link, linkedRacesOf } from './scenario.js'
import { Search, type Watch } from './search.js'
import { type Survey, surveyOf } from './survey.js'
import { mapTexts, withReferences } from './trials/private-data.js'
import { Sender } from './trials/sender.js'
import { isEdit } from './trials/edits.js'
import { DRIVER, type Service } from './trials/service.js'
import { Walk } from './walk.js'
import { formatsOf } from '../../hosting/runs/formats.js'

/** The result of a batch, as plain data. */
export interface Searched extends Pick<
  Search,
  'batch' | 'isDone' | 'counts' | 'raced' | 'skipped' | 'noise' | 'taken'
> {
  readonly survey: Survey
  readonly candidates: readonly Candidate[]
  readonly notes: readonly string[]
  /** The values that must be removed from the other fields before they are shown. */
  readonly privateValues: readonly PrivateValue[]
}

export interface Confirmed {
  readonly finding: SingleFinding
  readonly cause: string
  /** The ids that it has with the recorded values. They accept it, and are never shown. */
  readonly ids: readonly string[]
}

/** The largest number of runs that try a finding with substitutes. */
const MAX_SUBSTITUTIONS = 5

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
    /** Present if the requests will be saved. */
    private readonly saving?: { readonly file: string | undefined },
  ) {
    this.races = linkedRacesOf(scenario, this.link)
    this.parameters = configure(scenario, options.parameters ?? {})
    this.formats = formatsOf(this.races.options(this.parameters).servers)
  }

  /** The file of the flow, which may not exist. */
  get flow(): string {
    const name = `${this.scenario.name.replace(/[^\w-]+/g, '-')}.flow.http`
    return this.saving?.file ?? this.flowOfClients ?? resolve(this.options.folder ?? '', name)
  }

  get flowOfClients(): string | undefined {
    return (this.scenario.options(this.parameters).clients?.process as { flow?: string } | undefined)?.flow
  }

  async search(batch: number, watch: Watch): Promise<Searched> {
    const sources = (this.sources ??= await this.readSources())
    const { sender } = this.link
    sender.begin()
    const recordings = sources.filter(({ isRecording }) => isRecording).map(({ name }) => name)
    sender.secrets.use(sender.secrets.privateIn(recordings))
    const search = new Search(sources, this.options, batch, watch)
    const software: Record<string, string> = {}
    while (!search.isDone) {
      const result = await this.run([null], (service) => search.continue(service))
      Object.assign(software, result.plan.software)
      if (result.verdict === 'pass' || search.survive(reasonOf(result))) continue
      if (search.visits.length === 0)
        throw new InputError('', `the service does not run: ${sender.secrets.hidden(reasonOf(result))}`)
      search.notes.add(reasonOf(result))
      break
    }
    const { isDone, counts, raced, skipped, noise, notes, taken } = search
    const results = { batch, isDone, counts, raced, skipped, noise, notes: [...notes] }
    const survey = surveyOf(sources, search, this.servers(software), {
      formats: this.formats,
      folder: this.options.folder ?? '.',
      hasFlow: this.saving !== undefined || isFlow(sources[0]?.name ?? ''),
    })
    const { all = false } = this.options
    const candidates = candidatesOf(search, { ...survey, all, formats: this.formats, recordings })
    const searched = sender.secrets.withPlaceholders({ ...results, survey, candidates })
    return { ...searched, taken, privateValues: sender.secrets.all }
  }

  async confirm(attempts: readonly Attempt[]): Promise<Confirmed | string> {
    let result: Confirmed | string = ''
    for (const given of attempts) {
      const values = this.link.sender.secrets.privateIn(given.recordings)
      const attempt = withReferences(given, values)
      result = await this.tried(attempt)
      if (typeof result !== 'string')
        return { ...result, finding: await this.withSubstitutes(attempt, result, values) }
    }
    return result
  }

  /** Replaces the private values without which the same race occurs: all at once, or else by halves. If none is left, the finding needs no recording. */
  private async withSubstitutes(
    given: Attempt,
    confirmed: Confirmed,
    values: readonly PrivateValue[],
  ): Promise<SingleFinding> {
    let attempt = given
    let { finding } = confirmed
    const names = referencesIn(attempt)
    const groups = names.size === 0 ? [] : [values.filter(({ name }) => names.has(name))]
    for (let n = 0; n < Math.min(groups.length, MAX_SUBSTITUTIONS); n++) {
      const group = groups[n]
      const substitutes = new Map(group.map(({ name, value }) => [name, substituteFor(value, name)]))
      const next = mapTexts(attempt, (text) => withValues(text, (name) => substitutes.get(name)))
      // A hook may throw for a value that it does not know.
      const result = await this.tried(next).catch((error: unknown) => {
        if (error instanceof InputError) return error.message
        throw error
      })
      if (typeof result !== 'string' && courseOf(result) === courseOf(confirmed))
        [attempt, finding] = [next, result.finding]
      else if (group.length > 1)
        groups.push(group.slice(0, group.length >> 1), group.slice(group.length >> 1))
    }
    return finding
  }

  private async tried({ script, test, recordings }: Attempt): Promise<Confirmed | string> {
    const { sender } = this.link
    const { secrets } = sender
    sender.begin()
    const setUp = test.work ? [] : script.setUp.map((send, n): SetUpInput => ({ n, send }))
    const result = await this.run(
      [...setUp, test].map((input) => (referencesIn(input).size > 0 ? { ...input, recordings } : input)),
    )
    const { judged } = this.link
    if (judged?.difference === undefined || result.violations[0]?.check !== CHECK)
      return result.verdict === 'pass' ? REFUTED : secrets.hidden(reasonOf(result))
    const edits = script.setUp.filter(isEdit).map(({ route }) => route)
    const finding = {
      ...(edits.length > 0 && { edits }),
      ...findingOf(judged.difference, judged, test.how, this.formats),
      script: { ...script, ...(sender.isHooked && { needsHook: true }) },
      failure: failureOf(result, `races:${this.scenario.name}`),
    }
    return {
      finding: secrets.hidden(finding),
      cause: secrets.withPlaceholders(causeOf(judged.difference, test.how)),
      ids: longerIdsOf(secrets.withPlaceholders(finding)),
    }
  }

  private async readSources(): Promise<Source[]> {
    const { options } = this
    const { requests, folder = process.cwd() } = options
    const inputs =
      requests === undefined && !this.flowOfClients
        ? await requestsOfClients(this.scenario, this.parameters)
        : []
    return sourcesWith(this.flow, options, {
      folder,
      inputs,
      ...(this.saving && { flow: 'saving' }),
      visit: (act) => this.visit(act),
    })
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
      async (service) => void (found = { value: await act(new Walk(service), service.inspect) }),
    )
    if (found === undefined) throw new InputError('', `the service does not run: ${reasonOf(result)}`)
    return found.value
  }
}

const referencesIn = (data: object): Set<string> =>
  new Set(Array.from(JSON.stringify(data).matchAll(REFERENCE), ([, name]) => name))

/** Returns a text that is equal for runs in which the same lines cause the same finding. */
const courseOf = ({ ids: [id], finding: { steps, outcome } }: Confirmed): string =>
  JSON.stringify([id, steps.map(({ place }) => place), outcome.answers.map((answer) => answer?.status)])

const reasonOf = ({ violations, undecided }: RunResult): string => violations[0]?.message ?? undecided[0]
