/**
 * Replaces secrets in stored data by references such as `${API_TOKEN}`, and restores them. A reference names the steps that lead from the
 * variable to the text, as in `${DATABASE_URL|password|base64}`.
 */
import { InputError } from '../input-error.js'
import { cacheFilter, getFilter, toName } from './conceal.js'
import {
  type Encoding,
  ESCAPES,
  getPassword,
  parseBasicCredentials,
  RECODINGS,
  toBase64,
  toUrlComponent,
} from './encodings.js'
import { mapScalars, type Secret, type SecretFilter } from './secret-filter.js'
import {
  COMMAND_LINE,
  declareVariable,
  ENVIRONMENT,
  listVariables,
  readEnvironment,
  SCENARIO,
} from './variables.js'

/** The variables to which stored data refers: the source of each, by its name. */
export type VariableSources = Readonly<Record<string, string>>

const REFERENCE = /\$\{([\w.#-]+)((?:\|[\w.:%-]+)*)\}/g
/** A reference with this step stands for its own text without the step. */
const LITERAL = '|literal'
const NUMBER = '|number'

const STEPS: Readonly<Record<string, Encoding>> = { password: getPassword, ...RECODINGS, ...ESCAPES }

function applyStep(text: string, step: string): string {
  if (Object.hasOwn(STEPS, step)) return STEPS[step](text)
  if (step.startsWith('basic:')) return toBase64(`${unescape(step.slice('basic:'.length))}:${text}`)
  const [range, from, to] = /^(\d+)-(\d+)$/.exec(step) ?? []
  if (range !== undefined) return text.slice(Number(from), Number(to))
  throw new InputError('', `a reference to a variable has the unknown step "${step}"`)
}

const applySteps = (value: string, steps: string): string =>
  steps.split('|').slice(1).reduce(applyStep, value)

/** Returns the steps that give a found text, or else a text with the same meaning. */
function findSteps(value: string, found: string): string {
  const basic = `|basic:${toUrlComponent(parseBasicCredentials(found)?.user ?? '')}`
  const optional = (names: readonly string[]): string[] => ['', ...names.map((name) => `|${name}`)]
  const escapes = optional([...Object.keys(ESCAPES), 'json|json', 'json|url', 'url|url'])
  const candidates = optional(['password'])
    .flatMap((part) => [...optional(Object.keys(RECODINGS)), basic].map((recoding) => part + recoding))
    .flatMap((steps) => escapes.map((escape) => steps + escape))
    .map((steps) => ({ steps, text: applySteps(value, steps) }))
  const whole = candidates.find(({ text }) => text === found)
  const { steps = '', text = '' } = whole ?? candidates.find(({ text }) => text.includes(found)) ?? {}
  const at = text.indexOf(found)
  return whole !== undefined || at === -1 ? steps : `${steps}|${at}-${at + found.length}`
}

const getStoredFilter = /* @__PURE__ */ cacheFilter(({ source }) => source !== undefined)
const getOuterFilter = /* @__PURE__ */ cacheFilter(
  ({ source }) => source !== undefined && source !== SCENARIO,
)

/** Writes references in place of secrets, and collects their variables. */
export class ReferenceWriter {
  private readonly filter: SecretFilter
  private readonly sources = new Map<string, string>()
  private readonly references = new Map<string, string>()

  /** @param isScenario - whether the output is the text of a scenario, which may state its own variables */
  constructor(isScenario = false) {
    this.filter = isScenario ? getOuterFilter() : getStoredFilter()
  }

  /** The variables of all references so far, or undefined if there are none. */
  get variables(): VariableSources | undefined {
    return this.sources.size === 0 ? undefined : Object.fromEntries(this.sources)
  }

  /** @param isExact - whether to leave the pieces of a secret. The input of a run must not depend on a variable by chance */
  concealText(text: string, isExact = false, field = ''): string {
    return this.filter.replaceInField(text, field, (secret, found) => this.refer(secret, found), isExact)
  }

  private refer({ id, source, value }: Secret, found: string): string {
    this.sources.set(id, source!)
    const key = `${id}\n${found}`
    if (!this.references.has(key)) this.references.set(key, `\${${id}${findSteps(value, found)}}`)
    return this.references.get(key)!
  }
}

/** Marks the text that only looks like a reference. */
export const escapeReferences = (text: string): string =>
  text.replace(REFERENCE, (whole) => `${whole.slice(0, -1)}${LITERAL}}`)

/** Returns the value of a variable: from its former source if possible, else from any other. */
function findValue(id: string, source: string | undefined): string | undefined {
  const name = id.replace(/#\d+$/, '')
  const all = listVariables().filter(
    (one) => one.name === name && one.source !== undefined && one.value !== '',
  )
  const values = [...new Set(all.map(({ value }) => value))]
  const ofSource = all.filter((one) => one.source === source).map(({ value }) => value)
  // One source has several values if it gives each program its own.
  const position = Number(/#(\d+)$/.exec(id)?.[1] ?? 1) - 1
  return ofSource.length === 1 ? ofSource[0] : (values.at(position) ?? values.at(0))
}

/**
 * Returns the value of a variable, and marks that value as private.
 *
 * @throws InputError if the variable is not set
 */
function requireValue(id: string, source: string | undefined): string {
  const name = id.replace(/#\d+$/, '')
  const value = findValue(id, source)
  if (value === undefined) {
    const origin = source === undefined || source === ENVIRONMENT ? '' : `, which came from ${source}`
    throw new InputError('', `the variable ${name} is not set. Set it to the secret value${origin}`)
  }
  if (source !== ENVIRONMENT && source !== SCENARIO)
    declareVariable({ name, value, source: source ?? COMMAND_LINE })
  return value
}

function replaceReferences(text: string, valueOf: (id: string) => string | undefined): string {
  return text.replace(REFERENCE, (whole, id: string, steps: string) => {
    if (steps.endsWith(LITERAL)) return `${whole.slice(0, -1 - LITERAL.length)}}`
    const value = valueOf(id)
    return value === undefined ? whole : applySteps(value, steps.replace(NUMBER, ''))
  })
}

/**
 * Returns stored data with the current values of its variables.
 *
 * @throws InputError naming a variable that is not set
 */
function revealData<T>(data: T, variables: VariableSources): T {
  readEnvironment()
  const values = new Map(Object.entries(variables).map(([id, source]) => [id, requireValue(id, source)]))
  return mapScalars(data, (value) => {
    if (typeof value === 'number') return value
    const text = replaceReferences(value, (id) => values.get(id))
    return value.endsWith(`${NUMBER}}`) && text !== '' && Number.isFinite(Number(text)) ? Number(text) : text
  })
}

/** Restores the references of a file that lists no variables. A reference stays unless its variable has a secret. */
export function revealKnownSecrets(text: string): string {
  const filter = getStoredFilter()
  return replaceReferences(text, (id) => {
    const value = findValue(id, undefined)
    return value && filter.replaceInField(value, 'password', () => '') !== value ? value : undefined
  })
}

/**
 * Replaces each `${NAME}` in a text by the value of that environment variable, and keeps this value out of all output.
 *
 * @throws InputError naming a variable that is not set
 *
 * @example
 * ```ts
 * import { withVariables } from 'seedbed/node'
 * process.env.SHOP_LOGIN = 'a-made-up-value-1'
 * withVariables('Bearer ${SHOP_LOGIN}') // => 'Bearer a-made-up-value-1'
 * ```
 * @public
 */
export function withVariables(text: string): string {
  readEnvironment()
  return replaceReferences(text, (id) => requireValue(id, undefined))
}

/** A JSON object with references in place of its secrets. */
export type Concealed<T> = T & { readonly variables?: VariableSources | undefined }

/** Returns a JSON object with references, and with the field `variables` if it has any. */
export function concealRecord<T extends object>(record: T): Concealed<T> {
  if (getFilter().isEmpty) return record
  const writer = new ReferenceWriter()
  const concealed = mapScalars(record, (value, field, isInput) => {
    if (typeof value === 'string') return writer.concealText(escapeReferences(value), isInput, field)
    const text = writer.concealText(String(value), true, field)
    return /^\$\{[^{}|]*\}$/.test(text) ? `${text.slice(0, -1)}${NUMBER}}` : value
  })
  const { variables } = writer
  const filter = getFilter()
  // A result may also have a secret that a program has loaded itself. No replay needs it, or can restore it.
  const stored = mapScalars(variables === undefined ? record : concealed, (value, field, isInput) =>
    isInput || typeof value === 'number' ? value : filter.replaceInField(value, field, toName),
  )
  return variables === undefined ? stored : { ...stored, variables }
}

/** Undoes `concealRecord`. @throws InputError naming a variable that is not set */
export function revealRecord<T extends object>(stored: Concealed<T>): T {
  const { variables, ...record } = stored
  return variables === undefined ? stored : revealData(record as T, variables)
}
