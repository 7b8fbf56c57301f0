import type { Servers } from 'seedbed'
import { programs, type SmokeTestOptions, type VisitorRequest } from 'seedbed/node'
import { escapeReferences, ReferenceWriter } from '../../runs/secrets/references.js'
import { mapScalars } from '../../runs/secrets/map-scalars.js'
import { mapValues } from '../requests/index.js'
import { code, comment, propertyKey, Written } from './code.js'
import { type Companion, filesFor } from './companion.js'

type Files = string | readonly string[]
type Env = Readonly<Record<string, string>>

/** A program that runs once. Paths are absolute. */
export interface SetUpProgram {
  readonly file: string
  readonly args?: readonly string[]
  readonly preload?: readonly string[]
  readonly cwd?: string
  readonly env?: Env
  /** Whether it appears only in a comment. */
  readonly isDisabled?: boolean
  /** Whether the program may work without it, as without seed data. */
  readonly isOptional?: boolean
}

/** A program of a scenario. */
export interface Declared extends Omit<SetUpProgram, 'isDisabled' | 'isOptional'> {
  readonly envFile?: Files
  readonly valuesFrom?: Files
  readonly files?: Env
  readonly forward?: System['forward']
  readonly mayExit?: boolean
  readonly setUp?: readonly SetUpProgram[]
}

/** The programs and servers of a scenario. */
export interface System {
  readonly programs: Readonly<Record<string, Declared>>
  readonly companions: readonly Companion[]
  /** The variables of all programs. */
  readonly env: Env
  readonly forward: Readonly<Record<number, string>>
}

/** The parts of a scenario that depend on how its programs start. */
export interface Visits {
  /** Empty if no program listens. */
  readonly requests: readonly VisitorRequest[]
  /** Whether a server may listen at `localhost` only. */
  readonly atLocalhost: boolean
  /** The duration of the scenario, s. */
  readonly duration: number
  /** Sentences about what the scenario does not test. */
  readonly notes: readonly string[]
}

interface Parts extends System, Visits {
  /** The subcommand that writes the scenario. */
  readonly command: string
  readonly name: string
  /** The file whose requests replace `requests`. */
  readonly flow?: string | undefined
  readonly untested?: readonly string[] | undefined
  /** The options of the smoke test. */
  readonly expected: SmokeTestOptions
  /** Whether variables, arguments and requests may contain secrets, which the scenario must read when it runs. */
  readonly concealsSecrets?: boolean
}

/**
 * Returns the servers that the scenario will have.
 *
 * @param mayFail - whether the run continues after an uncaught error
 */
export function serversOf({ programs: own, companions, env, forward }: System, mayFail = false): Servers {
  const enabled = mapValues(own, ({ setUp = [], ...program }) => ({
    ...program,
    setUp: setUp.filter(({ isDisabled }) => isDisabled !== true).map(withoutMarks),
  }))
  const all = { ...enabled, ...Object.fromEntries(companions.map(({ name, create }) => [name, create()])) }
  return programs(all, { env, files: filesFor(companions), localhost: 'reachable', forward, mayFail })
}

/**
 * Returns the text of the scenario file.
 *
 * @param fromScenario - returns the path of a file, relative to the folder of the scenario
 */
export function scenarioText(parts: Parts, fromScenario: (file: string) => string): string {
  const { command, name, env, forward, atLocalhost, requests, duration, notes, expected, companions } = parts
  const writer = new ReferenceWriter(true)
  const conceal = <T>(data: T): T =>
    mapScalars(data, (value, field) => {
      if (typeof value === 'number' || field === '' || parts.concealsSecrets !== true) return value
      const plain = escapeReferences(value)
      const text = writer.concealText(plain, true, field)
      return text === plain ? value : new Written(`withVariables(${code(text)})`)
    })
  const written = (given: Declared & SetUpProgram): unknown => {
    const program: Declared = withoutMarks(given)
    const { file, cwd, envFile, valuesFrom, preload, setUp } = program
    const paths = (files: Files): Files =>
      typeof files === 'string' ? fromScenario(files) : files.map(fromScenario)
    const fields = withoutEmpty({
      ...program,
      ...conceal(program.args && { args: program.args }),
      file: fromScenario(file),
      ...(cwd && { cwd: fromScenario(cwd) }),
      ...(envFile && { envFile: paths(envFile) }),
      ...(valuesFrom && { valuesFrom: paths(valuesFrom) }),
      ...(preload && { preload: preload.map(fromScenario) }),
      ...(setUp && { setUp: setUp.map(written) }),
    })
    const value = Object.keys(fields).length === 1 ? fields.file : fields
    return given.isDisabled === true ? new Written(comment(code(value, 0, Infinity))) : value
  }
  const servers = [
    ...Object.entries(parts.programs).map(
      ([host, program]) => `    ${propertyKey(host)}: ${code(written(program), 4)},`,
    ),
    ...companions.map((one) => `    ${propertyKey(one.name)}: ${one.text},`),
  ]
  const given = withoutEmpty({
    env: conceal(env),
    files: filesFor(companions),
    ...(atLocalhost && { localhost: 'reachable' }),
    forward,
  })
  const options = Object.keys(given).length === 0 ? '' : `, ${code(given, 2)}`
  const hasVisitors = requests.length > 0
  const expects = Object.keys(expected).length > 0
  const checks = [
    'staysUp()',
    ...(hasVisitors ? ['answersEveryRequest()', 'recovers({ within: 60_000 })'] : []),
    ...(expects ? [`smokeTest(${code(expected, 2)})`] : []),
  ]
  const visitors = parts.flow
    ? `visitorsOf(${code(fromScenario(parts.flow))})`
    : `visitors(${code(conceal(requests), 2, 60)}, { mustSucceed: true })`
  const clients = hasVisitors ? `  clients: ${visitors},\n` : ''
  const imports = [
    ...companions.map(({ imported }) => imported),
    ...(parts.flow ? ["import { visitorsOf } from 'seedbed/races'"] : []),
  ]
  return `// Written by \`seedbed ${command}\`. This is an ordinary scenario: edit it and add your own checks.
${notes.map((note) => `${comment(`Note: ${note.split('\n', 1)[0]}.`)}\n`).join('')}import { nemesis, recovers, scenario, seconds } from 'seedbed'
import { answersEveryRequest, inProductionWith, programs, ${expects ? 'smokeTest, ' : ''}staysUp${parts.flow ? '' : ', visitors'}${writer.variables ? ', withVariables' : ''} } from 'seedbed/node'
${[...new Set(imports.map((line) => `${line}\n`))].join('')}
export default scenario({
  name: ${code(name)},
  servers: programs({
${servers.join('\n')}
  }${options}),
${clients}  faults: nemesis(),
  faultModel: inProductionWith({ crowds: true, quietTimes: true, reconnects: true }),
  duration: seconds(${duration}),
  checks: [${checks.join(', ')}],
${parts.untested ? `  untested: ${code(parts.untested, 2)},\n` : ''}})
`
}

const withoutMarks = ({
  isDisabled: _disabled,
  isOptional: _optional,
  ...step
}: SetUpProgram): SetUpProgram => step

const withoutEmpty = (fields: object): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(fields).filter(
      ([, value]) => typeof value !== 'object' || Object.keys(value as object).length > 0,
    ),
  )
