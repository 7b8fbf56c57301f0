import { matchesIn, type Sources } from './files.js'
import { collected, decided, type Decision, endsWithWord, hasWord, wordsIn } from './rules.js'

type Body = Readonly<Record<string, unknown>>

/** A text that differs in each request. */
export const UNIQUE = 'test-{id}'
export const UNIQUE_ADDRESS = '{id}@example.com'

/** Values for the words of a field's name. Any other field gets a unique text. */
export const FIELD_VALUES: readonly Decision<readonly string[], unknown>[] = [
  {
    name: 'number-field',
    reason: 'Validators and columns refuse a text for these.',
    decide: (words) => (endsWithWord(words, 'price amount quantity count age stock') ? 1 : undefined),
  },
  {
    name: 'flag-field',
    reason: 'Validators and columns refuse a text for these.',
    decide: (words) => (hasWord(words.slice(0, 1), 'is completed done published') ? true : undefined),
  },
  {
    name: 'address-field',
    reason: 'Each sign-up needs its own valid address.',
    decide: (words) =>
      endsWithWord(words, 'email e-mail email-address useremail emailaddress') ? UNIQUE_ADDRESS : undefined,
  },
  {
    name: 'password-field',
    reason:
      'Policies ask for both cases, a digit and a sign. No other word contains this one, so newpassword counts too.',
    decide: (words) => (words.some((word) => word.includes('password')) ? 'Password-123!' : undefined),
  },
]

export const valueForField = (name: string): unknown => decided(FIELD_VALUES, wordsIn(name)) ?? UNIQUE

const bodyWith = (names: readonly string[]): Body =>
  Object.fromEntries(names.map((name) => [name, valueForField(name)]))

/** The fields of a guessed body, given those that the code reads from bodies. */
export const FIELDS: readonly Decision<{ read: readonly string[]; sources: Sources }, string[]>[] = [
  {
    name: 'fields-read',
    reason: 'Handlers need the fields that they read. An invented id or token would be refused.',
    decide: ({ read }) =>
      read
        .filter((name) => !endsWithWord(wordsIn(name), 'id ids uuid') && !hasWord(wordsIn(name), 'token'))
        .slice(0, 12),
  },
  {
    name: 'usual-fields',
    reason: 'Code that stores whole bodies names no field.',
    decide: ({ read }) => (read.length > 0 ? [] : ['name', 'title']),
  },
  {
    name: 'login-fields',
    reason: 'Libraries such as Passport read these fields themselves.',
    decide: ({ sources }) => matchesIn(sources, /\b(username|email|password)\b/g).map(([name]) => name),
  },
]

/** The bodies for POST routes that no document describes, the most likely first. */
export const BODIES: readonly Decision<Sources, Body[]>[] = [
  {
    name: 'body-of-all-fields',
    reason: 'Most handlers ignore the fields that they do not know.',
    decide(sources) {
      const read = matchesIn(sources, /\{([\w\s,]{1,300})\}\s*=\s*[\w.]*\bbody\b|\.body\.(\w+)/g).flatMap(
        ([, list, one]) => (list ?? one).match(/\w+/g) ?? [],
      )
      return [bodyWith(collected(FIELDS, { read, sources }))]
    },
  },
  {
    name: 'body-of-schema',
    reason: 'Schemas of Joi, zod and yup may refuse unknown fields.',
    decide(sources) {
      const lists = matchesIn(sources, /\.(?:object|keys)\(\{([^]{1,1500}?)\n\s*\}\)/g).map(([, fields]) =>
        [...fields.matchAll(/^\s*([a-z]\w*): *(?:Joi|z|yup)\b(?!.*(?:optional|object)\()/gm)]
          .map(([, name]) => name)
          .join(),
      )
      return [...new Set(lists)]
        .filter(Boolean)
        .slice(0, 12)
        .map((list) => bodyWith(list.split(',')))
    },
  },
]
