/** The changes that a refusal or the document suggests. They are tried before all others. */
import { type Attempt, hasOptionalFields, slotOf } from '../builder.js'
import { complaintsIn, correctionFor } from '../complaints.js'
import { fieldsOf, plain, type Schema } from '../operation.js'
import { fieldNames, isShared } from '../roles.js'
import { type Decision, when } from '../rules.js'
import type { Exchange } from '../sender.js'
import { DEMANDED } from '../words/answers.js'
import { type Change, setting, type Stuck } from './changes.js'
import { isTaken } from './progress.js'

export const HINTS: readonly Decision<Stuck & { readonly status: number }, Change[]>[] = [
  {
    name: 'other credentials',
    reason: 'A document may list several ways to log in. A refresh may take either token.',
    decide({ route, status }) {
      const others =
        status === 401
          ? [...(route.operation.otherCredentials ?? []), ...(route.role === 'refresh' ? [[]] : [])]
          : []
      return others.map((_, security) => setting(route, `credentials ${security}`, { security }))
    },
  },
  {
    name: 'missing body',
    reason: 'Some servers demand the type JSON of each POST, also of one that takes no fields.',
    decide: ({ route, status }) =>
      when(status === 415, [setting(route, 'body', { added: { type: 'object' } }, true)]),
  },
  {
    name: 'taken',
    reason: 'The example of a unique field works only once.',
    decide: ({ route, refusal }) =>
      when(isTaken(refusal), [setting(route, 'fresh', { isFresh: true }, true)]),
  },
  {
    name: 'invalid field',
    reason: 'Validators say what is wrong.',
    decide: ({ route, refusal, status }) =>
      when(status !== 401, [{ key: 'corrections', aim: true, apply: () => correct(route, refusal) }]),
  },
  {
    name: 'other reference',
    reason: 'Names may have chosen the wrong one among the known ids and tokens.',
    decide: ({ route, refusal, status }) =>
      (status === 401 && isShared(route.role) ? [] : refusal.built.fields).flatMap((field) =>
        field.known.flatMap((value, pick) => {
          const picks = { ...route.picks, [field.name]: pick }
          return String(value) === String(field.value)
            ? []
            : setting(route, `${slotOf(field)} as ${value}`, { picks }, field)
        }),
      ),
  },
  {
    name: 'fewer fields',
    reason:
      'Optional fields and examples are often out of date, and a sign-up may refuse the role of an administrator.',
    decide: ({ route, status }) =>
      when(status !== 401 && route.operation.body !== undefined, [
        ...(hasOptionalFields(route)
          ? [setting(route, 'optional fields', { isBare: !route.isBare }, true)]
          : []),
        setting(route, 'minimal', { isMinimal: !route.isMinimal }),
      ]),
  },
]

/** Corrects the fields that an answer complains about. Returns whether anything has changed. */
function correct(attempt: Attempt, { built: { data }, answer }: Exchange): boolean {
  const { corrections, operation } = attempt
  const before = JSON.stringify([...corrections])
  const sent = new Set([...operation.parameters.map(({ name }) => plain(name)), ...namesIn(data)])
  for (const complaint of complaintsIn(answer)) {
    const key = plain(complaint.path.at(-1)!)
    const correction = correctionFor(complaint)
    const isNew = !sent.has(key)
    if (isNew && (correction === null || !DEMANDED.test(complaint.text))) continue
    corrections.set(key, correction && { ...corrections.get(key), ...correction })
    if (isNew && !fieldNames(operation).map(plain).includes(key))
      attempt.added = withField(attempt.added ?? {}, complaint.path)
  }
  return JSON.stringify([...corrections]) !== before
}

const namesIn = (value: unknown): string[] =>
  [value]
    .flat()
    .flatMap((item) => Object.entries(fieldsOf(item)).flatMap(([key, one]) => [plain(key), ...namesIn(one)]))

export function withField(schema: Schema, [name, ...rest]: readonly string[]): Schema {
  if (name === undefined) return schema
  if (/^\d+$/.test(name)) return { type: 'array', items: withField(fieldsOf(schema.items), rest) }
  const properties = fieldsOf(schema.properties)
  const all = { ...properties, [name]: withField(fieldsOf(properties[name]), rest) }
  return { ...schema, properties: all, required: Object.keys(all) }
}
