/** Reads from statements which values a service has looked up in which columns. */
import type { DataStatement } from '../../../hosting/server/index.js'

/** A constant that a statement compares with a column, or stores in it. */
export interface Comparison {
  readonly statement: DataStatement
  /** The table or its alias, if the statement names it before the column. */
  readonly qualifier?: string | undefined
  readonly column: string
  readonly value: string
  readonly isStored: boolean
}

const PLAIN = String.raw`(?<plain>-?\d+(?:\.\d+)?|true|false)\b`
const TEXT = String.raw`'(?<text>(?:[^']|'')*)'`
const IN_SQL = new RegExp(
  String.raw`(?<![\w'])(?:[\x60"]?(?<qualifier>\w+)[\x60"]?\.)?[\x60"]?(?<column>[a-z_]\w*)[\x60"]?\)?(?:::\w+)? ?(?:=|\bIN\b|\bI?LIKE\b)(?:ANY|CAST|LOWER|[( ])*(?:${TEXT}|${PLAIN})`,
  'gi',
)
const IN_DOCUMENT = new RegExp(
  String.raw`"(?<column>[\w.]+)":(?:\{"\$(?:in|eq)":\[?)?(?:"(?<text>[^"]*)"|${PLAIN})`,
  'g',
)
const INSERT = /^INSERT .*?\((.*?)\) VALUES ?\((.*)/i
/** Matches the values of one row: texts and calls may contain commas. */
const ITEM = /(?:'(?:[^']|'')*'|\((?:'(?:[^']|'')*'|[^()'])*\)|[^,()'])+(?<end>[,)])/gy
const CONSTANT = new RegExp(`${TEXT}|${PLAIN}`)
/** Longer statements are cut, so that the patterns take little time. */
const LONGEST = 20_000

/** Returns the value of a match. Of a list in PostgreSQL, it is the first item. */
const valueIn = ({ text, plain }: Partial<Record<string, string>> = {}): string =>
  plain ?? (text ?? '').replaceAll("''", "'").replace(/^\{"?([^",}]*).*\}$/, '$1')

/** Returns the comparisons of statements. The last statement comes first, because it has usually caused the refusal. */
export const comparisonsIn = (statements: readonly DataStatement[]): Comparison[] =>
  statements.toReversed().flatMap((statement): Comparison[] => {
    const text = statement.text.slice(0, LONGEST)
    const [, columns, row] = INSERT.exec(text) ?? []
    if (columns !== undefined) {
      const values = [...row.matchAll(ITEM)].map(([item]) => valueIn(CONSTANT.exec(item)?.groups))
      const names = columns.split(',').map((name) => name.replace(/[`" ]/g, ''))
      return names.map((column, i) => ({ statement, column, value: values[i] ?? '', isStored: true }))
    }
    const isDocument = /^\w+ \S+ \{/.test(text)
    const stored = /\bSET\b.*?(\bWHERE\b|$)|"\$set":.*/i.exec(text)
    return Array.from(text.matchAll(isDocument ? IN_DOCUMENT : IN_SQL), ({ groups, index }) => ({
      statement,
      qualifier: groups!.qualifier,
      column: groups!.column,
      value: valueIn(groups),
      isStored: stored !== null && index >= stored.index && index < stored.index + stored[0].length,
    }))
  })

/** Returns a statement without its values. */
export const shapeOf = ({ text }: DataStatement): string =>
  text.slice(0, LONGEST).replace(/'(?:[^']|'')*'|(?<=":\[?)"[^"]*"|\b\d+\b|\b(null|true|false)\b/gi, '?')
