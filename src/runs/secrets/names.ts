/** Tells the names of secrets from other names, and the texts that people write from generated ones. */

/** The last words of the names of secrets. */
const SECRET_ENDING =
  /(?:(?:^|_)(?:pass|passwd|passphrase|pw|key|key_id|salt|credentials?|creds|pin|pat|jwt|auth|authorization|cookie)|_pwd|secrets?|password|token|(?:api|access|private|session)key|(?:require|store|key|ssh)pass)\d*$/
/** Words that suggest a secret in any position, as in `API_KEY_2` or `SLACK_WEBHOOK_URL`. */
const SECRET_WORD =
  /(?:^|_)(?:pass|keys?|tokens|credentials|auth|dsn|webhook|sig|signature)(?:_|$)|secret|password|token_|apikey/
/** The words that settings do not use, unlike `key`, `auth` and `cookie`. */
const UNAMBIGUOUS_ENDING =
  /(?:pass(?:wd|word|phrase)?|pwd?|secrets?|token|pin|authorization|(?:api|access|account|private|secret|signing|encryption|master)_?key)$/
/** The last words of names that only resemble those of secrets, such as `CACHE_KEY` and `WEBHOOK_HEAD_REF`. */
const PUBLIC_ENDING =
  /(?:^|_)(?:(?:partition|sort|shard|routing|cache|idempotency|public|kms|step|group|plan|result)_key(?:_id)?|(?:token|auth|credentials)_(?:\w+_)?ur[li]|prefix|commit|sha|ref|branch)$/
/** The last words of the names of texts that people write, such as commit messages. */
const TEXT_ENDING =
  /(?:message(?:_extended)?|msg|title|description|subject|comment|notes|(?:pr|issue|commit|comment)_body)$/

const toSnakeCase = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z])|[^a-zA-Z\d]+/g, '_')
    .replace(/_\d+$/, '')
    .toLowerCase()

/** Returns what the name of a variable or a field says about its value. */
export function classifyName(name: string): 'secret' | 'private' | undefined {
  const words = toSnakeCase(name)
  if (PUBLIC_ENDING.test(words)) return undefined
  return SECRET_ENDING.test(words) ? 'secret' : SECRET_WORD.test(words) ? 'private' : undefined
}

/** Returns whether a name belongs to secrets only, like `DB_PASSWORD` and unlike `PARTITION_KEY`. */
export const isNameOfPassword = (name: string): boolean =>
  classifyName(name) === 'secret' && UNAMBIGUOUS_ENDING.test(toSnakeCase(name))

/** Returns whether a variable holds a text that people write. Such a text may mention `token=…` or `Bearer …`. */
export const isProse = (name: string, value: string): boolean =>
  TEXT_ENDING.test(toSnakeCase(name)) || /^\p{Lu}\p{Ll}+ \p{Ll}+ (?!=)/u.test(value)

const WORD =
  /^(?:\d{0,8}[a-z]{0,3}|(?:\p{Lu}?\p{Ll}{1,15}(?:\p{Lu}\p{Ll}{1,15}){0,4}|\p{Lu}{1,15})(?:\d{1,4}[a-z]?)?)$/u

/** Returns whether a text is more than words and short numbers, such as `user_id`, `createdAt` or `orders:v2:{id}`. */
export const looksGenerated = (text: string): boolean =>
  !text.split(/[\s_.:/@=,;?&#*{}-]+/).every((word) => WORD.test(word))
