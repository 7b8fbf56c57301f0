/** Turns a class with the decorators of class-validator into a JSON schema. It runs in the program, whose globals have the metadata. */
import { at } from '../json.js'
import { type Fields, fieldsOf, itemsOf, type Schema, textIn } from '../operation.js'
import { called, type RunningProgram } from './reach.js'
import { DATE, enumOf, isValidator, keywordsOf, objectOf, SCALARS, schemaOf } from './validators.js'

const DEEPEST = 4

/** The decorators that state a type, by the names of their rules. */
const BY_RULE: Readonly<Record<string, Schema | undefined>> = {
  isString: SCALARS.string,
  isNumber: SCALARS.number,
  isBoolean: SCALARS.boolean,
  isDate: DATE,
  isDateString: DATE,
  isIso8601: DATE,
  isObject: { type: 'object' },
  isPositive: { minimum: 1 },
  isNumberString: { type: 'string', pattern: '^[1-9]$' },
  isMongoId: { type: 'string', pattern: '^[0-9a-f]{24}$', description: 'id' },
  isConditional: { 'x-optional': true },
}

/** Returns the schema of a class; one without fields if nothing describes it. */
export function schemaOfClass(program: RunningProgram, type: unknown, depth = 0): Schema {
  const name = textIn(at(type, 'name'))
  if (['String', 'Number', 'Boolean', 'Date'].includes(name)) return SCALARS[name.toLowerCase()]!
  // nestjs-zod keeps its validator in the class.
  if (isValidator(at(type, 'schema'))) return schemaOf(at(type, 'schema'))
  if (typeof type !== 'function' || depth > DEEPEST) return {}
  const storage = at(globalThis, 'classValidatorMetadataStorage')
  const rules = itemsOf(called(storage, 'getTargetValidationMetadatas', type, '', false, false)).map(fieldsOf)
  const names = [...new Set(rules.map(({ propertyName }) => textIn(propertyName)))]
  const fields = names.map((field) => {
    const own = rules.filter(({ propertyName }) => propertyName === field)
    return [field, fieldOf(program, type, field, own, depth)] as const
  })
  return fields.length === 0 ? {} : objectOf(fields)
}

function fieldOf(
  program: RunningProgram,
  type: object,
  field: string,
  rules: readonly Fields[],
  depth: number,
): Schema {
  const declared = called(Reflect, 'getMetadata', 'design:type', at(type, 'prototype'), field)
  const isList =
    at(declared, 'name') === 'Array' || rules.some(({ name, each }) => name === 'isArray' || each === true)
  const item = isList ? itemClassOf(program, type, field) : declared
  const keywords = rules.map(keywordsOfRule)
  const value = Object.assign({}, schemaOfClass(program, item, depth + 1), ...keywords) as Schema
  return isList ? { type: 'array', items: value, 'x-optional': value['x-optional'] } : value
}

function keywordsOfRule({ name, type, constraints }: Fields): Schema {
  const rule = type === 'conditionalValidation' ? 'isConditional' : textIn(name)
  const [first, second] = itemsOf(constraints)
  if (Object.hasOwn(BY_RULE, rule)) return BY_RULE[rule]!
  if (rule === 'isEnum' || rule === 'isIn') return enumOf(first)
  if (rule === 'isLength') return { minLength: first, ...(second !== undefined && { maxLength: second }) }
  return keywordsOf(rule.endsWith('Length') ? 'string' : 'number', rule.replace(/^is/, ''), first)
}

/** Returns the class that `@Type` of class-transformer names for the items of a list. */
function itemClassOf(program: RunningProgram, type: object, field: string): unknown {
  const storage = Object.keys(program.modules)
    .filter((file) => /class-transformer[/\\].*storage\.js$/.test(file))
    .map((file) => at(program.modules[file]?.exports, 'defaultMetadataStorage'))
    .find(Boolean)
  return called(called(storage, 'findTypeMetadata', type, field), 'typeFunction')
}
