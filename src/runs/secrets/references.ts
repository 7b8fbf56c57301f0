/**
 * Replaces secrets in stored data by references such as `${API_TOKEN}`, and restores them. A reference names the steps that lead from the
 * variable to the text, as in `${DATABASE_URL|password|base64}`.
 */
import { InputError } from '../../engine/input/input-error.js'
import { applyFormerStep } from '../../stored/reference-steps.js'
import { getFilter } from './conceal.js'
import { findCredentials } from './credentials.js'
import {
  BYTE_ENCODINGS,
  type Encoding,
  ESCAPES,
  getPassword,
  toBytes,
  toNumbers,
  VARIANTS,
} from './encodings.js'
import { type Match, replaceMatches } from './finder.js'
import { type Bytes, type BytesType, mapScalars } from './map-scalars.js'
import { type Secret, toName } from './secret-filter.js'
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
/** Matches the last step of a reference that stands for a value of another type than string. */
const TYPE_STEP = /\|(latin1:)?(number|Buffer|Uint8Array|array|object)(?=\}?$)/

const STEPS: Readonly<Record<string, Encoding>> = { password: getPassword, ...VARIANTS, ...ESCAPES }

/** Returns a text as the argument of a step. */
const toArgument = (text: string): string =>
  escape(text).replace(/[@*+/]/g, (character) => `%${BYTE_ENCODINGS.hex(character)}`)

/** @param reveal - restores the references within the argument of a step */
function applyStep(text: string, step: string, reveal: Encoding): string {
  if (Object.hasOwn(STEPS, step)) return STEPS[step](text)
  const [kind, first, second] = step.split(':').map(unescape)
  if (Object.hasOwn(BYTE_ENCODINGS, kind)) return BYTE_ENCODINGS[kind](toBytes(text))
  if (kind === 'latin1' && Object.hasOwn(BYTE_ENCODINGS, first)) return BYTE_ENCODINGS[first](text)
  if (kind === 'between') return first + text + reveal(second)
  if (/^\d+-\d+$/.test(step)) return text.slice(...step.split('-').map(Number))
  const result = (kind === 'part' && findCredentials(text).get(first)) || applyFormerStep(text, kind, first)
  if (result !== undefined) return result
  if (kind === 'part') throw new InputError('', `its value must contain the credential "${first}"`)
  throw new InputError('', `its reference has the unknown step "${step}"`)
}

const applySteps = (value: string, steps: string, reveal: Encoding = String): string =>
  steps
    .split('|')
    .slice(1)
    .reduce((text, step) => applyStep(text, step, reveal), value)

const optional = (names: readonly string[]): string[] => ['', ...names.map((name) => `|${name}`)]
const ESCAPE_STEPS = /* @__PURE__ */ optional([
  ...Object.keys(ESCAPES),
  ...['json|json', 'json|url', 'url|url', 'json|bytes', 'json|json|bytes'],
])

/** Returns the steps that give a found text, or else a text with the same meaning. */
function findSteps(secret: Secret, found: string): string {
  const candidates = [...new Set([secret.steps, ''])]
    .flatMap((part) => optional(Object.keys(VARIANTS)).map((variant) => part + variant))
    .map((steps) => ({ steps, text: applySteps(secret.value, steps) }))
    .flatMap(({ steps, text }) =>
      ESCAPE_STEPS.map((escape) => ({ steps: steps + escape, text: applySteps(text, escape) })),
    )
  const whole = candidates.find(({ text }) => text === found)
  const { steps = secret.steps, text = '' } =
    whole ?? candidates.find(({ text }) => text.includes(found)) ?? {}
  const at = text.indexOf(found)
  return whole !== undefined || at === -1 ? steps : `${steps}|${at}-${at + found.length}`
}

/** Returns the step that encodes bytes. A text in ASCII is taken for UTF-8, which matters if its variable gets another value. */
const toEncodingStep = (bytes: string, encoding: string): string =>
  toBytes(bytes) === bytes ? `|${encoding}` : `|latin1:${encoding}`

/** Returns the steps whose digits for some bytes agree longest with a found text, and the number of these digits. */
function findEncoding(bytes: string, found: string): { steps: string; text: string; length: number } {
  return Object.keys(BYTE_ENCODINGS)
    .flatMap((name) => optional(['url', 'upper']).map((step) => toEncodingStep(bytes, name) + step))
    .map((steps) => {
      const text = applySteps(bytes, steps)
      let length = 0
      while (length < text.length && text[length] === found[length]) length++
      return { steps, text, length }
    })
    .reduce((best, one) =>
      best.text !== found && (one.length > best.length || one.text === found) ? one : best,
    )
}

/** Writes references in place of secrets, and collects their variables. */
export class ReferenceWriter {
  private readonly filter = getFilter()
  private readonly sources = new Map<string, string>()
  private readonly references = new Map<string, string>()

  /** @param isScenario - whether the output is the text of a scenario, which may state its own variables */
  constructor(private readonly isScenario = false) {}

  /** The variables of all references so far, or undefined if there are none. */
  get variables(): VariableSources | undefined {
    return this.sources.size === 0 ? undefined : Object.fromEntries(this.sources)
  }

  /** @param isInput - whether it is the input of a run. That must not depend on a variable by chance, so pieces of a secret stay */
  concealText(text: string, isInput = false, field = ''): string {
    const search = { isExact: isInput, isWanted: isInput ? this.isRestorable : undefined }
    return replaceMatches(text, this.filter.findInField(text, field, search), this.refer)
  }

  /** Returns the reference that replaces bytes, or undefined if they have no secret. */
  concealBytes({ text, type }: Bytes, isInput: boolean): string | undefined {
    const search = { isBytes: true, isExact: isInput, isWanted: isInput ? this.isRestorable : undefined }
    const matches = this.filter.find(text, search)
    return matches.length === 0 ? undefined : this.referToBytes(text, matches, toEncodingStep(text, type))
  }

  /** A replay cannot restore a secret that a program has loaded itself. */
  private readonly isRestorable = ({ source }: Secret): boolean =>
    source !== undefined && !(this.isScenario && source === SCENARIO)

  /** Returns a reference that gives the found text, or else the same data in another notation. */
  private readonly refer = ({ of: secret, decoded }: Match<Secret>, found: string): string => {
    if (secret.source === undefined) return toName(secret)
    this.sources.set(secret.id, secret.source)
    if (decoded === undefined) {
      const key = `${secret.id}\n${found}`
      if (!this.references.has(key)) this.references.set(key, `\${${secret.id}${findSteps(secret, found)}}`)
      return this.references.get(key)!
    }
    const { bytes, matches } = decoded
    const { steps, text, length } = findEncoding(bytes, found)
    // Letters after the encoded bytes may have joined them. They stay as they are.
    const ofSecrets = applySteps(bytes.slice(0, matches.at(-1)!.to), steps).replace(/.?(?:=|%3D)*$/, '')
    if (text === found || length < ofSecrets.length) return this.referToBytes(bytes, matches, steps)
    return this.referToBytes(bytes, matches, `${steps}|0-${length}`) + found.slice(length)
  }

  /** Returns one reference for bytes with secrets. Its step `between` has the other bytes, and the references to further secrets. */
  private referToBytes(bytes: string, matches: readonly Match<Secret>[], steps: string): string {
    const before = bytes.slice(0, matches[0].from)
    const rest = replaceMatches(bytes, matches, this.refer, escapeReferences).slice(
      escapeReferences(before).length,
    )
    const [, first, after] = /^(.*?)\}(.*)$/s.exec(rest)!
    return `${first}${before + after === '' ? '' : `|between:${toArgument(before)}:${toArgument(after)}`}${steps}}`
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

/** @param isRequired - whether a value that does not fit the steps of its reference is an error. Otherwise the reference stays */
function replaceReferences(
  text: string,
  valueOf: (id: string) => string | undefined,
  isRequired = true,
): string {
  return text.replace(REFERENCE, (whole, id: string, steps: string) => {
    if (steps.endsWith(LITERAL)) return `${whole.slice(0, -1 - LITERAL.length)}}`
    const value = valueOf(id)
    if (value === undefined) return whole
    try {
      return applySteps(value, steps.replace(TYPE_STEP, ''), (inner) =>
        replaceReferences(inner, valueOf, isRequired),
      )
    } catch (error) {
      if (!isRequired) return whole
      throw new InputError('', `the variable ${id} cannot be used: ${(error as Error).message}`)
    }
  })
}

const bufferClass = Reflect.get(globalThis, 'Buffer') as { from(bytes: ArrayBufferLike): unknown } | undefined

const FROM_BYTES: Readonly<Record<BytesType, (bytes: Uint8Array) => unknown>> = {
  Buffer: (bytes) => bufferClass?.from(bytes.buffer) ?? bytes,
  Uint8Array: (bytes) => bytes,
  array: (bytes) => [...bytes],
  object: (bytes) => Object.fromEntries(bytes.entries()),
}

/** Returns the value for a revealed text, with the type that the last step of its reference names. */
function toType(text: string, reference: string): unknown {
  const [, latin1, type] = (/^\$\{[^{}]*\}$/.test(reference) && TYPE_STEP.exec(reference)) || []
  if (type === undefined || text === reference) return text
  if (type === 'number') return text !== '' && Number.isFinite(Number(text)) ? Number(text) : text
  return FROM_BYTES[type as BytesType](Uint8Array.from(toNumbers(latin1 ? text : toBytes(text))))
}

/** Restores the references of a file that lists no variables. A reference stays unless its variable has a secret. */
export function revealKnownSecrets(text: string): string {
  const filter = getFilter()
  return replaceReferences(text, (id) => {
    const value = findValue(id, undefined)
    return value && filter.findInField(value, 'password').length > 0 ? value : undefined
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
  const conceal = (escapeText: Encoding): T =>
    mapScalars(
      record,
      (value, field, isInput) => {
        if (typeof value === 'string') return writer.concealText(escapeText(value), isInput, field)
        const text = writer.concealText(String(value), true, field)
        return /^\$\{[^{}]*\}$/.test(text) ? `${text.slice(0, -1)}|number}` : value
      },
      (bytes, _field, isInput) => writer.concealBytes(bytes, isInput),
    )
  const concealed = conceal(escapeReferences)
  const { variables } = writer
  if (variables !== undefined) return { ...concealed, variables }
  // Without the field `variables`, nothing undoes the escapes.
  return concealed === record ? record : conceal(String)
}

/**
 * Undoes `concealRecord` with the current values of the variables. Only the input of a run needs them: a message keeps the reference to a
 * variable that is not set.
 *
 * @throws InputError naming a variable that the input needs, and that is not set
 */
export function revealRecord<T extends object>(stored: Concealed<T>): T {
  const { variables, ...record } = stored
  if (variables === undefined) return stored
  readEnvironment()
  return mapScalars(record as T, (value, _field, isInput) => {
    if (typeof value === 'number') return value
    const valueOf = (id: string): string | undefined =>
      Object.hasOwn(variables, id) && (isInput || findValue(id, variables[id]) !== undefined)
        ? requireValue(id, variables[id])
        : undefined
    return toType(replaceReferences(value, valueOf, isInput), value)
  })
}
