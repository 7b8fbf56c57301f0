/** The parts that the text and the page of a result have in common. */
import { isAbsolute, relative } from 'node:path'
import { formatCount } from '../../../tools/report/html/page.js'
import { abbreviate } from '../../../tools/report/values.js'
import type { HttpRequest } from '../../requests/index.js'
import { linesIn } from '../../../hosting/node/waits/source-maps.js'
import type { RaceFinding, RaceKind, RaceStep, RacesResult, Remedy, RouteResult } from '../result.js'
import { isRequest } from '../trials/http.js'
import { answerText, bodyText, nameOfRequest, withStatus } from './compared.js'

/** The commands that repeat a finding. */
export interface Commands {
  readonly replay?: string
  /** Runs its script against a real instance. */
  readonly script?: string
}

/** The commands of findings, by their ids. */
export type CommandsById = ReadonlyMap<string, Commands>

export const TITLES: Readonly<Record<RaceKind, string>> = {
  died: 'a process dies',
  data: 'wrong data',
  partial: 'partial write',
  pool: 'exhausted pool',
  leak: 'answer of another request',
  deadlock: 'deadlock',
  error: 'server error',
  leftover: 'rows left over',
  logged: 'other log',
  overwritten: 'other last write',
  accepted: 'other statuses',
  refused: 'needless refusal',
  answer: 'other answer',
  repaired: 'partial write that a retry repairs',
  repeated: 'retry that writes twice',
}

export const BLIND_SPOTS =
  'The search cannot see bugs that also occur when requests run one after the other, or bugs in routes that did not succeed.'

/** Returns the findings that make the search fail. */
export function newFindings({ findings }: RacesResult): RaceFinding[] {
  return findings.filter(({ isAccepted }) => !isAccepted)
}

/** Returns the parts of the verdict line after the verdict: the findings, the share of routes, and the servers. */
export function headline(result: RacesResult): string[] {
  const { length } = newFindings(result)
  const noun = length < result.findings.length ? 'new finding' : 'finding'
  const { raced, writing, notRaced, isSelection, shard } = result.share
  const accepted = notRaced.filter(({ isAccepted }) => isAccepted).length
  const routes = formatCount(writing, isSelection ? 'selected writing route' : 'writing route')
  return [
    length > 0 ? formatCount(length, noun) : `no ${noun}s`,
    `${raced} of ${routes} raced${accepted > 0 ? `, ${accepted} accepted as not raced` : ''}`,
    ...(shard ? [`shard ${shard.index}/${shard.count} leaves ${shard.leftToOthers} to the others`] : []),
    ...new Set(Object.values(result.servers)),
  ]
}

/** Returns the lines about the whole search, each with its heading. */
export function overview(result: RacesResult, mostBranches = Infinity): [heading: string, text: string][] {
  const { findings, minor, unusedAccepted, sources, routes, counts, undecided, share } = result
  const branches = result.verdict === 'pass' ? (result.branchesNotRun ?? []) : []
  const having = (wanted: RouteResult['state']): number =>
    routes.filter(({ state }) => state === wanted).length
  const kinds = [...new Set(minor.map(({ kind }) => kind))].map(
    (kind) => `${minor.filter((finding) => finding.kind === kind).length} × ${TITLES[kind]}`,
  )
  const accepted = findings.filter(({ isAccepted }) => isAccepted)
  const reached = `${routes.length - having('failed')} of ${routes.length} reached, ${having('raced')} raced`
  const leftOut =
    counts.skippedPairs > 0 ? `; --pairs allows ${formatCount(counts.skippedPairs, 'more pair')}` : ''
  const lines: [string, string | false][] = [
    ...undecided.map((reason): [string, string] => ['undecided', reason]),
    ['minor', minor.length > 0 && `${kinds.join(', ')}; --all confirms and shows them`],
    ['accepted', accepted.length > 0 && formatCount(accepted.length, 'finding')],
    ...unusedAccepted.map((id, i): [string, string] => [i === 0 ? 'not found' : '', `${id} (accepted)`]),
    ['routes', sources.length > 0 ? `${reached}; from ${sources.join(', ')}` : reached],
    [
      'logins',
      share.signUpAndLogin.length > 0 && `not counted as writing routes: ${share.signUpAndLogin.join(', ')}`,
    ],
    ['trials', `${counts.concurrent} concurrent, ${counts.interrupted} interrupted${leftOut}`],
    ...branches
      .slice(0, mostBranches)
      .map(({ place, code, holds }, i): [string, string] => [
        i === 0 ? 'never ran' : '',
        abbreviate(`${place}${holds ? '' : ' the else of'} ${code}`, 84),
      ]),
    [
      '',
      branches.length > mostBranches &&
        `and ${branches.length - mostBranches} more; --report and --json list all`,
    ],
  ]
  return lines.filter((line): line is [string, string] => line[1] !== false)
}

/** Returns the routes that were not tested, each with its last answer or another reason. */
export function untested({ routes }: Pick<RacesResult, 'routes'>): {
  readonly route: string
  readonly why: string
  readonly remedy: Remedy | undefined
}[] {
  return (['failed', 'skipped'] as const)
    .flatMap((wanted) => routes.filter(({ state }) => state === wanted))
    .map(({ route, answer, reason, remedy }) => {
      // The page of an error mostly repeats the observed cause.
      const length = reason && Number(answer?.status) >= 500 ? 100 : 600
      const last =
        answer &&
        (answer.status === 0 ? 'no answer' : withStatus(answer, abbreviate(answerText(answer), length)))
      return {
        route,
        why: [reason && abbreviate(reason, 600), last].filter(Boolean).join(': ') || 'never sent',
        remedy,
      }
    })
}

/** Returns the requests of a finding. The second one has no body if it equals the first. */
export function requestsOf({
  requests,
  isInterrupted,
}: RaceFinding): { name: string; line: string; body?: string }[] {
  const [first, second = first] = requests
  const names = Object.keys({ ...first.headers, ...second.headers }).filter(
    (name) => first.headers[name] !== second.headers[name],
  )
  // Headers are shown only if nothing else tells the requests apart. The end of a long value is enough for that, and is no usable credential.
  const isAlike = first.url === second.url && first.body === second.body && first.user === second.user
  const headersOf = ({ headers }: HttpRequest): string[] =>
    (isAlike ? names : []).flatMap((name) =>
      name in headers ? `${name}: ${headers[name].replace(/^.{13,}(.{4})$/, '…$1')}` : [],
    )
  const lineOf = (request: HttpRequest): string => {
    const { method, url, user } = request
    return [`${method} ${pathOf(url)}${user === undefined ? '' : ` as ${user}`}`, ...headersOf(request)].join(
      ' · ',
    )
  }
  return requests.map((request, by) => {
    const name = nameOfRequest(by, isInterrupted)
    const { body, isBinary, url } = request
    if (!isRequest(request))
      return { name, line: by > 0 && !isRequest(first) ? 'the same work in another program' : url }
    if (by > 0 && url === first.url && lineOf(request) === lineOf(first) && body === first.body)
      return { name, line: 'the same request' }
    return {
      name,
      line: lineOf(request),
      ...(body && { body: isBinary ? formatCount(body.length, 'byte') : abbreviated(body) }),
    }
  })
}

/** Matches the beginning of a URL, up to its path. */
export const ORIGIN = /^https?:\/\/[^/?#]*/

const pathOf = (url: string): string => url.replace(ORIGIN, '') || '/'

/**
 * Returns the steps that explain a finding: the decisive one, the earlier ones on its tables, and those near it. A number stands for so many steps that are left
 * out.
 */
export function shownSteps({ steps, outcome, serial }: RaceFinding, most: number): (RaceStep | number)[] {
  const found = steps.findIndex(({ isDecisive }) => isDecisive)
  const centre = found < 0 ? steps.length - 1 : found
  const wordsOf = (i: number): string[] => steps[i].text.slice(0, 2_000).split(/[^\w$]+/)
  const written = new Set(
    [outcome, ...serial].flatMap(({ rows }) => rows.map(({ table }) => table.split(/[/.]/).at(-1))),
  )
  const own = found < 0 ? [] : wordsOf(centre).filter((word) => written.has(word))
  const tables = own.length > 0 ? new Set(own) : written
  // Steps after the decisive one matter less.
  const distance = (i: number): number => (i < centre ? centre - i : 2 * (i - centre))
  const order = [...steps.keys()].sort((a, b) => distance(a) - distance(b))
  const earlier = [0, 1].flatMap((by) => {
    const all = order.filter((i) => i < centre && steps[i].by === by)
    const related = all.filter((i) => wordsOf(i).some((word) => tables.has(word)))
    return (related.length > 0 ? related : all).slice(0, Math.floor((most - 1) / 2))
  })
  const kept = new Set([...new Set([...earlier, ...order])].slice(0, most))
  const shown: (RaceStep | number)[] = []
  for (const [i, step] of steps.entries()) {
    if (kept.has(i)) shown.push(step)
    else shown.push(typeof shown.at(-1) === 'number' ? (shown.pop() as number) + 1 : 1)
  }
  return shown
}

/** Returns the text of a step. It names the server if the finding has several. */
export function statementOf({ server, text }: RaceStep, { steps }: RaceFinding): string {
  const line = abbreviated(text.slice(0, 20_000)).replace(/\s+/g, ' ').trim()
  const short = /^(SELECT|INSERT INTO|UPDATE|DELETE FROM) /i.test(line) ? shortSql(line) : line
  return steps.some((step) => step.server !== server) ? `${server}: ${short}` : short
}

/** Shortens JSON Web Tokens, hashes, ObjectIds and UUIDs. Their ends tell them apart. */
function abbreviated(text: string): string {
  const long = /\beyJ[\w.-]{30,}|\b[\da-f]{24,}\b|\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g
  return text.replace(long, (word) => `${word.slice(0, 3)}…${word.slice(-6)}`)
}

/** Removes what libraries add to SQL, so that tables, values and conditions fit: quotes and prefixes of names, and long lists of result columns. */
function shortSql(sql: string): string {
  const hasOneTable = !/ JOIN |\(SELECT /i.test(sql)
  const values: string[] = []
  // The quotes of a value stay, so that its place can be found again.
  const bare = sql
    .replace(/'(?:[^']|'')*'/g, (value) => `'${values.push(value) - 1}'`)
    .replace(hasOneTable ? /"\w+"\.(?=")|(?<=FROM "\w+") AS "\w+"|;$/g : /;$/, '')
    .replace(/"(\w+)"/g, '$1')
    .replace(/,(?! )/g, ', ')
    .replace(/^(SELECT) (?:(?! FROM |\(SELECT ).){40,}( FROM )/i, '$1 …$2')
    .replace(/ (RETURNING) .{30,}$/i, ' $1 …')
  return bare.replace(/'(\d+)'/g, (whole, n: string) => values[Number(n)] ?? whole)
}

/** Returns what has become of a step: its answer, and the reset of its connection. */
export function outcomeOf(
  { text, answer, reset, isDecisive }: RaceStep,
  { pool }: RaceFinding,
): string | undefined {
  if (pool !== undefined && isDecisive === true) return 'never sent: no connection is free'
  if (reset === 'before') return 'the connection is reset before this arrives'
  if (reset === 'after') return 'executed, but the connection is reset before the answer'
  return !answer || answer === text ? undefined : abbreviated(answer)
}

/** The code that has sent the decisive statement. */
export interface Code {
  /** The place and its callers, relative to the working directory. */
  readonly places: readonly string[]
  /** The lines around the first place, without their common indentation. Empty if its file cannot be read. */
  readonly lines: readonly { readonly number: number; readonly text: string; readonly isDecisive: boolean }[]
}

/** Returns the code that has sent the decisive statement, with `context` lines before it and half as many after it. */
export function codeOf({ steps }: RaceFinding, context: number): Code | undefined {
  const places = steps.find(({ isDecisive }) => isDecisive)?.place.map(localPlace) ?? []
  if (places.length === 0) return undefined
  const [, file = '', digits] = /^(.*?):(\d+)(?::\d+)?$/.exec(places[0]) ?? []
  const at = Number(digits)
  const all = linesIn(file)
  if (!(at <= all.length)) return { places, lines: [] }
  const first = Math.max(1, at - context)
  const texts = all
    .slice(first - 1, at + Math.ceil(context / 2))
    .map((line) => line.replaceAll('\t', '  ').trimEnd())
  const indent = Math.min(...texts.filter(Boolean).map((line) => line.search(/\S/)))
  return {
    places,
    lines: texts.map((line, i) => ({
      number: first + i,
      text: line.slice(indent),
      isDecisive: first + i === at,
    })),
  }
}

const localPlace = (place: string): string => (isAbsolute(place) ? relative(process.cwd(), place) : place)

/** Returns the sentence about a later request that fails. */
export function breaksText({ route, status, text }: NonNullable<RaceFinding['breaks']>): string {
  return status === 0
    ? `${route} gets no answer`
    : `${route} answers ${status} ${abbreviate(bodyText(text), 160)}`.trim()
}
