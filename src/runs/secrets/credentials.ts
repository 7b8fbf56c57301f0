/** Finds credentials in a value by its form: URLs and lists of them, `name=value` pairs, JSON, and the tokens of common services. */
import { tryDecodeUri } from '../../engine/input/stack-frame.js'
import { fromBase64 } from './encodings.js'
import { mapScalars } from './map-scalars.js'
import { classifyName, isNameOfPassword, looksGenerated } from './names.js'

declare const URL: new (
  text: string,
) => Readonly<Record<'username' | 'password' | 'pathname' | 'search', string>>
declare const URLSearchParams: new (query: string) => { get(name: string): string | null }

/** A credential, with the name of its place in the value, such as `password` or `AccountKey`. Stored files contain these names. */
export type Credential = readonly [name: string, text: string]

/** Returns a credential as a driver reads it, and as the value spells it. */
const withSpelling = (name: string, text: string, spelling: string): Credential[] => [
  [name, text],
  [`${name}.raw`, spelling],
]

function tryParse<T>(parse: () => T): T | undefined {
  try {
    return parse()
  } catch {
    return undefined
  }
}

/** Returns whether a field may have a credential. Services also take one in an HTTP header of their own, or as the parameter `code`. */
const isSuspect = (name: string): boolean =>
  classifyName(`_${name}`) !== undefined || /^(?:x-|code$)/i.test(name)

/** Returns whether the value of a field is a credential. A name such as `key` or `auth` may also have a setting. */
const isCredential = (name: string, value: string): boolean =>
  isNameOfPassword(`_${name}`) || (isSuspect(name) && looksGenerated(value))

const BETWEEN_ADDRESSES = /\s+|["']|[,;=](?=[a-z][\w+.:-]*:\/\/)/i
/** Matches the user and the password of an address that `URL` rejects: one with several hosts, or with a slash in its password. */
const USER_IN_URL = /\/\/([^/:]*?)(?::(?!\d+[/?;,])([^/]*|.*))?@/
/** Matches `user:password@address` and Oracle's `user/password@address`. */
const USER_WITHOUT_SCHEME = /^(?:jdbc:(?:\w+:)+)?([\w.$-]*)[:/](.+)@(.+)$/
const DATABASE_ADDRESS = /^(?:\w*\(|\/|[\w.-]+:\d+\b)/
/** Matches the token in the URL of a webhook, or of an API that has it after its version. */
const HOOK_TOKEN = /(?<=^(?:http|ws)s?:\/\/(?:[^?]*(?:hook|\/services)[^?]*|[^?]*\/v\d)\/)[\w-]{20,}/g

function findInAddress(address: string): Credential[] {
  if (!address.includes('://')) {
    const [, , password, rest] = USER_WITHOUT_SCHEME.exec(address) ?? []
    if (password === undefined) return []
    const isImage = /[/:]/.test(password) || /^sha\d+:/.test(rest)
    const isLogin =
      /^jdbc:/.test(address) || DATABASE_ADDRESS.test(rest) || (!isImage && looksGenerated(password))
    return isLogin ? [['password', password]] : []
  }
  const url = tryParse(() => new URL(address))
  const [, user = '', password = ''] = url?.username
    ? [address, url.username, url.password]
    : (USER_IN_URL.exec(address) ?? [])
  // These clients read a single name as the password. Other services take a token in place of the user.
  const isToken = looksGenerated(tryDecodeUri(user)) || (password === '' && /^(?:nats|redis)/.test(address))
  return [
    ...withSpelling('password', tryDecodeUri(password), password),
    ...(isToken ? withSpelling('user', tryDecodeUri(user), user) : []),
    ...(address.match(HOOK_TOKEN) ?? []).filter(looksGenerated).map((token): Credential => ['hook', token]),
  ]
}

/** Matches a name before its value: `name=`, `name:`, `"name":` or `--name `. */
const FIELD = /(?<![\w.-])(?:([\w.-]+)["']?[ \t]*([=:])[ \t]*|(--[\w.-]+) +(?!-))/g
const QUOTED = /^(?:"(?:\\.|""|[^"\\])*"|'(?:\\.|''|[^'\\])*'|\{(?:\}\}|[^}])*\})/s
const NEXT_FIELD = /[;,&\s]\s*[\w.-]+\s*=|\s--?\w|,[\w+]+:\/\/|;?\s*$/m

/** Returns the readings of the value with which a text begins. Each syntax ends it at another character. */
function readValue(name: string, text: string, separator: string): Credential[] {
  const quoted = QUOTED.exec(text)?.[0]
  if (quoted !== undefined) {
    const [inner, quote] = [quoted.slice(1, -1), quoted.at(-1)!]
    const unquoted = inner.replaceAll(quote + quote, quote)
    return withSpelling(name, quote === '}' ? unquoted : unquoted.replace(/\\([\\'"])/g, '$1'), inner)
  }
  const isQuery = /[?&]/.test(separator)
  const end = isQuery ? /[&\s]/ : { ';': /;/, ',': /,/, ' ': /\s/ }[separator]
  return [end ?? NEXT_FIELD, NEXT_FIELD].flatMap((one) => {
    const [value] = text.split(one, 1)
    const decoded = isQuery ? new URLSearchParams(`v=${value}`).get('v')! : tryDecodeUri(value)
    return withSpelling(name, decoded, value)
  })
}

const lineAt = (text: string, at: number): string =>
  text.slice(text.lastIndexOf('\n', at) + 1).split('\n', 1)[0]

function findInPairs(text: string): Credential[] {
  return [...text.matchAll(FIELD)].flatMap(({ 0: field, 1: key, 2: sign, 3: option, index }) => {
    const name: string = key ?? option
    if (!isSuspect(name)) return []
    const separator = /[;,](?= *$)|.$/.exec(text.slice(Math.max(0, index - 4), index))?.[0] ?? ''
    const rest = text.slice(index + field.length)
    // Unless the pair has its own line, as in YAML, the colon may stand before a port or in a sentence.
    if (sign === ':')
      return readValue(name, rest, ' ').filter(([, value]) =>
        /^\s*\S+ +\S+$/.test(lineAt(text, index))
          ? isCredential(name, value)
          : looksGenerated(value) && !/^\d+\//.test(value),
      )
    return readValue(name, rest, separator).filter(([, value]) => isCredential(name, value))
  })
}

/** Matches the tokens that show what they are: a private key, a JWT, and the prefixes of common services. */
const TOKEN =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?-----END [A-Z ]+-----|\beyJ[\w-]+\.[\w-]+\.[\w-]+|\b(?:gh[oprsu]_|github_pat_|gl[a-z]{1,4}t-|xox[a-z]-|[rs]k_(?:live|test)_|whsec_|AIza|A[KS]IA|(?:npm_|hf_|tok_|sk-|pypi-|dckr_pat_|shpat_|dop_v1_)(?=[\w-]*[A-Za-z\d]{20}))[\w-]{16,}|\bSG\.[\w-]{16,}\.[\w-]{16,}/
const TOKENS = new RegExp(String.raw`${TOKEN.source}|(?<=\b(?:Bearer|Basic) )[\w.~+/-]+=*`, 'g')
/** Matches the password of MySQL's option `-p`, and that of a line of `.pgpass`. */
const ARGUMENT = /(?<= -p)(?<=\b(?:mysql|mariadb).*)\S+|(?<=^[\w.*-]+:\d{4,5}:[a-z*][^:\s]*:[^:\s]+:)\S+/gm

/** Returns whether a credential is one even in a sentence: a token that shows what it is, or the password of a URL. */
export const isEvident = (credential: string, value: string): boolean =>
  TOKEN.test(credential) || value.includes(`:${credential}@`)

function findInJson(text: string): Credential[] | undefined {
  const data = /^\s*[{[]/.test(text) ? tryParse((): unknown => JSON.parse(text)) : undefined
  if (data === undefined) return undefined
  const found: Credential[] = []
  mapScalars(data, (value, field) => {
    if (isCredential(field, String(value))) found.push([field, String(value)])
    found.push(...findInText(String(value)))
    return value
  })
  return found
}

/** Returns the credentials in the Base64 of `user:password` or of any other form. */
function findInBase64(base64: string): Credential[] {
  const text = fromBase64(base64) ?? ''
  if (!/^[\s -~]+$/.test(text)) return []
  const password = /^[\w.@-]*:(?!\/\/)(.+)$/.exec(text)?.[1]
  return password === undefined ? findInText(text) : [['login', password]]
}

const findInText = (text: string): Credential[] =>
  findInJson(text) ?? [
    ...text.split(BETWEEN_ADDRESSES).flatMap(findInAddress),
    ...findInPairs(text),
    ...(text.match(TOKENS) ?? []).filter(looksGenerated).map((token): Credential => ['token', token]),
    ...(text.match(ARGUMENT) ?? []).map((password): Credential => ['argument', password]),
    // A URL may have a whole connection string as a parameter.
    ...(/%3D./i.test(text) ? findInPairs(tryDecodeUri(text)) : []).map(([, one]): Credential => [
      'argument',
      one,
    ]),
  ]

/** Returns the credentials in a value, by their names. Further ones of one name are numbered: `password.2`. */
export function findCredentials(value: string): Map<string, string> {
  const outer = findInText(value)
  const inner = [value, ...outer.map(([, text]) => text)].flatMap(findInBase64)
  const counts = new Map<string, number>()
  const credentials = new Map<string, string>()
  for (const [place, text] of [...outer, ...inner]) {
    if (text === '') continue
    const name = place.replace(/[^\w.-]/g, '_')
    const count = (counts.get(name) ?? 0) + 1
    counts.set(name, count)
    credentials.set(count === 1 ? name : `${name}.${count}`, text)
  }
  return credentials
}
