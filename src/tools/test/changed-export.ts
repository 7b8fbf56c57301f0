/** Finds a spy or a changed setting in a module with many exports. It is much faster than `readExportedState`, because it reads few closures. */
import { findScope, getSource, listWords } from '../../runs/search/reflection/closures.js'
import { isObjectOrFunction } from '../../engine/input/is-object.js'
import { isModule, type ScopeInspector } from '../../runs/search/reflection/scopes.js'
import { isSpy } from '../../runs/search/reflection/exported-state.js'

const MAX_OBJECTS = 2000
const MAX_CLOSURES = 20
const UNREADABLE = Symbol('unreadable')
const IGNORED_KEYS = /^(__|cov_|(name|length|arguments|caller|constructor|exports|module|require)$)/

/** The values at one path in all copies of a module. The test's copy is first. */
type Copies = readonly unknown[]
type Entry = readonly [path: string, Copies]

/**
 * Returns the path of a spy, or of a value in which only the test's copy differs. Counters and caches also differ among the other copies.
 *
 * @param names - the exports to compare. Default: all
 */
export function findChangedExport(
  copies: Copies,
  scopes: ScopeInspector,
  names?: readonly string[],
): string | undefined {
  const queue: Entry[] = names ? listFields('', copies, names) : [['', copies]]
  const seen = new Set<unknown>([process.env])
  let closures = 0
  for (const [path, values] of queue) {
    const [own, ...others] = values
    if (others.includes(own) || seen.has(own)) continue
    if (isSpy(own) || differsOnlyInTest(values)) return path
    if (seen.size > MAX_OBJECTS || !values.every(hasComparableFields)) continue
    seen.add(own)
    queue.push(...listFields(path, values, Object.getOwnPropertyNames(own).slice(0, MAX_OBJECTS)))
    if (values.every(mayAssign) && closures++ < MAX_CLOSURES) queue.push(...listVariables(values, scopes))
  }
  return undefined
}

function differsOnlyInTest(values: Copies): boolean {
  const [own, first, ...others] = values.map((value) =>
    isObjectOrFunction(value) ? typeof value : String(value),
  )
  return own !== first && others.every((other) => other === first)
}

const hasComparableFields = (value: unknown): boolean =>
  typeof value === 'function' || /Object|Module/.test(Object.prototype.toString.call(value))

const mayAssign = (value: unknown): boolean => /[^=!<>]=[^=>]|assign\(/.test(getSource(value))

const listFields = (path: string, holders: Copies, keys: readonly string[]): Entry[] =>
  keys
    .filter((key) => !IGNORED_KEYS.test(key))
    .map((key): Entry => [path ? `${path}.${key}` : key, holders.map((one) => readField(one as object, key))])
    .filter(([, values]) => !values.includes(UNREADABLE))

/** Calls only the getters of compiled exports, because others may have side effects. */
function readField(holder: object, key: string): unknown {
  const field = Object.getOwnPropertyDescriptor(holder, key)
  if (isModule(holder)) return field ? holder[key] : UNREADABLE
  // Compilers differ in which functions have a prototype.
  return field?.get || (!field && (key === 'prototype' || key in holder)) ? UNREADABLE : field?.value
}

/** Lists the objects that a function uses, and the variables that it assigns. Constants may describe the machine, which differs in members. */
function listVariables(functions: Copies, scopes: ScopeInspector): Entry[] {
  const source = getSource(functions[0])
  const assigned = new Set(source.match(/(?<![\w$.])[\w$]+(?=\s*=[^=>])/g))
  const closures = functions.map((code) => scopes.closureOf(code as object).scopes)
  return [...listWords(source)].flatMap((name): Entry[] => {
    const holders = closures.map((all) => findScope(all, name))
    if (holders.includes(undefined) || IGNORED_KEYS.test(name)) return []
    const values = holders.map((scope) => scope![name])
    return assigned.has(name) || values.every(isObjectOrFunction) ? [[name, values]] : []
  })
}
