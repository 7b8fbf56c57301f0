/** Guesses about values that a schema leaves open. */
import { isObject } from '../../engine/input/index.js'
import { plain, type Schema, textIn } from './operation.js'
import { type Decision, when, Words } from './rules.js'
import { PASSWORD, ROLE, STATE, THRESHOLD } from './words/fields.js'

export const USUAL_PASSWORD = 'Seedbed1@Pas'

export const isLink = (name: string): boolean => /(^_?i|_i|I)ds?$/.test(name)

/** A field in a request. */
interface Occasion {
  readonly name: string
  readonly isMinimal: boolean
  readonly isUpdate?: boolean
}

/** Chooses among the values of an `enum`. Default: the first. */
export const CHOICES: readonly Decision<
  Occasion & { readonly allowed: readonly unknown[]; readonly example: unknown },
  unknown
>[] = [
  {
    name: 'administrator',
    reason: 'An administrator reaches more routes.',
    decide: ({ name, isMinimal, allowed }) =>
      when(
        ROLE.isIn(name) && !isMinimal,
        allowed.find((one) => textIn(one).toLowerCase().startsWith('admin')),
      ),
  },
  {
    name: 'allowed example',
    reason: 'The author of the document has tried it.',
    decide: ({ allowed, example }) => when(allowed.includes(example), example),
  },
  {
    name: 'next state',
    reason: 'A thing begins in its first state, so an update to it writes nothing.',
    decide: ({ name, isUpdate, isMinimal, allowed }) =>
      when(isUpdate === true && !isMinimal && STATE.ends(name), allowed[1]),
  },
]

/** An optional field, with the required fields and the example of the object that contains it. */
interface Optional extends Occasion {
  readonly schema: Schema
  readonly required: readonly string[]
  readonly example: unknown
}

/** Decides whether an optional field is left out. Default: it is sent. */
export const OMISSIONS: readonly Decision<Optional, boolean>[] = [
  {
    name: 'file',
    reason: 'An upload fails without its file, although documents seldom require it.',
    decide: ({ schema }) => when(schema.format === 'binary', false),
  },
  {
    name: 'threshold',
    reason: 'The least value of an order only makes later requests fail.',
    decide: ({ name }) => when(THRESHOLD.test(name), true),
  },
  {
    name: 'smallest update',
    reason: 'After a refusal, references and nested objects are the likely cause.',
    decide: ({ name, schema, isMinimal, isUpdate }) =>
      when(isMinimal && isUpdate === true && (isLink(name) || 'properties' in schema), true),
  },
  {
    name: 'only required fields',
    reason:
      'After a refusal, fewer fields give fewer causes. A schema that requires nothing still needs some.',
    decide: ({ isMinimal, required }) => when(isMinimal && required.length > 0, true),
  },
  {
    name: 'not in the example',
    reason: 'The example shows fields that fit together.',
    decide: ({ name, isMinimal, example }) =>
      when(!isMinimal && isObject(example) && !(name in example), true),
  },
]

type TextRule = Decision<string, string>

/** Returns a rule that gives a text to the formats and the names with one of these words. */
function textRule(name: string, place: 'is' | 'isIn' | 'ends', list: string, text: string): TextRule {
  const words = new Words(list)
  return { name, reason: 'Validators refuse a random word.', decide: (one) => when(words[place](one), text) }
}

/** Gives a text for the format or the name of a field. `WORD` and `DIGITS` stand for random parts, and `TURN` for a number from 1. Default: a word. */
export const TEXTS: readonly TextRule[] = [
  {
    name: 'strong password',
    reason: 'Services demand letters of both cases, a digit and a sign.',
    decide: (name) => when(PASSWORD.test(plain(name)), USUAL_PASSWORD),
  },
  textRule('URL', 'ends', '*url(s) uri urireference website link', 'https://example.com/WORD.png'),
  textRule('image', 'is', 'image avatar photo picture', 'https://example.com/WORD.png'),
  textRule('phone number', 'isIn', '*phone mobile', '+1415555DIGITS'),
  textRule('IPv4 address', 'is', 'ipv4 ip ipaddress', '192.0.2.TURN'),
  textRule('IPv6 address', 'is', 'ipv6', '2001:db8::TURN'),
  textRule('host', 'ends', 'hostname *domain', 'WORD.example.com'),
  textRule('time zone', 'isIn', 'timezone', 'UTC'),
  textRule('time of day', 'ends', 'time starttime endtime', '12:00:00'),
  textRule('duration', 'is', 'duration', 'PT1H'),
  textRule('base64', 'is', 'byte', 'c2VlZGJlZA=='),
  textRule('currency', 'isIn', 'currency', 'USD'),
  textRule('country', 'is', 'country countrycode', 'US'),
  textRule('language', 'is', 'locale lang language', 'en'),
  textRule('postal code', 'isIn', 'zip postal postcode pincode', '1DIGITS'),
  textRule('colour', 'ends', 'color colour', '#336699'),
  textRule('number as text', 'isIn', 'price amount quantity', '1'),
  textRule('description', 'isIn', 'description content', 'Some words about WORD for a test'),
  textRule('message', 'is', 'body text message comment bio', 'Some words about WORD for a test'),
]
