import { existsSync, lstatSync, readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { orGuess } from '../../races/internal.js'
import { InputError, formatValue } from '../../../engine/input/index.js'
import { isInputError } from '../../../tools/files/bad-input.js'
import { FAILURES } from '../../../tools/files/reference.js'
import { withRelativePaths } from '../../../tools/files/relative-paths.js'
import { assertWritableFile, writeVerbatim } from '../../../tools/files/write-whole.js'
import {
  type ExportedServer,
  extensionsIn,
  nameOf,
  type Project,
  projectIn,
  scenarioText,
  type SetUpProgram,
  type System,
} from '../../init/index.js'
import type { FoundFlow } from '../../races/flow/find-flow.js'
import { isFlow, jsonIn, textOf, textOrNothing } from '../../requests/index.js'
import { Exit } from '../../../tools/cli/exit-code.js'
import { requestedIn, serversOfPackage } from '../node/companions.js'
import { fileFor, fromFolder, named } from '../node/run-programs.js'
import { formatLabel } from '../../../tools/cli/output/layout.js'
import { print, printJson } from '../../../tools/cli/output/print.js'
import { createCampaignContext } from '../../../tools/cli/run/examination.js'
import { prepareRunJob } from '../../../tools/cli/run/prepare.js'
import { type Draft, guessedVisits, tried } from './tried.js'
import { flowOf, labelled, verdictOn } from './verdict.js'
import { concealRecorded } from '../../../runs/secrets/conceal.js'

/** The options of `seedbed init`. */
export interface InitArguments {
  readonly compose?: readonly string[]
  readonly envFile?: string
  readonly out?: string
  readonly with?: readonly string[]
  readonly run: boolean
  readonly json?: boolean
}

/** Writes a scenario and a flow for the project in the working directory, and runs its smoke test. */
export function init(given: readonly string[], options: InitArguments): Promise<Exit> {
  return given.length === 1 && isScenario(given[0]) ? initAgain(given[0], options) : initFirst(given, options)
}

async function initFirst(given: readonly string[], options: InitArguments): Promise<Exit> {
  const { out, run, json = false } = options
  if (out !== undefined) checkOut(out)
  assertWritableFile(out ?? 'scenario.mjs', '--out')
  const fromScenario = (file: string): string => fromFolder(dirname(out ?? '.'), file)
  const show = (lines: readonly string[]): void => (json ? undefined : print(lines.join('\n')))
  const project = await readProject(given, options, fromScenario)
  show(describe(project))
  const flow = flowFileFor(resolve(dirname(out ?? '.'), project.name))
  const draft: Draft = run
    ? await tried(project, flow)
    : { ...project, ...guessedVisits(project), notes: project.notes }
  const file = write(project.name, draft, run ? flow : undefined, out)
  const added = draft.companions.filter(
    ({ name, text }) => !project.companions.some((one) => one.name === name && one.text === text),
  )
  show([
    ...serverLines(added),
    `${formatLabel('scenario')}${file}`,
    ...draft.notes.flatMap((note) => labelled('note', note.split('\n'))),
  ])
  const tested = run ? await verdictOn(file, draft.found, lacksStep(draft)) : undefined
  if (tested !== undefined) show(tested.lines)
  if (json) printJson({ scenario: file, ...asJson(project, draft), ...tested?.json })
  return tested?.exit ?? Exit.passed
}

/** Writes the scenario, and the flow if it has visitors. Returns the file of the scenario. */
function write(name: string, draft: Draft, flowFile: string | undefined, out: string | undefined): string {
  const { requests, found } = draft
  const flow = requests.length > 0 ? flowFile : undefined
  const text = scenarioText({ ...draft, flow, command: 'init', name, expected: {} }, (file) =>
    fromFolder(dirname(out ?? '.'), file),
  )
  if (out !== undefined) checkOut(out)
  const file = out ?? fileFor(name, text)
  if (flow !== undefined)
    save(flow, found?.isLonger ? found : undefined, found?.text ?? orGuess(requests[0].url))
  writeVerbatim(file, text)
  return file
}

const lacksStep = ({ programs }: Draft): boolean =>
  Object.values(programs).some(({ setUp }) =>
    setUp?.some(({ isDisabled, isOptional }) => isDisabled && !isOptional),
  )

/** `--out` allows any name, so the header of a written scenario counts too. */
const isScenario = (file: string): boolean =>
  /(^|[./\\])scenario\.[cm]?[jt]s$/.test(file) ||
  textOrNothing(file, 1e6).startsWith('// Written by `seedbed ')

/** Returns the flow of an earlier call, or else a new file. */
function flowFileFor(path: string): string {
  for (let n = 1; ; n++) {
    const file = `${path}${n === 1 ? '' : `-${n}`}.flow.http`
    if (lstatSync(file, { throwIfNoEntry: false }) === undefined || isFlow(file)) return file
  }
}

/** Writes a new flow, or replaces an existing one by its longer form, with the same line ends. */
function save(file: string, longer: FoundFlow | undefined, first: string): void {
  if (!existsSync(file)) return writeVerbatim(file, concealRecorded(first))
  if (longer === undefined) return
  if (!isFlow(file))
    throw new InputError(nameOf(file), 'expected the line "# @flow"; add it, or rename the file')
  if (textOf(file) !== longer.before)
    throw new InputError(nameOf(file), 'it was edited meanwhile; run init again')
  const text = concealRecorded(longer.text)
  writeVerbatim(file, readFileSync(file).includes('\r') ? text.replaceAll('\n', '\r\n') : text)
}

/** Tries an existing scenario, and adds the requests that have become possible to its flow. */
async function initAgain(file: string, { json, run, ...others }: InitArguments): Promise<Exit> {
  const [option] = [...Object.keys(others), ...(run ? [] : ['no-run'])]
  if (option !== undefined)
    throw new InputError(`--${option.replace('File', '-file')}`, 'cannot be used with an existing scenario')
  const job = await prepareRunJob(resolve(file), {
    strategy: 'portfolio',
    out: FAILURES,
    shrink: false,
  })
  const { scenario, parameters } = createCampaignContext(job).code
  const found = await flowOf(scenario, { folder: dirname(resolve(file)) })
  if (found !== undefined) save(found.file, found, found.text)
  // Node loads the scenario only once, and its visitors have read the shorter flow.
  ;(scenario.options(parameters).clients?.process as { reread?: () => void } | undefined)?.reread?.()
  const tested = await verdictOn(file, found)
  if (json) printJson({ scenario: file, ...tested.json })
  else print(tested.lines.join('\n'))
  return tested.exit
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
  { programs, companions, requests: guessed, found, notes }: Draft,
): object {
  const command = ({ file, args = [] }: SetUpProgram): object => ({ file: nameOf(file), args })
  const own = Object.entries(programs).map(([host, { setUp = [], ...program }]) => ({
    name: host,
    ...command(program),
    invented: invented.get(host),
    setUp: setUp.map((step) => ({ ...command(step), isDisabled: step.isDisabled === true })),
  }))
  const servers = companions.map(({ name: host, text }) => ({ name: host, code: text }))
  const requests =
    found?.successes.map(({ method, url, body }) => ({ method, url, body: jsonIn(body ?? '') })) ?? guessed
  return { name, read: files, programs: own, servers, requests, notes }
}

function checkOut(out: string): void {
  if (!/\.m?[jt]s$/.test(out))
    throw new InputError('--out', `found ${formatValue(out)}; expected a file such as shop.scenario.mjs`)
  if (lstatSync(out, { throwIfNoEntry: false }) !== undefined)
    throw new InputError('--out', `${out} exists; give a new file`)
}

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
