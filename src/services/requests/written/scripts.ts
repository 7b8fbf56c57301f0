/** Follows the scripts of Postman and of the HTTP Client of JetBrains as far as they set variables and headers. */
import { fieldsOf, jsonIn, textIn } from '../operation.js'
import type { HttpAnswer, HttpRequest } from '../source.js'
import { builtIns, type Callable, isUnknown, pure, UNKNOWN } from './built-ins.js'
import { Evaluation, type Program } from './expressions.js'

/** The variables, headers and answer to which a script has access. */
export interface Surroundings {
  get(name: string): unknown
  /** @param value - may be unknown */
  set(name: string, value: unknown, isCertain: boolean): void
  unset?(name: string): void
  /** Returns a text with the values of its variables. */
  readonly fill?: (text: string) => string
  readonly addHeader?: (name: string, value: string) => void
  /** Returns a random number from 0 to below 1. */
  readonly chance?: () => number
  readonly exchange?: Exchange | undefined
}

export interface Exchange {
  readonly request: HttpRequest
  readonly answer: HttpAnswer
}

export const headerIn = ({ headers }: Pick<HttpAnswer, 'headers'>, name: string): string | undefined =>
  [Object.hasOwn(headers, name.toLowerCase()) ? headers[name.toLowerCase()] : undefined].flat()[0]

export function follow(scripts: readonly Program[], around: Surroundings): void {
  for (const script of scripts) {
    const evaluation = new Evaluation()
    evaluation.run(script, { ...builtIns(around.chance), ...globalsOf(around, evaluation) })
  }
}

/** Returns the texts, numbers and booleans that scripts always give their variables. */
export function constantsIn(scripts: readonly Program[]): Map<string, string> {
  const constants = new Map<string, string>()
  follow(scripts, {
    get: () => UNKNOWN,
    set(name, value, isCertain) {
      const text = textIn(value)
      if (isCertain && text !== '' && !text.includes(`{{${name}}}`)) constants.set(name, text)
    },
  })
  return constants
}

/** Returns an object whose other members are unknown, and not undefined. */
const partial = (members: object): object => new Proxy(members, { has: () => true })

/** All scopes of variables are one here: the last value counts. */
function globalsOf(around: Surroundings, evaluation: Evaluation): Record<string, unknown> {
  const get = pure((name) => around.get(String(name)))
  const set: Callable = (name, value) =>
    void (typeof name === 'string' && around.set(name, value, !evaluation.isUncertain))
  const unset = pure((name) => evaluation.isUncertain || around.unset?.(String(name)))
  const has = (name: unknown): unknown => (isUnknown(get(name)) ? UNKNOWN : get(name) !== undefined)
  const scope = partial({
    get,
    set,
    has,
    unset,
    clear: unset,
    replaceIn: around.fill ? pure(around.fill) : UNKNOWN,
  })
  const test: Callable = (_, body) => typeof body === 'function' && (body as Callable)(UNKNOWN)
  const add = pure((header: unknown, value: unknown) => {
    const pair = typeof header === 'string' ? /^([^:]*):? *(.*)/.exec(header)!.slice(1) : []
    const { key = pair[0], value: text = value ?? pair[1] } = fieldsOf(header)
    around.addHeader?.(textIn(key).toLowerCase(), textIn(text))
  })
  const sent = around.exchange?.request.body ?? UNKNOWN
  const {
    ofPostman = UNKNOWN,
    ofJetBrains = UNKNOWN,
    header = UNKNOWN,
    ...older
  } = around.exchange ? answerOf(around.exchange.answer) : {}
  return {
    ...older,
    pm: partial({
      variables: scope,
      environment: scope,
      collectionVariables: scope,
      globals: scope,
      test,
      response: ofPostman,
      request: partial({
        headers: partial({ add, upsert: add }),
        addHeader: add,
        body: partial({ raw: sent }),
      }),
    }),
    postman: partial({
      setEnvironmentVariable: set,
      setGlobalVariable: set,
      getEnvironmentVariable: get,
      getGlobalVariable: get,
      getResponseHeader: header,
    }),
    client: partial({ global: scope, test }),
    request: partial({ variables: scope, environment: scope, data: sent }),
    response: ofJetBrains,
  }
}

function answerOf(answer: HttpAnswer): Record<string, unknown> {
  const { text, status, httpStatus: code = status } = answer
  const header = pure((name) => headerIn(answer, String(name)))
  return {
    header,
    responseBody: text,
    responseCode: partial({ code }),
    ofPostman: partial({
      code,
      json: pure(() => JSON.parse(text)),
      text: () => text,
      headers: partial({ get: header, has: pure((name) => header(name) !== undefined) }),
    }),
    ofJetBrains: partial({ status: code, body: jsonIn(text) ?? text, headers: partial({ valueOf: header }) }),
  }
}
