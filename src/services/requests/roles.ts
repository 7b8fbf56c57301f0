import { fieldsOf, isReading, type Operation, plain } from './operation.js'
import { decided, type Decision, when, type Words, wordsIn } from './rules.js'
import { flattened } from './schemas.js'
import { IDENTITY, MAILED, PASSWORD, TOKEN } from './words/fields.js'
import {
  ACCOUNT,
  ASKS_FOR_MAIL,
  CONFIRM,
  CREATING,
  ENDING,
  FINISHING,
  LOGIN,
  LOGOUT,
  MAIL_TOPIC,
  MAINTENANCE,
  PAYMENT,
  PEOPLE,
  REFRESH,
  RESET,
  SECURITY,
  SESSION,
  SIGN_UP,
  UNDOING,
  WAY,
} from './words/routes.js'

/** The purpose of a route, guessed from its path and its fields. It decides when the route is sent, and whether it is undone. */
export type Role =
  | 'sign-up'
  | 'login'
  /** Uses a token from a mail. */
  | 'confirm'
  | 'reset'
  | 'refresh'
  | 'create'
  | 'update'
  /** Uses up what other requests have prepared, such as a cart. */
  | 'finish'
  | 'read'
  /** Deletes something, or changes or ends a login. */
  | 'spoil'

/** Returns the names of the fields of a body, also those one level down. */
export function fieldNames({ body }: Operation): string[] {
  const below = (given: unknown): [string, unknown][] => {
    const { properties, example } = flattened(given)
    const examples = Object.entries(fieldsOf(example)).map(([key, one]) => [key, { example: one }])
    return Object.entries({ ...Object.fromEntries(examples), ...fieldsOf(properties) } as object).slice(
      0,
      100,
    )
  }
  return below(body?.schema).flatMap(([key, one]) => [key, ...below(one).map(([name]) => name)])
}

export const asksForPassword = (operation: Operation): boolean =>
  fieldNames(operation).some((name) => PASSWORD.test(plain(name)))

/** Returns whether a route takes a token from a mail. */
export const usesMail = (role: Role): boolean => role === 'confirm' || role === 'reset'

/** Returns whether the answer of a route says who a user is. */
export const isEntry = (role: Role): boolean => role === 'sign-up' || role === 'login'

/** Returns whether a second user may send the same request. */
export const isShared = (role: Role): boolean => ['create', 'update', 'finish', 'spoil'].includes(role)

/** Returns whether a name is that of a secret from a mail. */
export const isMailed = (name: string): boolean => MAILED.ends(name) || name === 'key'

/** Returns whether a route must not be sent. `GET /seed/7` reads a thing that is named seed, and `POST /plants/{id}/seed` concerns one thing. */
export const isMaintenance = ({ path, method }: Operation): boolean =>
  MAINTENANCE.test(path.replace(/\{.*/, '')) && (method !== 'GET' || !/\/seed\/./.test(path))

/** The facts about a route that the rules read. */
interface Route {
  readonly method: string
  /** The path without its parameters, and its last two parts. */
  readonly path: string
  readonly parent: string
  readonly last: string
  readonly hasPassword: boolean
  readonly hasIdentity: boolean
  readonly hasToken: boolean
  readonly hasRefreshToken: boolean
  /** Whether it is a POST without parameters that has a password, or may have one. */
  readonly takesPassword: boolean
  readonly mayLogIn: boolean
}

const endsIn = (words: Words, { parent, last }: Route): boolean =>
  words.isIn(last) || (WAY.is(last) && words.isIn(parent))

export const ROLES: readonly Decision<Route, Role>[] = [
  {
    name: 'deletion or logout',
    reason: 'Later requests need what it removes.',
    decide: ({ method, path }) => when(method === 'DELETE' || LOGOUT.isIn(path), 'spoil'),
  },
  {
    name: 'refresh',
    reason: 'It needs the refresh token, and makes that invalid.',
    decide: (route) =>
      when(REFRESH.isIn(route.path) || (route.hasRefreshToken && !route.hasPassword), 'refresh'),
  },
  {
    name: 'reset with a token',
    reason: 'It needs the mail about the password.',
    decide: ({ hasToken, path }) => when(hasToken && RESET.isIn(path), 'reset'),
  },
  {
    name: 'confirmation with a token',
    reason: 'It needs the mail of the sign-up, and may be a GET.',
    decide: ({ hasToken, path }) => when(hasToken && CONFIRM.isIn(path) && !PAYMENT.isIn(path), 'confirm'),
  },
  {
    name: 'reading',
    reason: 'The words in its path name what it reads, not what it does.',
    decide: (route) => when(isReading(route), 'read'),
  },
  {
    name: 'named sign-up',
    reason: 'Its document may name no fields.',
    decide: (route) => when(route.mayLogIn && endsIn(SIGN_UP, route), 'sign-up'),
  },
  {
    name: 'named login',
    reason: 'Its document may name no fields.',
    decide: (route) => when(route.mayLogIn && endsIn(LOGIN, route), 'login'),
  },
  {
    name: 'new session',
    reason: 'In REST, a login creates a session or a token.',
    decide: ({ takesPassword, last }) => when(takesPassword && SESSION.ends(last), 'login'),
  },
  {
    name: 'new user',
    reason: 'In REST, a sign-up creates a user.',
    decide: ({ takesPassword, parent, last }) =>
      when(takesPassword && PEOPLE.is(CREATING.is(last) ? parent : last), 'sign-up'),
  },
  {
    name: 'request for a mail',
    reason: 'Its mail must be kept for the route that uses the token.',
    decide: ({ hasPassword, path }) =>
      when(!hasPassword && ASKS_FOR_MAIL.isIn(path) && MAIL_TOPIC.isIn(path), 'update'),
  },
  {
    name: 'change of an account',
    reason: 'The user could not log in afterwards.',
    decide: ({ method, last, hasPassword, hasIdentity }) =>
      when(
        SECURITY.isIn(last) || (method !== 'POST' && ACCOUNT.is(last) && (hasPassword || hasIdentity)),
        'spoil',
      ),
  },
  {
    name: 'end of a thing',
    reason: 'It works like a deletion.',
    decide: ({ path }) =>
      when(ENDING.isIn(path) || wordsIn(path).some((word) => UNDOING.test(word)), 'spoil'),
  },
  {
    name: 'checkout',
    reason: 'It succeeds only after the routes that prepare it.',
    decide: ({ path }) => when(FINISHING.isIn(path), 'finish'),
  },
]

export function roleOf(operation: Operation): Role {
  const { method, parameters } = operation
  const path = operation.path.replace(/\/\{[^}]*\}/g, '')
  const [last = '', parent = ''] = path.split('/').filter(Boolean).reverse()
  const fields = fieldNames(operation)
  const hasPassword = asksForPassword(operation)
  const hasIdentity = fields.some((name) => IDENTITY.test(plain(name)))
  const isPlainPost = method === 'POST' && !operation.path.includes('{')
  const route = {
    method,
    path,
    parent,
    last,
    hasPassword,
    hasIdentity,
    hasToken: [...fields, ...parameters.map(({ name }) => name)].some(
      (name) => TOKEN.isIn(name) || isMailed(name),
    ),
    hasRefreshToken: fields.map(plain).includes('refreshtoken'),
    takesPassword: isPlainPost && hasPassword,
    mayLogIn: isPlainPost && (hasPassword || hasIdentity || fields.length === 0),
  }
  return decided(ROLES, route) ?? (method === 'POST' ? 'create' : 'update')
}
