import { lstatSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { InputError, shown } from '../../../engine/input/index.js'
import {
  nameOf,
  type Project,
  projectIn,
  RequestFinder,
  scenarioText,
  serversOf,
  type Survey,
  survey,
  type System,
  unvisited,
  type Visits,
} from '../../init/index.js'
import { isInputError } from '../bad-input.js'
import { Exit } from '../exit-code.js'
import { assertWritableFile, writeWhole } from '../files/write-whole.js'
import { DURATION, fileFor, fromFolder, named } from '../node/run-programs.js'
import { FAILURES } from '../options.js'
import { label } from '../output/layout.js'
import { colour, print } from '../output/print.js'
import { quoted } from '../output/quoted.js'
import { prepare } from '../run/prepare.js'
import { keepSmokeTest, smokeFailureLines, smokeWarnings } from '../run/smoke-test.js'
import { trafficLines } from '../run/traffic-output.js'

/** The options of `seedbed init`. */
export interface InitArguments {
  readonly compose?: readonly string[]
  readonly envFile?: string
  readonly out?: string
  readonly run: boolean
}

/** A scenario before it is written. */
interface Draft extends System, Visits {}

/** Writes a scenario for the project in the working directory, and runs its smoke test. */
export async function init(
  given: readonly string[],
  { compose, envFile, out, run }: InitArguments,
): Promise<Exit> {
  if (out !== undefined) checkOut(out)
  assertWritableFile(out ?? 'scenario.mjs', '--out')
  const fromScenario = (file: string): string => fromFolder(dirname(out ?? '.'), file)
  const project = await projectIn(process.cwd(), { programs: named(given), compose, envFile }, fromScenario)
  print(describe(project).join('\n'))
  const draft = run ? await tried(project) : { ...project, ...guessedVisits(project), notes: project.notes }
  const text = scenarioText({ ...draft, command: 'init', name: project.name, expected: {} }, fromScenario)
  if (out !== undefined) checkOut(out)
  const file = out ?? fileFor(project.name, text)
  writeWhole(file, text)
  print(
    [
      `${label('scenario')}${file}`,
      ...draft.notes.flatMap((note) => labelled('note', note.split('\n'))),
    ].join('\n'),
  )
  const lacksStep = Object.values(draft.programs).some(({ setUp }) =>
    setUp?.some(({ isDisabled }) => isDisabled),
  )
  return run ? smokeTest(file, lacksStep) : Exit.passed
}

function checkOut(out: string): void {
  if (!/\.m?[jt]s$/.test(out))
    throw new InputError('--out', `found ${shown(out)}; expected a file such as shop.scenario.mjs`)
  if (lstatSync(out, { throwIfNoEntry: false }) !== undefined)
    throw new InputError('--out', `${out} exists; give a new file`)
}

const labelled = (heading: string, lines: readonly string[]): string[] =>
  lines.map((line, i) => `${label(i === 0 ? heading : '')}${line}`)

function describe({ files, programs, companions }: Project): string[] {
  const all = Object.entries(programs)
  return [
    ...labelled('read', files.length > 0 ? [files.join(', ')] : []),
    ...labelled(
      'programs',
      all.map(([name, { file, args = [] }]) => [`${name}:`, nameOf(file), ...args].join(' ')),
    ),
    ...labelled(
      'servers',
      companions.map(({ name, text }) => `${name}: ${text}`),
    ),
    ...labelled(
      'set-up',
      all.flatMap(([, { setUp = [] }]) =>
        setUp.map(({ file, args = [] }) => [nameOf(file), ...args].join(' ')),
      ),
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

/** Starts the programs and tries their routes. Set-up steps that fail are left out, because the programs may work without them. */
async function tried(project: Project): Promise<Draft> {
  const finder = new RequestFinder(project.hints)
  let found: Survey
  try {
    found = await survey(Object.keys(project.programs), serversOf(project, true), finder.visit)
  } catch (error) {
    if (!isInputError(error)) throw error
    const [, name, index] = /^programs\.(.*)\.setUp\[(\d+)\]$/.exec((error as InputError).field) ?? []
    // The smoke test shows the error again, and the user can correct the scenario.
    if (name === undefined) return { ...project, ...guessedVisits(project), notes: project.notes }
    const setUp = project.programs[name].setUp!.map((step, i) =>
      i >= Number(index) ? { ...step, isDisabled: true } : step,
    )
    const note = `a step of \`setUp\` is commented out: ${error.message.replace(/^\S+ /, '').replaceAll(`${process.cwd()}/`, '')}`
    return tried({
      ...project,
      programs: { ...project.programs, [name]: { ...project.programs[name], setUp } },
      notes: [...project.notes, note],
    })
  }
  const linked = withForwards(project, found)
  if (linked !== undefined) return tried(linked)
  const { ports, allPorts, atLocalhost, readyAt, hasFailed } = found
  const isDown = hasFailed && [...allPorts.values()].every(({ size }) => size === 0)
  const successful = [...finder.found.values()].flat()
  const roots = [...ports].flatMap(([name, at]) => at.map((port) => ({ url: `http://${name}:${port}/` })))
  // Without a success, a failing request lets the smoke test show the cause.
  const choices = [successful, finder.failing, roots, isDown ? guessedVisits(project).requests : []]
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

async function smokeTest(file: string, lacksStep: boolean): Promise<Exit> {
  const job = await prepare(resolve(file), { strategy: 'portfolio', out: FAILURES, shrink: false })
  const result = (await keepSmokeTest(job))!
  const next = `npx seedbed run ${quoted(file)}`
  const isPass = result.verdict === 'pass'
  const verdict =
    isPass && lacksStep
      ? `${colour.yellow('works in part')}: a set-up step has failed · edit ${file}, then: ${next}`
      : isPass
        ? `${colour.green('works')} without faults\n${label('faults')}${next}\n${label('races')}npx seedbed races ${quoted(file)}`
        : `${colour.red('does not work yet')} · edit ${file}, then: ${next}`
  const lines = [
    ...trafficLines(result.traffic, smokeWarnings(result)),
    ...(isPass ? [] : ['', ...smokeFailureLines(result)]),
    '',
    `${colour.bold(job.scenario.name)} · ${verdict}`,
  ]
  print(lines.join('\n'))
  return isPass && !lacksStep ? Exit.passed : result.verdict === 'fail' ? Exit.failed : Exit.undecided
}
