import { InputError, isObject } from '../../engine/input/index.js'
import { type Fields, fieldsOf, textIn } from './operation.js'
import type { Document } from './references.js'
import type { ScriptedRequest } from './steps.js'
import { type Program, programOf } from './written/expressions.js'
import { NamedFiles } from './written/files.js'
import { pairsIn, requestOf, urlOf } from './written/postman-request.js'
import { constantsIn } from './written/scripts.js'

/** The API of Postman wraps what its app exports. */
const unwrapped = (value: unknown): Fields =>
  fieldsOf(fieldsOf(value).collection ?? fieldsOf(value).environment ?? value)

export const isCollection = (value: unknown): boolean =>
  'item' in unwrapped(value) || textIn(fieldsOf(unwrapped(value).info).schema).includes('postman')

/** Returns the variables of an environment of Postman; undefined for other documents. */
export function environmentIn(value: unknown): Map<string, string> | undefined {
  const { values } = unwrapped(value)
  return Array.isArray(values) ? new Map(pairsIn(values)) : undefined
}

interface Script {
  readonly isBefore: boolean
  /** Undefined if it is not JavaScript. */
  readonly program: Program | undefined
}

const scriptsOf = (events: unknown): Script[] =>
  [events ?? []]
    .flat()
    .map(fieldsOf)
    .filter(({ disabled }) => disabled !== true)
    .flatMap(({ listen, script }) => {
      const text = [fieldsOf(script).exec ?? script].flat().map(textIn).join('\n')
      return text.trim() === '' ? [] : [{ isBefore: listen === 'prerequest', program: programOf(text) }]
    })

/**
 * Returns the requests of a collection of version 2.0 or 2.1.
 *
 * @param folder - the folder of the service
 * @throws InputError when it is invalid
 */
export function readCollection(
  { name, value, file }: Document,
  folder: string,
  environment: ReadonlyMap<string, string>,
): { steps: ScriptedRequest[]; notes: string[] } {
  const steps: ScriptedRequest[] = []
  const unsupported = new Set<string>()
  const files = new NamedFiles(file, folder)
  let hasScripts = false
  /** The constants that the scripts of earlier requests have set. */
  let constants = new Map<string, string>()
  const walk = (
    item: unknown,
    keys: string,
    inherited: unknown,
    outer: (key: string) => string | undefined,
    outerScripts: readonly Script[],
  ): void => {
    const place = `${name}, at ${keys || 'item'}`
    if (!isObject(item)) throw new InputError(place, 'expected a request or a folder')
    const own = new Map(pairsIn(item.variable))
    const declared = (key: string): string | undefined =>
      environment.get(key) || (own.get(key) ?? outer(key) ?? environment.get(key))
    const request = typeof item.request === 'string' ? { url: item.request } : fieldsOf(item.request)
    const stated = request.auth ?? item.auth
    const auth = isObject(stated) && stated.type !== 'inherit' ? stated : inherited
    // The scripts of the collection and of folders run for each request in them.
    const scripts = [...outerScripts, ...scriptsOf(item.event)]
    hasScripts ||= scripts.length > 0
    if (scripts.some(({ program }) => program === undefined)) unsupported.add('scripts with syntax errors')
    if (item.request === undefined) {
      if (!Array.isArray(item.item)) throw new InputError(place, 'expected `request`, or a list in `item`')
      return item.item.forEach((one, i) =>
        walk(one, `${keys && `${keys}.`}item[${i}]`, auth, declared, scripts),
      )
    }
    // The app saves a new request without a URL.
    if (urlOf(request.url) === '') return void unsupported.add('requests without a URL')
    const [before, after] = [true, false].map((side) =>
      scripts.flatMap(({ isBefore, program }) => (isBefore === side && program ? [program] : [])),
    )
    const known = new Map([...constants, ...constantsIn(before)])
    constants = new Map([...known, ...constantsIn(after)])
    steps.push({
      ...requestOf(request, fieldsOf(auth), { place, files, unsupported }),
      declared: (key) => known.get(key) ?? declared(key),
      before,
      after,
    })
  }
  walk(unwrapped(value), '', undefined, () => undefined, [])
  if (steps.length === 0) throw new InputError(`${name}, at item`, 'there is no request')
  const notes = [
    ...(hasScripts
      ? [`${name}: its scripts do not run; seedbed only works out the variables and headers that they set`]
      : []),
    ...files.notes(name),
    ...[...unsupported].map((what) => `${name}: ${what} are not used`),
  ]
  return { steps, notes }
}
