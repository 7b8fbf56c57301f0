/** The changes that give the fields of a refused request other values. */
import { integer } from 'fast-check'
import { type SentField, slotOf } from '../builder.js'
import { complaintsIn } from '../complaints.js'
import { literalsOnLinesWith, patternsNear } from '../data/literals.js'
import { shifted } from '../dates.js'
import {
  isNumeric,
  isScalar,
  isSuccess,
  itemsOf,
  plain,
  type Scalar,
  type Schema,
  textIn,
} from '../operation.js'
import { matches, textsFor } from '../patterns.js'
import type { Exchange } from '../sender.js'
import { USUAL_PASSWORD } from '../value-rules.js'
import type { Values } from '../values.js'
import { bind, type Change, fieldsIn, type Stuck } from './changes.js'
import { addReadFields, comparedWith, conditionsOn } from './observed.js'
import { mentions } from './progress.js'

/** The largest numbers of new ids and of regular expressions that are tried for a field. */
const MOST = { ids: 3, patterns: 3 }
const LONGEST_TEXT = 300

/** Returns the changes that give one field another value: those that the refusal names, or else all. */
export function variationsFor(stuck: Stuck): Change[] {
  const { route, refusal } = stuck
  const { status } = refusal.answer
  // The only statement of a denied request has read its user.
  const isTested = refusal.built.fields.some(({ name }) => conditionsOn(refusal, name).length > 0)
  if (status === 401 || (status === 403 && refusal.statements.length <= 1 && !isTested)) return []
  const fields = refusal.built.fields.filter(
    (field, i, all) =>
      field.place !== 'header' && all.findIndex((one) => slotOf(one) === slotOf(field)) === i,
  )
  const named = isSuccess(refusal.answer) ? [] : fields.filter((field) => mentions(refusal, field))
  // An id that has reached its table has the right form.
  const ids = stuck.data
    .lookupsIn(refusal.statements)
    .filter(({ table, column, value }) =>
      stuck.data.rows(table).some((row) => textIn(row[column]) === value && value.length >= 6),
    )
  const isKnown = (field: SentField): boolean =>
    ids.some((lookup) => fieldsIn(refusal, lookup).includes(field))
  const varied = (named.length > 0 ? named : fields.filter(({ value }) => value !== undefined)).filter(
    (field) => !isKnown(field),
  )
  return varied
    .flatMap((field) =>
      valuesFor(stuck, field).map(([kind, make], position) => ({
        position,
        key: `${slotOf(field)} as ${kind}`,
        aim: field,
        apply: () =>
          typeof make === 'function'
            ? bind(route, field, make)
            : make.type === 'array'
              ? addReadFields(stuck, field.name)
              : Boolean((route.corrections = new Map(route.corrections).set(plain(field.name), make))),
      })),
    )
    .sort((a, b) => a.position - b.position)
}

/** A schema gives another type to a field of which only the name may be known. */
type Variation = readonly [kind: string, make: (() => Scalar) | Schema]

const constants = (values: readonly unknown[]): Variation[] =>
  [...new Set(values.filter(isScalar))].map((value) => [String(value), () => value])

function valuesFor(stuck: Stuck, field: SentField): Variation[] {
  const { name, schema, value, place } = field
  const limits = numbersSaidOf(stuck.refusal, name)
  if (schema.enum !== undefined)
    return constants(
      itemsOf(schema.enum)
        .filter((one) => one !== value)
        .slice(0, 4),
    )
  if (typeof value === 'boolean') return constants([!value])
  // The statements of a store without tables do not show which id is wanted.
  const isRefused = !isSuccess(stuck.refusal.answer)
  const answered = isRefused ? [...stuck.sender.newIds.keys()].slice(-MOST.ids).reverse() : []
  const ids = isRefused ? [...answered, ...stuck.data.someIds] : []
  const nearLimits = [...limits, ...limits.flatMap((limit) => [limit + 1, limit - 1])]
  if (isNumeric(schema))
    return constants(
      [
        ...nearLimits,
        ...(place === 'path' ? [] : [2, 100, 1, 0]),
        ...ids.filter((id) => /^\d+$/.test(String(id))),
      ].filter((one) => String(one) !== String(value)),
    )
  // A lookup of any id shows the table, and `suppliesFor` then takes the right one.
  if (place === 'path' || schema.format === 'uuid') return constants(ids)
  if (textIn(schema.format).startsWith('date') || /^\d{4}-\d\d-\d\d/.test(textIn(value)))
    return [10, -1].map((days) => [
      `day ${days}`,
      () => new Date(shifted(Date.now(), days, 'd')).toISOString().slice(0, textIn(value).length),
    ])
  const retyped = (kind: string, type: string): Variation[] =>
    stuck.route.operation.call ? [] : [[kind, { type }]]
  return schema.format === undefined
    ? [
        ...constants([
          ...choicesFor(stuck, name),
          ...(/^[\d.]+$/.test(textIn(value)) ? limits.map(String) : []),
        ]),
        ...shapesFor(stuck, field, limits),
        ...constants(answered.filter((id) => /\D/.test(id))),
        // An id may be a number too, but as a capacity it is never used up.
        ...retyped('number', 'integer'),
        ...constants([...comparedWith(stuck, field), ...answered]),
        ...retyped('list', 'array'),
        ...retyped('flag', 'boolean'),
        ...formsOf(stuck.sender.values, ids),
      ]
    : []
}

/** Returns the numbers in what a refusal says about a field. In any language, they are probably its limits. */
function numbersSaidOf({ answer }: Exchange, name: string): number[] {
  const complaints = complaintsIn(answer).filter(({ path }) => path.at(-1) === name)
  const texts = answer.text.slice(0, 3000).split('"')
  const said =
    complaints.length > 0
      ? complaints.map(({ text }) => text)
      : texts.filter((one) => one.includes(`${name} `) || one.includes(`${name}: `))
  return [...new Set(said.join(' ').match(/(?<![\w.-])\d{1,9}(\.\d+)?\b/g))].slice(0, 2).map(Number)
}

/** Returns texts for a field that a refusal names: some that match regular expressions of the code, and some with these lengths. */
function shapesFor(
  { data, refusal, sender: { values } }: Stuck,
  field: SentField,
  lengths: number[],
): Variation[] {
  if (!mentions(refusal, field) || refusal.statements.length > 1) return []
  const textFor = (pattern: string): string => {
    for (const text of textsFor(pattern, values.draw(integer()), 1, LONGEST_TEXT))
      if (matches(pattern, text) === true) return text
    return ''
  }
  const patterns = [
    ...patternsNear(data.inside.code, field.name)
      .filter((pattern) => matches(pattern, textIn(field.value)) === false)
      .slice(0, MOST.patterns),
    ...lengths
      .filter((n) => Number.isInteger(n) && n > 0 && n <= LONGEST_TEXT)
      .flatMap((n) => [`^[a-z]{${n}}$`, `^[1-9]{${n}}$`]),
  ]
  return patterns.map((pattern) => [pattern, () => textFor(pattern)])
}

/** Returns the values that columns with the name of a field allow, and the texts beside it in the code that the refusal quotes. */
function choicesFor({ data, refusal }: Stuck, name: string): string[] {
  const read = refusal.statements.flatMap(({ reads }) => reads).toReversed()
  const allowed = [...new Set([...read, ...Object.keys(data.tables)])].flatMap(
    (table) => data.column(table, name)?.choices ?? [],
  )
  const quoted = refusal.answer.text.slice(0, 1000)
  const inCode = literalsOnLinesWith(data.inside.code, name).filter(
    (text) => /^[\w-]+$/.test(text) && text !== name && quoted.includes(text),
  )
  return [...allowed, ...inCode].slice(0, 3)
}

/** Returns the forms of text that services demand most often. */
const formsOf = (values: Values, ids: readonly Scalar[]): Variation[] => [
  ['address', () => `${values.word()}@example.com`],
  ['password', () => USUAL_PASSWORD],
  ...constants(ids.slice(0, 1)),
  ['time', () => new Date(shifted(Date.now(), 1, 'd')).toISOString()],
  ['URL', () => `https://example.com/${values.word()}`],
  ['digits', () => `08${values.draw(integer({ min: 1e9, max: 2e9 }))}`],
  ['sentence', () => `Some words about ${values.word()} for a test`],
]
