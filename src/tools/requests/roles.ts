import { fieldsOf, isReading, type Operation, plain } from './operation.js'
import { flattened } from './values.js'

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

export const PASSWORD = /password|^pass(wd)?$|^pwd$/
/** Matches the plain names of the fields that identify a user. */
export const IDENTITY =
  /^(user)?(email|login)(address)?$|^(username|identifier|identity|handle|phone(number)?|mobile)$|emailor|oremail/

/** Returns the plain names of the fields of a body, also those one level down. */
export function fieldNames({ body }: Operation): string[] {
  const below = (given: unknown): [string, unknown][] => {
    const { properties, example } = flattened(given)
    const examples = Object.entries(fieldsOf(example)).map(([key, one]) => [key, { example: one }])
    return Object.entries({ ...Object.fromEntries(examples), ...fieldsOf(properties) } as object).slice(
      0,
      100,
    )
  }
  return below(body?.schema).flatMap(([key, one]) => [key, ...below(one).map(([name]) => name)].map(plain))
}

/** Whether a route fills or empties the whole database, or ends the program. */
export const isMaintenance = ({ path, method }: Operation): boolean =>
  /\/(seed|seeder|(reset|drop|flush|wipe|clear|seed)[-_]?(db|database|data)|shutdown|maintenance[-_]mode|(admin|system)\/maintenance)(\/|$)/i.test(
    path,
  ) &&
  (method !== 'GET' || !/\/seed\/./.test(path))

export function roleOf(operation: Operation): Role {
  const { method, parameters } = operation
  const path = operation.path
    .replace(/\/\{[^}]*\}/g, '')
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .replaceAll('_', '-')
    .replace(/\/$/, '')
    .toLowerCase()
  const fields = fieldNames(operation)
  const hasPassword = fields.some((name) => PASSWORD.test(name))
  const hasToken = [...fields, ...parameters.map(({ name }) => plain(name))].some((name) =>
    /token|^(hash|otp|key)$|code$/.test(name),
  )
  const isPlainPost = method === 'POST' && !operation.path.includes('{')
  const mayLogIn =
    isPlainPost && (hasPassword || fields.length === 0 || fields.some((name) => IDENTITY.test(name)))
  if (/log-?(out|off)|sign-?out|revoke/.test(path) || method === 'DELETE') return 'spoil'
  if (/refresh|renew-?token/.test(path) || (fields.includes('refreshtoken') && !hasPassword)) return 'refresh'
  if (hasToken && /reset|recover|forgot|password/.test(path)) return 'reset'
  if (hasToken && /verif|confirm|activat|otp/.test(path) && !/pay|order/.test(path)) return 'confirm'
  if (isReading(operation)) return 'read'
  if (mayLogIn && /(regist(er|ration)|sign-?up)[^/]*(\/(email|local|user))?$/.test(path)) return 'sign-up'
  if (mayLogIn && /(log-?in|sign-?in|authenticate)[^/]*(\/(email|local|password))?$/.test(path))
    return 'login'
  if (isPlainPost && hasPassword && /\/(auth|sessions?|[\w-]*tokens?|jwt|local|authentication)$/.test(path))
    return 'login'
  if (
    isPlainPost &&
    hasPassword &&
    /\/(user|account|customer|member|client)s?(\/(create|new|add))?$/.test(path)
  )
    return 'sign-up'
  if (
    /forgot|recover|resend|(request|send)-|reset/.test(path) &&
    !hasPassword &&
    /pass|mail|verif/.test(path)
  )
    return 'update'
  const isAccount =
    /\/(me|users?|accounts?|profile|email)$/.test(path) &&
    method !== 'POST' &&
    (hasPassword || fields.some((name) => IDENTITY.test(name)))
  if (isAccount || /password|role|2fa|mfa|totp/.test(path.split('/').at(-1)!)) return 'spoil'
  if (
    /[/-](flush|purge|wipe|delete|remove|clear|cancel|archive|reject|decline|ban|block|suspend|leave|close|reset|disable|deactivate|un(?!it|iq|iv)\w+)\b/.test(
      path,
    )
  )
    return 'spoil'
  if (/check-?out|order|pay|purchase|submit|complete|finish|withdraw|transfer/.test(path)) return 'finish'
  return method === 'POST' ? 'create' : 'update'
}
