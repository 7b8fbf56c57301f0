import { fail, refuse } from '../errors.js'
import {
  add,
  compareNumbers,
  divide,
  double,
  isNumber,
  isWhole,
  multiply,
  type Numeric,
  numberType,
  remainder,
  rounded,
  type Rounding,
  subtract,
  toBigInt,
  whole,
  widest,
} from '../numbers.js'
import { compare } from '../order.js'
import { isTrue, typeOf } from '../values.js'
import { nullable, type Operator, type Operators, taking } from './operator.js'

function numbers(values: readonly unknown[], code: number, operator: string): Numeric[] {
  for (const value of values)
    if (!isNumber(value)) fail(code, `${operator} only supports numeric types, not ${typeOf(value)}`)
  return values as Numeric[]
}

/** Returns the arguments of a function that works with doubles. */
const doubles = (values: readonly unknown[], operator: string): number[] =>
  numbers(values, 28_765, operator).map((value) =>
    numberType(value) === 'decimal' ? refuse(`${operator} of a decimal`) : Number(value),
  )

/** Returns a function of doubles. Arguments outside of its domain are an error with this code. */
const real = (
  name: string,
  count: number,
  apply: (...values: number[]) => number,
  code = 50_989,
): Operators => ({
  [name]: nullable(count, count, (values) => {
    const given = doubles(values, name)
    const result = apply(...given)
    const isOutside = /^\$l/.test(name) ? !Number.isFinite(result) : Number.isNaN(result)
    if (isOutside && given.every(Number.isFinite)) fail(code, `cannot apply ${name} to ${given.join(', ')}`)
    return double(result)
  }),
})

const rounding = (name: string, mode: Rounding, most: number): Operator =>
  nullable(1, most, (values) => {
    const [value, places = 0] = numbers(values, most === 1 ? 28_765 : 51_081, name)
    if (!isWhole(places) || Number(places) < -20 || Number(places) > 100)
      fail(isWhole(places) ? 51_083 : 51_082, `the precision of ${name} must be an integer in [-20, 100]`)
    return rounded(value, Number(places), mode)
  })

const comparison = (result: (sign: number) => unknown): Operator =>
  taking(2, 2, ([a, b], { collation }) => result(Math.sign(compare(a, b, collation)) + 0))

const bitwise = (name: string, most: number, apply: (values: bigint[]) => bigint): Operator =>
  nullable(1, most, (values) => {
    const type = widest(...numbers(values, 14, name))
    if (type !== 'int' && type !== 'long') fail(14, `${name} only supports int and long operands`)
    return whole(apply((values as Numeric[]).map(toBigInt)), type)
  })

const later = (date: Date, ms: Numeric): Date =>
  new Date(date.getTime() + Math.sign(Number(ms)) * Math.round(Math.abs(Number(ms))))

const TRIGONOMETRY = [
  'sin',
  'cos',
  'tan',
  'asin',
  'acos',
  'atan',
  'sinh',
  'cosh',
  'tanh',
  'asinh',
  'acosh',
  'atanh',
] as const

/** The operators for numbers, comparisons and logic. */
export const arithmetic: Operators = {
  $add: nullable(0, Infinity, (values) => {
    const [date, second] = values.filter((value) => value instanceof Date)
    if (second !== undefined) fail(16_612, 'only one date allowed in an $add expression')
    const sum = numbers(
      values.filter((value) => value !== date),
      14,
      '$add',
    ).reduce(add, 0)
    return date === undefined ? sum : later(date, sum)
  }),
  $subtract: nullable(2, 2, ([a, b]) => {
    if (a instanceof Date && b instanceof Date) return whole(BigInt(a.getTime() - b.getTime()), 'long')
    if (a instanceof Date) return later(a, subtract(0, numbers([b], 14, '$subtract')[0]))
    return numbers([a, b], 14, '$subtract').reduce(subtract)
  }),
  $multiply: nullable(0, Infinity, (values) => numbers(values, 14, '$multiply').reduce(multiply, 1)),
  $divide: nullable(2, 2, (values) => {
    const [a, b] = numbers(values, 14, '$divide')
    return Number(b) === 0 ? fail(2, "can't $divide by zero") : divide(a, b)
  }),
  $mod: nullable(2, 2, (values) => {
    const [a, b] = numbers(values, 16_611, '$mod')
    return Number(b) === 0 ? fail(16_610, "can't $mod by zero") : remainder(a, b)
  }),
  $abs: nullable(1, 1, (values) => {
    const [value] = numbers(values, 28_765, '$abs')
    return compareNumbers(value, 0) < 0 ? multiply(value, -1) : value
  }),
  $pow: nullable(2, 2, (values) => {
    const [base, exponent] = doubles(values, '$pow')
    if (base === 0 && exponent < 0) fail(28_764, '$pow cannot take a base of 0 and a negative exponent')
    const type = widest(...(values as Numeric[]))
    const isExact = type !== 'double' && exponent >= 0 && exponent < 64
    return isExact
      ? whole(toBigInt(values[0] as Numeric) ** BigInt(exponent), type)
      : double(base ** exponent)
  }),
  $round: rounding('$round', 'even', 2),
  $trunc: rounding('$trunc', 'zero', 2),
  $floor: rounding('$floor', 'down', 1),
  $ceil: rounding('$ceil', 'up', 1),
  ...real('$sqrt', 1, Math.sqrt, 28_714),
  ...real('$exp', 1, Math.exp),
  ...real('$ln', 1, Math.log, 28_766),
  ...real('$log10', 1, Math.log10, 28_761),
  ...real('$log', 2, (value, base) => Math.log(value) / Math.log(base), 28_758),
  ...real('$atan2', 2, Math.atan2),
  ...real('$degreesToRadians', 1, (degrees) => degrees * (Math.PI / 180)),
  ...real('$radiansToDegrees', 1, (radians) => radians * (180 / Math.PI)),
  ...Object.fromEntries(TRIGONOMETRY.flatMap((name) => Object.entries(real(`$${name}`, 1, Math[name])))),
  $bitAnd: bitwise('$bitAnd', Infinity, (values) => values.reduce((a, b) => a & b)),
  $bitOr: bitwise('$bitOr', Infinity, (values) => values.reduce((a, b) => a | b)),
  $bitXor: bitwise('$bitXor', Infinity, (values) => values.reduce((a, b) => a ^ b)),
  $bitNot: bitwise('$bitNot', 1, ([value]) => ~value),
  $eq: comparison((sign) => sign === 0),
  $ne: comparison((sign) => sign !== 0),
  $gt: comparison((sign) => sign > 0),
  $gte: comparison((sign) => sign >= 0),
  $lt: comparison((sign) => sign < 0),
  $lte: comparison((sign) => sign <= 0),
  $cmp: comparison((sign) => sign),
  $not: taking(1, 1, ([value]) => !isTrue(value)),
}
