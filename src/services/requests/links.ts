import { contextOf, kindsOf, type Memory } from './memory.js'
import { isUpdating, type Operation, plain, type Scalar, singular, textIn } from './operation.js'
import { isMailed, type Role, usesMail } from './roles.js'
import { decided, type Decision, when } from './rules.js'
import type { Field } from './scalars.js'
import type { User } from './user.js'
import {
  CHOSEN,
  CODE,
  CURRENT,
  DESTINATION,
  ID,
  IDENTITY,
  LOOKS_LIKE_ID,
  MENTIONS_ID,
  PASSWORD,
  PERSON,
  PUBLIC_CODE,
  REFRESH_TOKEN,
  REQUEST_KEY,
  SENDER,
  START,
  TOKEN,
} from './words/fields.js'
import { ABOUT_ANOTHER, ABOUT_ONESELF, LOGOUT, NEEDS_PROOF, PERIOD, REFRESH, USING } from './words/routes.js'

/** A request that is being built, and all that its values may come from. */
export interface Situation {
  readonly operation: Operation
  readonly role: Role
  readonly user: User
  readonly users: readonly User[]
  readonly memory: Memory
  /** The tokens in mails. */
  readonly mailed: readonly string[]
  /** The plain names of the fields that the service has refused. */
  readonly corrections: ReadonlyMap<string, unknown>
}

/** A field that needs a value. */
interface Need extends Field, Situation {
  /** Its plain name. */
  readonly key: string
  /** The part of the request that has it. */
  readonly place: string
}

const isBareId = (name: string): boolean => /^_?(uu)?id$/.test(name)

const defined = (...all: (Scalar | undefined)[]): Scalar[] => [
  ...new Set(all.filter((one) => one !== undefined)),
]

/** Each rule returns the known values for a field, or null if the field gets a new value. */
export const LINKS: readonly Decision<Need, Scalar[] | null>[] = [
  {
    name: 'field of the sign-up',
    reason: 'A login repeats values of the sign-up under the same names, in any language.',
    decide: ({ role, name, user }) =>
      when(role === 'login' && user.account.has(name), defined(user.account.get(name))),
  },
  {
    name: 'no reference',
    reason: 'A choice, a flag and the key of a request refer to nothing, whatever their names.',
    decide: ({ schema, name }) =>
      when(schema.enum !== undefined || schema.type === 'boolean' || REQUEST_KEY.begins(name), null),
  },
  {
    name: 'password',
    reason: 'A login and a proof need the password of the user. Other routes set a new one.',
    decide(need) {
      const { key, name, user } = need
      if (!PASSWORD.test(key) || TOKEN.isIn(name) || key.includes('code')) return undefined
      return isOwnPassword(need) && user.fields.has('password') ? defined(user.valueFor(key)) : null
    },
  },
  {
    name: 'refresh token',
    reason: 'A refresh and a logout take the token that the login has brought, in its answer or in a cookie.',
    decide({ name, key, user, operation: { path } }) {
      if (!REFRESH_TOKEN.isIn(name) && !(key === 'token' && (REFRESH.isIn(path) || LOGOUT.isIn(path))))
        return undefined
      return defined(
        user.refreshToken ?? [...user.cookies].find(([one]) => REFRESH_TOKEN.isIn(one))?.[1] ?? user.token,
      )
    },
  },
  {
    name: 'mailed token',
    reason:
      'A confirmation and a reset take the token of a mail. Without a mail server, it is still in a row.',
    decide({ name, role, user, memory, mailed }) {
      if (!usesMail(role) || !isMailed(name)) return undefined
      const stored = memory.find(name, [], user.label).filter((one) => !user.tokens.includes(one))
      return defined(...mailed.slice(0, 2), ...stored.slice(0, 2))
    },
  },
  {
    name: 'start of a period',
    reason: 'A coupon that starts tomorrow cannot be used.',
    decide: ({ key, schema, operation }) =>
      START.test(key) && schema.type === 'string' && PERIOD.isIn(operation.path)
        ? [new Date().toISOString().slice(0, schema.format === 'date' ? 10 : undefined)]
        : undefined,
  },
  {
    name: 'own address',
    reason: 'A login and a request for a mail name the user who has signed up.',
    decide({ key, role, user, operation }) {
      const isOwn = role === 'login' || (role !== 'sign-up' && ABOUT_ONESELF.isIn(operation.path))
      if (!IDENTITY.test(key) || !isOwn) return undefined
      return user.valueFor(key) === undefined ? null : defined(user.valueFor(key))
    },
  },
  {
    name: 'address of a user',
    reason: 'A parameter and an invitation name a user who exists.',
    decide(need) {
      const { key, name, role, place, operation, users, memory, example } = need
      const isKnown = place !== 'body' || (ABOUT_ANOTHER.isIn(operation.path) && users.length > 1)
      if (!IDENTITY.test(key) || role === 'sign-up' || !isKnown) return undefined
      return defined(
        ...peopleFor(need).map((one) => one.valueFor(key)),
        ...memory.find(name, contextOf(operation.path, name)).slice(0, 1),
        when(place !== 'body', example as Scalar),
      )
    },
  },
  {
    name: 'id of a new thing',
    reason: 'A new thing gets a new id, even if the client chooses it.',
    decide: ({ place, parent, name, role, isRequired }) =>
      when(
        place === 'body' && parent === '' && isBareId(name) && (role === 'create' || role === 'sign-up'),
        isRequired ? null : [],
      ),
  },
  {
    name: 'id',
    reason: 'A made-up id gives status 404.',
    decide(need) {
      const { place, name, schema, example } = need
      const isId = ID.test(name) || schema.format === 'uuid' || LOOKS_LIKE_ID.test(textIn(example))
      if (need.role === 'sign-up' && IDENTITY.test(need.key.replace(/id$/, ''))) return null
      return place === 'path' || isId ? idsFor(need) : undefined
    },
  },
  {
    name: 'code',
    reason: '`couponCode` refers to a coupon, except in the request that creates one.',
    decide(need) {
      const { name, mailed, memory, user } = need
      if (!CODE.ends(name) || PUBLIC_CODE.isIn(name) || namesNewThing(need)) return undefined
      const found = [...(TOKEN.isIn(name) ? mailed.slice(0, 1) : []), ...memory.find(name, [], user.label)]
      return when(found.length > 0, found.slice(0, 2))
    },
  },
  {
    name: 'name of a resource',
    reason:
      'A field such as `category` holds an id if its description says so, or if the service refuses a word.',
    decide(need) {
      const { name, key, schema, corrections } = need
      const isSuspect = corrections.has(key) || MENTIONS_ID.test(textIn(schema.description))
      if (!isSuspect || schema.format !== undefined) return undefined
      const ids = idsFor({ ...need, name: `${singular(name)}Id`, place: 'other' }).filter(
        (one) => !/[\s/]/.test(String(one)),
      )
      return when(ids.length > 0, ids.slice(0, 2))
    },
  },
]

/** Returns the known values for a field, the most likely first; undefined if it refers to nothing, and gets a new value. */
export const linksFor = (field: Field, place: string, situation: Situation): Scalar[] | undefined =>
  decided(LINKS, { ...situation, ...field, place, key: plain(field.name) }) ?? undefined

function isOwnPassword({ name, role, operation }: Need): boolean {
  if (role === 'login' || CURRENT.isIn(name)) return true
  if (role === 'sign-up' || role === 'reset' || CHOSEN.isIn(name)) return false
  return operation.method === 'DELETE' || NEEDS_PROOF.isIn(operation.path)
}

/** Returns whether a code belongs to the thing that its request writes. */
function namesNewThing({ key, operation }: Need): boolean {
  const [kind = ''] = kindsOf(operation)
  const isNew = (operation.method === 'POST' || isUpdating(operation)) && !USING.isIn(kind)
  return isNew && (key.startsWith(kind) || ['code', 'sku', 'key'].includes(key))
}

function peopleFor({ name, operation, user, users }: Need): User[] {
  const others = users.filter((one) => one !== user)
  const isOther =
    !SENDER.isIn(name) && (ABOUT_ANOTHER.isIn(`${operation.path}/${name}`) || DESTINATION.begins(name))
  return isOther ? [...others, user] : [user, ...others]
}

/** Returns what an id may be about if its name does not say so. */
function contextFor({ name, parent, place, operation }: Need): string[] {
  if (place === 'body' && parent !== '' && parent !== name && isBareId(name))
    return [plain(parent), singular(parent)]
  return place === 'other' ? [] : contextOf(operation.path, name)
}

function idsFor(need: Need): Scalar[] {
  const { name, place, example, role, user, memory } = need
  const context = contextFor(need)
  const about = singular(plain(name).replace(/(uuid|id)s?$/, '')) || (context[1] ?? '')
  const people =
    PERSON.test(about) || usesMail(role) ? peopleFor(need).map((one) => one.fields.get('id')) : []
  const known = memory.find(name, context, user.label)
  // A customer or an author is a user only if the service has no such things of their own.
  const isUser = about.endsWith('user') || known.length === 0
  const found = isUser ? defined(...people.slice(0, 2), ...known) : defined(...known.slice(0, 2), ...people)
  const ids = found.length === 0 && PERSON.test(about) ? memory.find('userId', []) : found
  // The two ends of a transfer differ.
  if (DESTINATION.begins(name) && people.length === 0 && !name.startsWith('target')) ids.shift()
  const isPlausible = ids.length > 0 && place === 'path' && !LOOKS_LIKE_ID.test(textIn(example))
  return defined(...ids.slice(0, 3), when(isPlausible, example as Scalar))
}
