/** The variables whose values no output may show. */
import { shareAcrossCopies } from '../../engine/input/copies.js'
import { listSecretParts, type SecretPart } from './classify.js'

/** The source of a variable that seedbed's own process has. */
export const ENVIRONMENT = 'the environment'
/** The source of a variable in the option `env` of a program or a member. */
export const SCENARIO = 'the scenario'

/** The source of a variable that the user gives to a command. A replay reads it from the environment. */
export const COMMAND_LINE = '--env'

export interface Variable {
  readonly name: string
  readonly value: string
  /** Where a replay finds the value: `ENVIRONMENT`, `SCENARIO`, `COMMAND_LINE` or a file. Undefined if it cannot, as for a value that a program sets. */
  readonly source: string | undefined
}

/** Node's `process`, before a simulation replaces it. Only output and stored files depend on it, never a run. */
const host = Reflect.get(globalThis, 'process') as { readonly env: Environment; cwd?(): string } | undefined
type Environment = Readonly<Record<string, string | undefined>>
const workingFolder = host?.cwd?.() ?? ''

/** A program may set a new secret in each run. */
const MAX_VARIABLES_WITHOUT_SOURCE = 100

/** The variables of this thread. */
const state = shareAcrossCopies('secret-variables', {
  /** The environment, as it was last read. */
  environment: new Map<string, Variable>(),
  /** The variables of the scenarios, including those that are no secrets here: they may have been when a failure was stored. */
  declared: new Map<string, Variable>(),
  withoutSource: new Map<string, Variable>(),
  /** It grows with each change of these. */
  version: 0,
})

/** Returns the secrets in the value of a variable. */
export const listSecretsOf = ({ name, value, source }: Variable): SecretPart[] =>
  listSecretParts(name, value, ![ENVIRONMENT, SCENARIO, undefined].includes(source), workingFolder)

/** Conceals the value of a variable in all later output of this thread, if it is a secret. */
export function declareVariable(variable: Variable): void {
  const { name, value, source } = variable
  const known = source === undefined ? state.withoutSource : state.declared
  const key = `${source}\n${name}\n${value}`
  if (known.has(key) || (source === undefined && listSecretsOf(variable).length === 0)) return
  known.set(key, variable)
  if (source === undefined && known.size > MAX_VARIABLES_WITHOUT_SOURCE)
    known.delete(known.keys().next().value!)
  state.version++
}

/** @param source - as in `Variable` */
export function declareVariables(values: Iterable<readonly [string, unknown]>, source: string): void {
  for (const [name, value] of values) if (typeof value === 'string') declareVariable({ name, value, source })
}

/** Returns the variables that this thread does not have from its environment, for another thread. */
export const listDeclaredVariables = (): Variable[] => [
  ...state.declared.values(),
  ...state.withoutSource.values(),
]

export const getVariablesVersion = (): number => state.version

export function copyEnvironment(): Environment {
  try {
    return { ...host?.env }
  } catch (error) {
    // Without the permission of Deno, no code can read a secret.
    if ((error as Error).name === 'NotCapable') return {}
    throw error
  }
}

/** Reads the environment again, because a test or dotenv may have changed it. A former value stays concealed. */
export function readEnvironment(): void {
  const env = copyEnvironment()
  for (const [name, variable] of state.environment) {
    if (env[name] === variable.value) continue
    state.environment.delete(name)
    state.version++
    declareVariable({ ...variable, source: undefined })
  }
  for (const name of Object.keys(env)) {
    if (state.environment.has(name) || env[name] === undefined) continue
    state.environment.set(name, { name, value: String(env[name]), source: ENVIRONMENT })
    state.version++
  }
}

/** Returns all variables. Of several with one value, a stored file refers to the first. */
export function listVariables(): Variable[] {
  const ofEnvironment = [...state.environment.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
  const declared = [...state.declared.values()]
  return [
    ...ofEnvironment,
    ...declared.filter(({ source }) => source !== SCENARIO),
    ...declared.filter(({ source }) => source === SCENARIO),
    ...state.withoutSource.values(),
  ]
}
