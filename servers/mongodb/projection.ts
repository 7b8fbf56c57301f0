import { fail } from './errors.js'
import { expression } from './expressions/expression.js'
import { isNumber } from './numbers.js'
import { elementQuery, positionIn } from './queries.js'
import type { Expression, Scope } from './scope.js'
import { namesOf } from './sort.js'
import { type Document, fieldOf, isDocument, isTrue, valueAt, withField } from './values.js'

/** The rule of a projection for one field: keep or remove it, shorten its array, compute it, or apply rules to its own fields. */
type Rule = boolean | { readonly shorten: (array: unknown[], root: Document) => unknown } | Expression | Tree
type Tree = Map<string, Rule>

export type Projection = (document: Document) => Document

/** Returns the paths of a projection with their values. `{ a: { b: 1 } }` means `{ 'a.b': 1 }`. */
const flattened = (fields: Document, prefix = ''): [string, unknown][] =>
  Object.entries(fields).flatMap(([name, value]): [string, unknown][] =>
    isDocument(value) && Object.keys(value)[0]?.startsWith('$') === false
      ? flattened(value, `${prefix}${name}.`)
      : [[prefix + name, value]],
  )

/** @param codes - those of the errors for a path that comes after, or before, a longer one */
function treeOf(rules: readonly (readonly [string, Rule])[], codes = [31_250, 31_249]): Tree {
  const root: Tree = new Map()
  for (const [path, rule] of rules) {
    const names = namesOf(path)
    let tree = root
    for (const name of names.slice(0, -1)) {
      const next = tree.get(name) ?? new Map<string, Rule>()
      if (!(next instanceof Map)) fail(codes[1], `Path collision at ${path}`)
      tree.set(name, next)
      tree = next
    }
    if (tree.has(names.at(-1)!)) fail(codes[0], `Path collision at ${path}`)
    tree.set(names.at(-1)!, rule)
  }
  return root
}

/** Keeps and removes fields, in the order of the document. */
function selected(value: unknown, tree: Tree, keepsOthers: boolean, root: Document): unknown {
  if (Array.isArray(value))
    return value.map((item) => selected(item, tree, keepsOthers, root)).filter((item) => item !== undefined)
  if (!isDocument(value)) return keepsOthers ? value : computes(tree) ? {} : undefined
  const kept = Object.entries(value).map(([name, item]): [string, unknown] => {
    const rule = tree.get(name) ?? keepsOthers
    if (rule instanceof Map) return [name, selected(item, rule, keepsOthers, root)]
    if (typeof rule === 'object') return [name, Array.isArray(item) ? rule.shorten(item, root) : item]
    return [name, rule === true ? item : undefined]
  })
  return Object.fromEntries(kept.filter(([, item]) => item !== undefined))
}

const computes = (rule: Rule): boolean =>
  typeof rule === 'function' || (rule instanceof Map && [...rule.values()].some(computes))

/** Adds the computed fields, in the order of the projection. */
function computed(value: unknown, tree: Tree, root: Document): unknown {
  if (Array.isArray(value)) return value.map((item) => computed(item, tree, root))
  let document = isDocument(value) ? value : {}
  for (const [name, rule] of tree)
    if (typeof rule === 'function') document = withField(document, name, rule(root))
    else if (rule instanceof Map && computes(rule))
      document = withField(document, name, computed(fieldOf(document, name), rule, root))
  return document
}

/** Returns a document with a value at a path. Other values on the way are replaced by documents. */
export function withNested(document: unknown, [name, ...rest]: readonly string[], value: unknown): Document {
  const outer = isDocument(document) ? document : {}
  return withField(outer, name, rest.length === 0 ? value : withNested(fieldOf(outer, name), rest, value))
}

/** Returns the stage `$addFields`. */
export function addition(fields: Document, scope: Scope): Projection {
  const tree = treeOf(
    flattened(fields).map(([path, value]) => [path, expression(value, scope)]),
    [40_176, 40_176],
  )
  return (document) => computed(document, tree, document) as Document
}

/**
 * Returns the projection of `find` or of the stage `$project`.
 *
 * @param filter - the filter of `find`, which has further operators such as `items.$`; undefined for the stage
 */
export function projection(fields: Document, scope: Scope, filter?: Document): Projection {
  let includes: boolean | undefined
  const rules = flattened(fields).map(([given, value]): [string, Rule] => {
    const path = filter === undefined ? given : given.replace(/\.\$$/, '')
    const rule = (filter && arrayRule(given, value, filter, scope)) ?? plainRule(path, value, scope)
    // Only `$slice` and `_id` go with both kinds of projections.
    if ((path === '_id' && typeof rule === 'boolean') || (typeof rule === 'object' && path === given))
      return [path, rule]
    if (includes === true && rule === false)
      fail(31_254, `Cannot do exclusion on field ${path} in inclusion projection`)
    if (includes === false && rule !== false)
      fail(
        rule === true ? 31_253 : isDocument(value) ? 31_252 : 31_310,
        `Cannot do inclusion on field ${path} in exclusion projection`,
      )
    includes = rule !== false
    return [path, rule]
  })
  const tree = treeOf(rules)
  if (tree.size === 0) return (document) => document
  const keepsOthers = !(includes ?? tree.get('_id') === true)
  if (!tree.has('_id')) tree.set('_id', true)
  return (document) => computed(selected(document, tree, keepsOthers, document), tree, document) as Document
}

function plainRule(path: string, value: unknown, scope: Scope): Rule {
  if (isDocument(value) && Object.keys(value).length === 0)
    fail(51_270, `An empty sub-projection is not a valid value. Found empty object at path ${path}`)
  return typeof value === 'boolean' || isNumber(value) ? isTrue(value) : expression(value, scope)
}

/** Returns the rule for an operator of `find` that selects elements of an array. */
function arrayRule(path: string, value: unknown, filter: Document, scope: Scope): Rule | undefined {
  if (path.endsWith('.$'))
    return {
      shorten(array, root) {
        const index = positionIn(root, filter, scope)
        return index in array
          ? [array[index]]
          : fail(51_246, "positional operator '.$' couldn't find a matching element in the array")
      },
    }
  if (!isDocument(value)) return undefined
  if ('$elemMatch' in value) {
    if (path.includes('.')) fail(31_275, 'Cannot use $elemMatch projection on a nested field.')
    const test = elementQuery(value.$elemMatch, scope)
    return (document) => {
      const array = valueAt(document, path)
      return Array.isArray(array) && array.some(test) ? [array.find(test)] : undefined
    }
  }
  const limits = [value.$slice].flat()
  if (!limits.every(isNumber)) return undefined
  const [first, second] = limits.map(Number)
  if (second <= 0) fail(28_724, 'The limit of $slice must be positive')
  const [skip, count] = second === undefined ? [Math.min(first, 0), Math.abs(first)] : [first, second]
  return { shorten: (array) => array.slice(skip).slice(0, count) }
}
