import type { Servers } from 'seedbed'
import type { SmokeTestOptions, VisitorRequest } from 'seedbed/node'
import { InputError, formatValue } from '../../../engine/input/index.js'
import { existsSync, lstatSync, readFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { forwardTo, scenarioText, serversOf, survey, unvisited, type Visits } from '../../init/index.js'
import { Exit } from '../../../tools/cli/exit-code.js'
import { assertWritableFolder, writeVerbatim } from '../../../tools/files/write-whole.js'
import { DEFAULT_NODE_SEEDS, parseHeader } from '../../../tools/cli/options.js'
import { print, printNote } from '../../../tools/cli/output/print.js'
import { runManySeeds } from '../../../tools/cli/run/many.js'
import { prepareRunJob } from '../../../tools/cli/run/prepare.js'
import { companionsIn } from './companions.js'
import { type CampaignSettings, pickSettings } from '../../../tools/campaign/declared-options.js'
import { rejectConflictingShrinkOptions } from '../../../tools/cli/campaign-options.js'
import { COMMAND_LINE, declareVariables } from '../../../runs/secrets/variables.js'

/** The time during which faults strike after the programs have started, s. */
export const DURATION = 10

/** Starts the programs once, and returns a request for each port. The smoke test reports programs that do not start. */
async function visitsTo(names: readonly string[], servers: Servers): Promise<Visits> {
  const found = await survey(names, servers)
  const { ports, http2Ports, otherPorts, atLocalhost, readyAt, hasActed, lastLines } = found
  const requests = [...ports].flatMap(([name, at]) => at.map((port) => ({ url: `http://${name}:${port}/` })))
  if (requests.length === 0 && !hasActed && http2Ports.length > 0)
    throw new InputError(
      'programs',
      `${http2Ports[0]} speaks only HTTP/2 or gRPC, which visitors do not. Add a program that calls it at this address, as in: seedbed node server.js client.js`,
    )
  if (requests.length === 0 && !hasActed)
    throw new InputError(
      'programs',
      `none of ${names.join(', ')} listens at a port or connects to a server within 60 s, so faults would test nothing` +
        [...lastLines].map(([name, line]) => `. Last output of ${name}: ${line}`).join(''),
    )
  const notes = [
    ...(requests.length === 0
      ? [
          `no program listens at a port${http2Ports.length + otherPorts.length > 0 ? ' for HTTP/1.1' : ''}, so there are no visitors, and no check of answers or of recovery`,
        ]
      : []),
    ...unvisited(found),
  ]
  return { requests, atLocalhost, duration: DURATION + Math.floor(readyAt / 1000), notes }
}

/** Parses the values of `--expect` and `--optional`. */
function expectedBy({ expect = [], optional = [] }: NodeArguments): SmokeTestOptions {
  const statuses = expect.flatMap((text) => text.split(','))
  const wrong = statuses.find((text) => !/^4\d\d$/.test(text))
  if (wrong !== undefined)
    throw new InputError('--expect', `found ${formatValue(wrong)}; expected a status from 400 to 499`)
  return {
    ...(statuses.length > 0 && { statuses: statuses.map(Number) }),
    ...(optional.length > 0 && { optional: optional.flatMap((text) => text.split(',')) }),
  }
}

/** Parses a request of the form `[METHOD] URL [JSON]`. */
export function asked(text: string): VisitorRequest {
  const [, method, url, body] = /^(?:([A-Z]+)\s+)?(\S+)(?:\s+(.+))?$/s.exec(text.trim()) ?? []
  if (url === undefined || !/^https?:\/\//.test(url) || !URL.canParse(url))
    throw new InputError(
      '--ask',
      `${formatValue(text)} does not have the form [METHOD] URL [JSON], such as POST http://shop:3000/orders {"order":"{id}"}`,
    )
  return { url, ...(method !== undefined && { method }), ...(body !== undefined && { body: parsed(body) }) }
}

function parsed(body: string): unknown {
  try {
    return JSON.parse(body)
  } catch {
    throw new InputError('--ask', `${formatValue(body)} is not JSON`)
  }
}

/** Writes a scenario for these programs and runs it. */
export async function runPrograms(given: readonly string[], options: NodeArguments): Promise<Exit> {
  const { ask, out, seeds, from, workers, report, shrink, json = false } = options
  rejectConflictingShrinkOptions(options)
  declareVariables(Object.entries(options.env ?? {}), COMMAND_LINE)
  const files = named(given)
  const expected = expectedBy(options)
  const headers = options.header && Object.fromEntries(options.header.map(parseHeader))
  const companions = await companionsIn(options.with ?? [], (file) => fromFolder(out, file))
  const taken = companions.find(({ name }) => name in files)
  if (taken !== undefined)
    throw new InputError('--with', `a program is named ${taken.name} as well; give name=file for it`)
  const env = Object.assign({}, ...companions.map((one) => one.env), options.env) as Record<string, string>
  assertWritableFolder(out, '--out')
  const own = Object.entries(files).map(
    ([name, one]) =>
      [name, { ...one, ...folderFor(one.file), ...(options.mayExit && { mayExit: true }) }] as const,
  )
  const system = { programs: Object.fromEntries(own), companions, env, forward: forwardTo(companions) }
  const servers = serversOf(system)
  const visits: Visits =
    ask === undefined
      ? await visitsTo(Object.keys(files), servers)
      : { requests: ask.map(asked), atLocalhost: true, duration: DURATION, notes: [] }
  const [first] = Object.keys(files)
  const requests = visits.requests.map((request) => ({ ...request, ...(headers && { headers }) }))
  const duration = options.duration === undefined ? visits.duration : options.duration / 1000
  const parts = { ...system, ...visits, duration, command: 'node', name: first, requests, expected }
  const text = scenarioText({ ...parts, untested: options.untested, concealsSecrets: true }, (path) =>
    fromFolder(out, path),
  )
  const file = fileFor(join(out, first), text)
  writeVerbatim(file, text)
  if (json) visits.notes.forEach(printNote)
  else print(`  scenario  ${file}\n${visits.notes.map((note) => `  note      ${note}\n`).join('')}`)
  const settings = {
    strategy: 'portfolio',
    out,
    shrink,
    json,
    junit: options.junit,
    stats: options.stats,
    defaultAccepted: `${first}.accepted-causes.txt`,
    ...(options.accept && { accept: true }),
    ...(options.accepted !== undefined && { accepted: options.accepted }),
    ...(report !== undefined && { report }),
    ...pickSettings(options),
  }
  const job = await prepareRunJob(resolve(file), settings)
  const exit = await runManySeeds(job, {
    seeds,
    from,
    outages: from === 0 && seeds >= DEFAULT_NODE_SEEDS,
    ...(workers !== undefined && { workers }),
  })
  if (exit === Exit.undecided && !json)
    print("  note      to allow a gap in this command, pass its entry: --untested 'code:subject'")
  return exit
}

/**
 * Returns the working directory of a program whose package lies below the current folder: the folder of that package. The program stays in the current folder
 * if only that has a `.env` file.
 */
function folderFor(file: string): { readonly cwd?: string } {
  const here = process.cwd()
  for (
    let cwd = dirname(file);
    cwd.startsWith(here + sep) && !cwd.includes('node_modules');
    cwd = dirname(cwd)
  ) {
    if (existsSync(join(cwd, '.env'))) return { cwd }
    const manifest = join(cwd, 'package.json')
    // A build may have a package.json that only sets the type of its modules.
    if (existsSync(manifest) && readFileSync(manifest, 'utf8').includes('"name"'))
      return existsSync('.env') ? {} : { cwd }
  }
  return {}
}

/** Returns a file for a scenario: a new one, unless one has the same text. Users may have edited the others, and stored failures refer to them. */
export function fileFor(path: string, text: string): string {
  for (let n = 1; ; n++) {
    const file = `${path}${n === 1 ? '' : `-${n}`}.scenario.mjs`
    const stat = lstatSync(file, { throwIfNoEntry: false })
    if (stat === undefined || (stat.isFile() && readFileSync(file, 'utf8') === text)) return file
  }
}

/**
 * Returns the programs by name. The name is given, as in `shop=./a.js`, or taken from the file, as for `./shop.js`. Arguments may follow, as in
 * `./shop.js --port 3000`, unless a file has this whole name.
 */
export function named(given: readonly string[]): Files {
  const files: Record<string, ProgramCall> = {}
  for (const text of given) {
    const [, given, whole = text] = /^([\w-]+)=(.+)$/s.exec(text) ?? []
    const [file = '', ...args] = existsSync(whole) ? [whole] : wordsOf(whole)
    const name = given ?? basename(resolve(file)).replace(/\.[^.]*$/, '')
    if (!/^[a-zA-Z][\w-]*$/.test(name))
      throw new InputError('programs', `${formatValue(name)} is not a host name; give name=file`)
    if (name in files)
      throw new InputError(
        'programs',
        `two programs are named ${formatValue(name)}; give name=file for one of them`,
      )
    files[name] = { file: resolve(file), args }
  }
  return files
}

/** Splits a command at its spaces. Quotes join words, as in a shell. */
const wordsOf = (command: string): string[] =>
  [...command.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g)].map(([word]) =>
    word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  )

export const fromFolder = (folder: string, file: string): string => {
  const path = relative(resolve(folder), file).split(sep).join('/')
  return path === '' ? '.' : /^\.\.(\/|$)/.test(path) ? path : `./${path}`
}

/** A program and its arguments. */
export interface ProgramCall {
  readonly file: string
  readonly args: readonly string[]
}

/** Programs by their names. */
export type Files = Readonly<Record<string, ProgramCall>>

/** The options of `seedbed node`. */
export interface NodeArguments extends CampaignSettings {
  readonly env?: Readonly<Record<string, string>>
  readonly ask?: readonly string[]
  readonly header?: readonly string[]
  readonly expect?: readonly string[]
  readonly optional?: readonly string[]
  readonly mayExit?: boolean
  readonly untested?: readonly string[]
  readonly with?: readonly string[]
  /** ms. */
  readonly duration?: number
  readonly seeds: number
  readonly from: number
  readonly workers?: number
  readonly out: string
  readonly report?: string
  readonly junit?: string
  readonly stats?: boolean
  readonly shrink: boolean
  readonly accept?: boolean
  readonly accepted?: string
  readonly json?: boolean
}
