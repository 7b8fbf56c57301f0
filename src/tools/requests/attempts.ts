import type { Attempt, Built } from './builder.js'
import { complaintsIn, correctionFor } from './complaints.js'
import { fieldsOf, isDenied, plain, type Schema } from './operation.js'
import { fieldNames, usesMail } from './roles.js'
import { decided, type Decision, when } from './rules.js'
import type { HttpAnswer } from './source.js'
import type { User } from './user.js'
import { DEMANDED, OWN_THING, TAKEN } from './words/answers.js'

/** A request that the service has refused. */
interface Refusal {
  readonly attempt: Attempt
  readonly built: Built
  readonly answer: HttpAnswer
  readonly status: number
  /** Whether a unique value exists already. */
  readonly isTaken: boolean
  /** The next value for a reference, and whether the answer names that reference. */
  readonly next: Attempt['pick']
  readonly isNamed: boolean
}

/** Each rule changes the attempt, and returns whether the route is sent again. Default: a reference gets its next value. */
export const ADJUSTMENTS: readonly Decision<Refusal, boolean>[] = [
  {
    name: 'not about the request',
    reason: 'Other values do not help against a rate limit, a wrong method or a service that is down.',
    decide: ({ status }) => when([0, 405, 429].includes(status) || status > 500, false),
  },
  {
    name: 'other credentials',
    reason: 'A document may list several ways to log in, of which the user has only one.',
    decide({ attempt, status }) {
      const next = (attempt.security ?? -1) + 1
      const hasNext = status === 401 && next < (attempt.operation.otherCredentials?.length ?? 0)
      // After the last ones, the route may be tried again with another user.
      if (status === 401) attempt.security = hasNext ? next : undefined
      return when(hasNext, true)
    },
  },
  {
    name: 'not allowed',
    reason: 'Only another token helps. But a sign-up may refuse the role of an administrator.',
    decide(refusal) {
      const {
        status,
        attempt: { role },
      } = refusal
      if (status !== 401 && (status !== 403 || role === 'sign-up')) return undefined
      return (usesMail(role) || role === 'refresh') && pickNext(refusal)
    },
  },
  {
    name: 'missing body',
    reason: 'Some servers demand the type JSON of each POST, also of one that takes no fields.',
    decide: ({ attempt, built, status }) =>
      when(status === 415 && built.request.body === undefined && attempt.added === undefined, true) &&
      Boolean((attempt.added = { type: 'object' })),
  },
  {
    name: 'taken',
    reason: 'The example of a unique field works only once.',
    decide: ({ attempt, built, isTaken }) =>
      isTaken && !attempt.isFresh && built.data !== undefined ? (attempt.isFresh = true) : undefined,
  },
  {
    name: 'invalid field',
    reason: 'Validators say what is wrong.',
    decide: ({ attempt, built, answer, status, isTaken }) =>
      when(status !== 404 && !isTaken && correct(attempt, built, answer), true),
  },
  {
    name: 'wrong reference',
    reason: 'If a thing is not found, another id is more likely to help than fewer fields.',
    decide(refusal) {
      const { next, attempt, status, isNamed } = refusal
      return next !== undefined && attempt.tried.size === 0 && (status === 404 || isNamed)
        ? pickNext(refusal)
        : undefined
    },
  },
  {
    name: 'fewer fields',
    reason: 'Optional fields and examples are often out of date.',
    decide({ attempt, built, status, isTaken }) {
      const hasFields = !attempt.isMinimal && attempt.operation.body !== undefined && attempt.role !== 'login'
      const mayBeCause = !isTaken && (status !== 404 || built.hasOptionalLinks) && built.missing.length === 0
      if (!hasFields || !mayBeCause) return undefined
      attempt.pick = undefined
      return (attempt.isMinimal = true)
    },
  },
]

/** Chooses the user for the next request among those who have not been refused. Default: the user stays. */
export const NEXT_USERS: readonly Decision<
  Pick<Refusal, 'built' | 'answer'> & { readonly others: readonly User[] },
  User
>[] = [
  {
    name: 'seeded user',
    reason: 'A seeded user is most likely an administrator. The second user has the rights of the first.',
    decide: ({ others, answer }) =>
      when(
        isDenied(answer),
        others.findLast(({ label }) => !label.startsWith('user')),
      ),
  },
  {
    name: 'not the owner',
    reason: 'Nobody may buy or rate their own things.',
    decide: ({ others, built: { request, isLinked }, answer: { status, text } }) =>
      when(OWN_THING.test(text) || (status === 403 && request.method === 'POST' && isLinked), others[0]),
  },
]

/** Changes an attempt after the service has refused its request. Returns false if there is nothing left to change. */
export function adjust(attempt: Attempt, built: Built, answer: HttpAnswer): boolean {
  const { status, text } = answer
  const said = plain(text.slice(0, 300))
  const open = built.alternatives.filter(({ name, index }) => !attempt.tried.has(`${name} ${index}`))
  // The answer often names the thing that was not found.
  const named = open.find(({ name }) => said.includes(plain(name).replace(/(?<=.)ids?$/, '')))
  const isTaken = status === 409 || TAKEN.test(text.slice(0, 500))
  const refusal = {
    attempt,
    built,
    answer,
    status,
    isTaken,
    next: named ?? open[0],
    isNamed: named !== undefined,
  }
  return decided(ADJUSTMENTS, refusal) ?? pickNext(refusal)
}

function pickNext({ attempt, next }: Refusal): boolean {
  if (next === undefined) return false
  attempt.tried.add(`${next.name} ${next.index}`)
  attempt.pick = next
  return true
}

/** Corrects the fields that an answer complains about. Returns whether anything has changed. */
export function correct(attempt: Attempt, { data }: Built, answer: HttpAnswer): boolean {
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
