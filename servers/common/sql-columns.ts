import type { DataColumn } from '../../src/hosting/server/server-data.js'
import type { SqlRow } from './sql-check.js'

const TYPES: readonly (readonly [DataColumn['type'], RegExp])[] = [
  ['boolean', /^(bool|tinyint\(1\))/],
  ['integer', /^(tiny|small|medium|big)?int(?!erval)/],
  ['number', /^(numeric|decimal|float|double|real|money)/],
  ['time', /^(timestamp|date)/],
  ['uuid', /^uuid/],
  ['json', /^json/],
  ['text', /^(\w*text|character|(var)?char|enum|set)/],
]

/**
 * Returns a column from a row of a catalog. Its fields are `name`, `type`, `isNullable` and `hasDefault` (`t` or `f`), `rules`, which is SQL that quotes
 * the allowed values, and `parent` and `parentColumn` for a foreign key.
 */
export function columnOf({
  name,
  type,
  isNullable,
  hasDefault,
  rules,
  parent,
  parentColumn,
}: SqlRow): DataColumn {
  const length = /char[a-z ]*\((\d+)\)/.exec(type!)?.[1]
  // Other checks quote patterns and bounds.
  const lists = (rules ?? '').split('\n').filter((rule) => /^enum\(|= ANY|\bin ?\(| = '/i.test(rule))
  return {
    name: name!,
    type: /json_valid/.test(rules ?? '')
      ? 'json'
      : (TYPES.find(([, pattern]) => pattern.test(type!))?.[0] ?? 'other'),
    isList: type!.endsWith('[]'),
    isNullable: isNullable === 't',
    hasDefault: hasDefault === 't',
    choices: [
      ...lists
        .join()
        .replaceAll("\\'", "'")
        .matchAll(/'((?:[^']|'')*)'/g),
    ].map(([, text]) => text.replaceAll("''", "'")),
    maxLength: length === undefined ? undefined : Number(length),
    references: parent === null ? undefined : { table: parent, column: parentColumn! },
  }
}
