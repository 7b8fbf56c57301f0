import { existsSync, lstatSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { InputError, shown } from '../../../engine/input/index.js'
import { keepSmokeTest, smokeWarnings } from '../../campaign/smoke-test.js'
import { isInputError } from '../../files/bad-input.js'
import { quotedPath } from '../../files/quoted.js'
import { FAILURES } from '../../files/reference.js'
import { assertWritableFile, writeWhole } from '../../files/write-whole.js'
import {
  afterFailedStep,
  type ExportedServer,
  extensionsIn,
  IssuerSearch,
  nameOf,
  type Project,
  projectIn,
  RequestFinder,
  scenarioText,
  serversOf,
  type Step,
  type Survey,
  survey,
  type System,
  type Trial,
  unvisited,
  type Visits,
  WebCalls,
  withMailHosts,
  withMissingVariables,
  withOtherStart,
  withSqlInstead,
} from '../../init/index.js'
import { Exit } from '../exit-code.js'
import { requestedIn, serversOfPackage } from '../node/companions.js'
import { DURATION, fileFor, fromFolder, named } from '../node/run-programs.js'
import { label } from '../output/layout.js'
import { colour, print, printJson } from '../output/print.js'
import { examinationOf } from '../run/examination.js'
import { prepare } from '../run/prepare.js'
import { smokeFailureLines, smokeJson } from '../run/smoke-test.js'
import { trafficLines } from '../run/traffic-output.js'
import { withRelativePaths } from '../../files/relative-paths.js'

/** The options of `seedbed init`. */
export interface InitArguments {
  readonly compose?: readonly string[]
  readonly envFile?: string
  readonly out?: string
  readonly with?: readonly string[]
  readonly run: boolean
  readonly json?: boolean
}

/** A scenario before it is written. */
interface Draft extends System, Visits {
  readonly lacksTable?: boolean
  /** The message of an error that keeps it from running. */
  readonly error?: string
  /** Whether its visitors have only requests that are refused without a login. */
  readonly needsLogin?: boolean
}

/** Writes a scenario for the project in the working directory, and runs its smoke test. */
export async function init(given: readonly string[], options: InitArguments): Promise<Exit> {
  const { out, run, json = false } = options
  if (out !== undefined) checkOut(out)
  assertWritableFile(out ?? 'scenario.mjs', '--out')
  const fromScenario = (file: string): string => fromFolder(dirname(out ?? '.'), file)
  const show = (lines: readonly string[]): void => (json ? undefined : print(lines.join('\n')))
  const project = await readProject(given, options, fromScenario)
  show(describe(project))
  const draft = run ? await tried(project) : { ...project, ...guessedVisits(project), notes: project.notes }
  const text = scenarioText({ ...draft, command: 'init', name: project.name, expected: {} }, fromScenario)
  if (out !== undefined) checkOut(out)
  const file = out ?? fileFor(project.name, text)
  writeWhole(file, text)
  const added = draft.companions.filter(
    ({ name, text }) => !project.companions.some((one) => one.name === name && one.text === text),
  )
  show([
    ...serverLines(added),
    `${label('scenario')}${file}`,
    ...draft.notes.flatMap((note) => labelled('note', note.split('\n'))),
  ])
  const tested = run ? await smokeTest(file, draft) : undefined
  if (tested !== undefined) show(tested.lines)
  if (json) printJson({ scenario: file, ...asJson(project, draft), ...tested?.json })
  return tested?.exit ?? Exit.passed
}

/** Reads the project with the servers of `--with` and of its packages. A package that cannot be loaded gives a note. */
async function readProject(
  given: readonly string[],
  { compose, envFile, with: servers = [] }: InitArguments,
  fromScenario: (file: string) => string,
): Promise<Project> {
  const programs = named(given)
  const requested = await requestedIn(servers, fromScenario)
  for (const { optionsFor } of requested) optionsFor(existing)
  const offered: ExportedServer[] = []
  const notes: string[] = []
  for (const name of extensionsIn(process.cwd()))
    try {
      offered.push(...(await serversOfPackage(name)))
    } catch (error) {
      if (!isInputError(error)) throw error
      notes.push(`the servers of a package are not used: ${withRelativePaths(error.message)}`)
    }
  const project = await projectIn(
    process.cwd(),
    { programs, compose, envFile, requested, offered },
    fromScenario,
  )
  return { ...project, notes: [...notes, ...project.notes] }
}

function existing(path: string): string {
  if (!existsSync(path)) throw new InputError('--with', `${nameOf(path)} does not exist`)
  return path
}

function asJson(
  { name, files, invented }: Project,
  { programs, companions, requests, notes }: Draft,
): object {
  const command = ({ file, args = [] }: Step): object => ({ file: nameOf(file), args })
  const own = Object.entries(programs).map(([host, { setUp = [], ...program }]) => ({
    name: host,
    ...command(program),
    invented: invented.get(host),
    setUp: setUp.map((step) => ({ ...command(step), isDisabled: step.isDisabled === true })),
  }))
  const servers = companions.map(({ name: host, text }) => ({ name: host, code: text }))
  return { name, read: files, programs: own, servers, requests, notes }
}

function checkOut(out: string): void {
  if (!/\.m?[jt]s$/.test(out))
    throw new InputError('--out', `found ${shown(out)}; expected a file such as shop.scenario.mjs`)
  if (lstatSync(out, { throwIfNoEntry: false }) !== undefined)
    throw new InputError('--out', `${out} exists; give a new file`)
}

const labelled = (heading: string, lines: readonly string[]): string[] =>
  lines.map((line, i) => `${label(i === 0 ? heading : '')}${line}`)

const serverLines = (companions: System['companions']): string[] =>
  labelled(
    'servers',
    companions.map(({ name, text }) => `${name}: ${text.replace(/,?\n *(?=[}\]])|\n */g, ' ')}`),
  )

function describe({ files, programs, companions, invented }: Project): string[] {
  const all = Object.entries(programs)
  return [
    ...labelled('read', files.length > 0 ? [files.join(', ')] : []),
    ...labelled(
      'programs',
      all.map(([name, { file, args = [] }]) => [`${name}:`, nameOf(file), ...args].join(' ')),
    ),
    ...serverLines(companions),
    ...labelled(
      'set-up',
      all.flatMap(([, { setUp = [] }]) =>
        setUp.map(({ file, args = [] }) => [nameOf(file), ...args].join(' ')),
      ),
    ),
    ...labelled(
      'invented',
      [...invented].flatMap(([name, values]) => {
        const pairs = Object.entries(values).map(([key, value]) => `${key}=${value.split('\n', 1)[0]}`)
        return pairs.length === 0 ? [] : `${name}: ${pairs.join(', ')}`
      }),
    ),
  ]
}

/** Returns `GET /` at the port that the variables of each program name. */
function guessedVisits({ programs }: System): Visits {
  const requests = Object.entries(programs).map(([name, { env = {} }]) => {
    const port = [env.PORT, env.APP_PORT, env.HTTP_PORT, env.SERVER_PORT].find((one) =>
      /^\d{1,5}$/.test(one ?? ''),
    )
    return { url: `http://${name}:${port ?? 3000}/` }
  })
  return { requests, atLocalhost: true, duration: DURATION, notes: [] }
}

/**
 * Starts the programs and tries their routes. Set-up steps that fail are left out, because the programs may work without them.
 *
 * @param trial - the issuer that has been added to the project; null after one was of no use
 */
async function tried(project: Project, trial?: Trial | null): Promise<Draft> {
  const calls = new WebCalls()
  const issuer = new IssuerSearch(calls, trial ?? undefined)
  const finder = new RequestFinder(project.hints, issuer.probe)
  let found: Survey
  try {
    found = await calls.during(() =>
      survey(Object.keys(project.programs), serversOf(project, true), finder.visit),
    )
  } catch (error) {
    if (!isInputError(error)) throw error
    // The smoke test shows any other error again, and the user can correct the scenario.
    return (
      (await triedAfter(error as InputError, project, trial)) ?? {
        ...guessedVisits(project),
        ...issuer.end(project),
        error: (error as InputError).message,
      }
    )
  }
  const changed =
    withMissingVariables(project, found.complaints) ??
    withOtherStart(project, found) ??
    withForwards(project, found)
  if (changed !== undefined) return tried(changed, trial)
  if (found.lacksTable && project.withSql !== undefined) {
    const other = await tried(withSqlInstead(project), trial)
    return other.lacksTable === false ? other : tried({ ...project, withSql: undefined }, trial)
  }
  if (issuer.isInVain) return tried(trial!.before, null)
  const withIssuer = trial === undefined ? issuer.begin(project) : undefined
  if (withIssuer !== undefined) return tried(...withIssuer)
  const webHosts = calls.all.map(({ url }) => url.hostname)
  const withMail = await withMailHosts(project, found, webHosts, new RequestFinder(project.hints).visit)
  return withMail === undefined ? draftOf(issuer.end(project), found, finder) : tried(withMail, trial)
}

/** Tries a project again after a failed set-up step. Returns undefined for other errors. */
async function triedAfter(
  error: InputError,
  project: Project,
  trial?: Trial | null,
): Promise<Draft | undefined> {
  const shorter = afterFailedStep(project, error)
  if (shorter === undefined) return undefined
  const draft = await tried(shorter, trial)
  if (draft.error === undefined || shorter.withSql === project.withSql) return draft
  const notes = [...project.notes, `the SQL migrations are not used: ${draft.error}`]
  return tried({ ...project, withSql: undefined, notes }, trial)
}

function draftOf(project: Project, found: Survey, finder: RequestFinder): Draft {
  const { ports, allPorts, atLocalhost, readyAt, hasFailed } = found
  const isDown = hasFailed && [...allPorts.values()].every(({ size }) => size === 0)
  const successful = [...finder.found.values()].flat()
  const roots = [...ports].flatMap(([name, at]) => at.map((port) => ({ url: `http://${name}:${port}/` })))
  // Without a success, a failing request lets the smoke test show the cause.
  const choices = [
    successful,
    finder.refused,
    finder.failing,
    roots,
    isDown ? guessedVisits(project).requests : [],
  ]
  const requests = choices.find((some) => some.length > 0) ?? []
  const unset = [...project.hints].flatMap(([name, { unset: names }]) =>
    (hasFailed || finder.failing.length > 0) && names.length > 0
      ? [`${name} may need variables in \`env\`: ${names.slice(0, 12).join(', ')}`]
      : [],
  )
  const notes = [
    ...project.notes,
    ...finder.notes,
    ...unset,
    ...(requests.length === 0
      ? ['no program listens at an HTTP port, so there are no visitors: add `clients` that use the service']
      : []),
    ...(isDown ? ['no program has started, so the ports in `visitors` are guesses'] : []),
    ...unvisited(found),
  ]
  return {
    ...project,
    requests,
    lacksTable: found.lacksTable,
    needsLogin: requests === finder.refused,
    atLocalhost: atLocalhost || hasFailed,
    duration: DURATION + Math.floor(readyAt / 1000),
    notes,
  }
}

/** Lets programs reach each other at the addresses of `localhost` that their code or variables contain. Returns undefined if nothing changes. */
function withForwards(project: Project, { allPorts }: Survey): Project | undefined {
  const changed = Object.entries(project.programs).flatMap(([name, program]) => {
    const forward = { ...(program.forward ?? project.forward) }
    const texts = [...project.hints.get(name)!.sources.code.values(), ...Object.values(program.env ?? {})]
    const added = [...allPorts]
      .flatMap(([other, ports]) => [...ports].map((port) => [port, other] as const))
      .filter(([port]) => !(port in forward) && allPorts.get(name)?.has(port) !== true)
      .filter(([port]) =>
        texts.some((text) => text.includes(`localhost:${port}`) || text.includes(`127.0.0.1:${port}`)),
      )
    return added.length === 0
      ? []
      : [[name, { ...program, forward: { ...forward, ...Object.fromEntries(added) } }] as const]
  })
  return changed.length === 0
    ? undefined
    : { ...project, programs: { ...project.programs, ...Object.fromEntries(changed) } }
}

async function smokeTest(
  file: string,
  { programs, needsLogin = false }: Draft,
): Promise<{ lines: string[]; json: object; exit: Exit }> {
  const lacksStep = Object.values(programs).some(({ setUp }) =>
    setUp?.some(({ isDisabled, isOptional }) => isDisabled && !isOptional),
  )
  const job = await prepare(resolve(file), { strategy: 'portfolio', out: FAILURES, shrink: false })
  const result = (await keepSmokeTest(examinationOf(job)))!
  const next = `npx seedbed run ${quotedPath(file)}`
  const isPass = result.verdict === 'pass'
  const races = `${label('races')}npx seedbed races ${quotedPath(file)}`
  const isLocked = needsLogin && result.verdict === 'undecided'
  const verdict =
    isPass && lacksStep
      ? `${colour.yellow('works in part')}: a set-up step has failed · edit ${file}, then: ${next}`
      : isPass
        ? `${colour.green('works')} without faults\n${label('faults')}${next}\n${races}`
        : isLocked
          ? `${colour.yellow('starts')}, but visitors need a login\n${label('faults')}edit ${file}, then: ${next}\n${races}`
          : `${colour.red('does not work yet')} · edit ${file}, then: ${next}`
  const lines = [
    ...trafficLines(result.traffic, smokeWarnings(result)),
    ...(isPass || isLocked ? [] : ['', ...smokeFailureLines(result)]),
    '',
    `${colour.bold(job.scenario.name)} · ${verdict}`,
  ]
  const exit = isPass && !lacksStep ? Exit.passed : result.verdict === 'fail' ? Exit.failed : Exit.undecided
  return { lines, json: { smokeTest: smokeJson(result), traffic: result.traffic }, exit }
}
