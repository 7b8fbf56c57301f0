import { contextOf, kindsOf, type Memory } from './memory.js'
import { type Operation, plain, type Scalar, singular, textIn } from './operation.js'
import { IDENTITY, PASSWORD, type Role } from './roles.js'
import type { User } from './user.js'
import type { Field } from './values.js'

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

const ID = /(^_?|[a-z\d]_|-)(id|uuid|ID)s?$|[a-z\d](Id|ID|Uuid|UUID)s?$|[a-z]_?[sS]lug$/
const BARE_ID = /^_?(uu)?id$/
const LOOKS_LIKE_ID = /^([\da-f]{24}|[\da-f]{8}-[\da-f-]{27}|c[a-z\d]{24}|\{\{.*\}\})$/i
const FORMS = [/^[\da-f]{24}$/i, /^[\da-f]{8}-[\da-f-]{27}$/i]
const PERSON =
  /(user|author|owner|member|customer|profile|friend|assignee|recipient|receiver|sender|participant|follow(ee|er|ing)?)$/
/** Matches routes and fields that are about another user. */
const OTHER =
  /follow|friend|block|invit|member|share|chat|message|recipient|receiver|assignee|participant|target|collaborator/i
const DESTINATION = /^(to|dest|destination|target|recipient|receiver|other|second)(?=[A-Z_]|$)/
/** Matches routes for things that are of use only after their start. Other things, such as bookings, must start in the future. */
const PERIOD =
  /coupon|promo|discount|offer|voucher|campaign|auction|poll|election|sale|subscription|quiz|exam/i

const defined = (...all: (Scalar | undefined)[]): Scalar[] => [
  ...new Set(all.filter((one) => one !== undefined)),
]

/** Returns the known values for a field, the most likely first; undefined if it refers to nothing, and gets a new value. */
export function linksFor(field: Field, place: string, situation: Situation): Scalar[] | undefined {
  const { operation, role, user, memory } = situation
  const { name, schema, example } = field
  const key = plain(name)
  if (
    schema.enum !== undefined ||
    schema.type === 'boolean' ||
    /idempotency|^x?(request|correlation)id/.test(key)
  )
    return undefined
  if (PASSWORD.test(key) && !/token|code/.test(key)) {
    const isProof =
      !/new|confirm/.test(key) &&
      (operation.method === 'DELETE' || /mail|2fa|mfa|delete/i.test(operation.path))
    const isOwn =
      role === 'login' ||
      /old|current|existing/.test(key) ||
      (isProof && role !== 'sign-up' && role !== 'reset')
    return isOwn && user.fields.has('password') ? defined(user.valueFor(key)) : undefined
  }
  if (/refresh/.test(key) || (key === 'token' && /refresh|log-?out|revoke/i.test(operation.path)))
    return defined(
      user.refreshToken ?? [...user.cookies].find(([one]) => /refresh/i.test(one))?.[1] ?? user.token,
    )
  if ((role === 'confirm' || role === 'reset') && /token$|^(hash|otp|key)$|code$/.test(key)) {
    const names = [
      name,
      ...(role === 'reset'
        ? ['resetToken', 'passwordResetToken', 'resetPasswordToken']
        : ['verificationToken', 'emailVerificationToken']),
    ]
    const stored = names
      .flatMap((one) => memory.find(one, [], user.label))
      .filter((one) => !user.tokens.includes(String(one)))
    return defined(...situation.mailed.slice(0, 2), ...stored.slice(0, 2))
  }
  if (
    /^(start|valid|active)s?(date|at|time|from)$/.test(key) &&
    schema.type === 'string' &&
    PERIOD.test(operation.path)
  )
    return [new Date().toISOString().slice(0, schema.format === 'date' ? 10 : undefined)]
  if (IDENTITY.test(key) && role !== 'sign-up') {
    const isOwn = role === 'login' || /pass|verif|confirm|otp|resend|forgot|magic/i.test(operation.path)
    if (isOwn) return user.valueFor(key) === undefined ? undefined : defined(user.valueFor(key))
    if (place !== 'body' || (OTHER.test(operation.path) && situation.users.length > 1))
      return defined(
        ...peopleFor(name, situation).map((one) => one.valueFor(key)),
        ...memory.find(name, contextOf(operation.path, name)).slice(0, 1),
        place === 'body' ? undefined : (example as Scalar | undefined),
      )
  }
  // A new thing gets a new id, even if the client chooses it.
  if (place === 'body' && field.parent === '' && BARE_ID.test(name) && /^(create|sign-up)$/.test(role))
    return field.isRequired ? undefined : []
  if (
    place === 'path' ||
    ID.test(name) ||
    /[aA]ccount_?[nN]umber$/.test(DESTINATION.test(name) || /^(from|source|sender)/.test(name) ? name : '') ||
    schema.format === 'uuid' ||
    LOOKS_LIKE_ID.test(textIn(example))
  )
    return idsFor(field, place, situation)
  // `couponCode` refers to a coupon, except in the request that creates one.
  const [kind = ''] = kindsOf(operation.path)
  const isNew =
    /^(post|put|patch)$/i.test(operation.method) &&
    !/apply|redeem|use|validate|check|join|accept|claim/.test(kind)
  const isOwnKind = isNew && (key.startsWith(kind) || /^(code|sku|key|number)$/.test(key))
  if (
    /(code|token|sku|key)$/.test(key) &&
    !isOwnKind &&
    !/zip|post|pin|country|currency|phone|area|lang/.test(key)
  ) {
    const found = [
      ...(/token/.test(key) ? situation.mailed.slice(0, 1) : []),
      ...memory.find(name, [], user.label),
    ]
    if (found.length > 0) return found.slice(0, 2)
  }
  // A field with the name of a resource, such as `category`, may hold its id.
  const isSuspect = situation.corrections.has(key) || /\b(id|objectid)s?\b/i.test(textIn(schema.description))
  if (!isSuspect || schema.format !== undefined) return undefined
  const ids = idsFor({ ...field, name: `${singular(name)}Id` }, 'other', situation).filter(
    (one) => !/[\s/]/.test(String(one)),
  )
  return ids.length > 0 ? ids.slice(0, 2) : undefined
}

function peopleFor(name: string, { operation, user, users }: Situation): User[] {
  const others = users.filter((one) => one !== user)
  const isOther =
    !/sender|author|owner|^from/i.test(name) && (OTHER.test(operation.path + name) || DESTINATION.test(name))
  return isOther ? [...others, user] : [user, ...others]
}

function idsFor({ name, parent, schema, example }: Field, place: string, situation: Situation): Scalar[] {
  const { operation, user, memory } = situation
  const isNested = place === 'body' && parent !== '' && parent !== name && BARE_ID.test(name)
  const context = isNested ? ['', singular(parent)] : place === 'other' ? [] : contextOf(operation.path, name)
  const about = singular(plain(name).replace(/(uuid|id)s?$/, '')) || (context[1] ?? '')
  const isPerson = PERSON.test(about) || situation.role === 'confirm' || situation.role === 'reset'
  const people = isPerson ? peopleFor(name, situation).map((one) => one.fields.get('id')) : []
  const isFile = /photo|image|avatar|picture|attachment|cover|media|document/.test(about)
  // `methodId` in `delivery` may be the id of a delivery method.
  const longer = place === 'body' && parent !== '' && !isNested ? [`${singular(parent)}_${name}`] : []
  const known = [
    ...longer.filter((one) => memory.knowsKindOf(one)),
    name,
    ...(isFile ? ['fileId', 'uploadId'] : []),
  ].flatMap((one) => memory.find(one, context, user.label))
  // A customer or an author is a user only if the service has no such things of their own.
  const isUser = /user$/.test(about) || known.length === 0
  const found = isUser ? defined(...people.slice(0, 2), ...known) : defined(...known.slice(0, 2), ...people)
  const fitting = found.length === 0 && PERSON.test(about) ? memory.find('userId', []) : found
  // An id of a payment provider has another form than those of the service.
  const form = /integer|number/.test(textIn(schema.type))
    ? /^\d+$/
    : schema.format === 'uuid'
      ? FORMS[1]
      : FORMS.find((one) => one.test(textIn(example)))
  fitting.sort((a, b) => Number(form?.test(String(b)) ?? 0) - Number(form?.test(String(a)) ?? 0))
  // The two ends of a transfer differ.
  if (DESTINATION.test(name) && people.length === 0 && !/^target/.test(name)) fitting.shift()
  const isPlausible = fitting.length > 0 && place === 'path' && !LOOKS_LIKE_ID.test(textIn(example))
  return defined(...fitting.slice(0, 3), isPlausible ? (example as Scalar | undefined) : undefined)
}
