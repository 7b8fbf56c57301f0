import { InputError, invalidValue } from '../../../engine/input/index.js'

/** The environment variable with the address of a queue. Unlike an argument, it is not visible in the list of processes. */
export const QUEUE_VARIABLE = 'SEEDBED_QUEUE'

/**
 * Returns the address of the Redis server of a queue, with its scheme in lower case: ioredis uses TLS only for exactly `rediss://`.
 *
 * @param given - the value of `--queue`; true or undefined if the option has none
 * @throws InputError without the password, if the address is missing or invalid
 */
export function resolveQueueAddress(given: string | true | undefined, env = process.env): string {
  const [field, text] = typeof given === 'string' ? ['--queue', given] : [QUEUE_VARIABLE, env[QUEUE_VARIABLE]]
  if (!text) throw new InputError('--queue', `give the address of a Redis server, or set ${QUEUE_VARIABLE}`)
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url !== undefined && isRedisUrl(url)) return url.href
  const hint = text.includes('@') ? 'Write / ? # % in a password as %2F %3F %23 %25.' : undefined
  throw invalidValue(
    field,
    'a URL such as redis://localhost:6379 or rediss://user:password@host:6380/1',
    redactUrl(text),
    hint,
  )
}

function isRedisUrl({ protocol, host, pathname, hash, password, searchParams }: URL): boolean {
  // A password with `#` or `?` would end the host early, and its beginning would become the port.
  const isCut = hash !== '' || [...searchParams.keys()].some((key) => key.includes('@'))
  const isEncoded = !/%(?![0-9a-f]{2})/i.test(password)
  return /^rediss?:$/.test(protocol) && host !== '' && /^\/?\d*$/.test(pathname) && !isCut && isEncoded
}

/** Redacts a possibly malformed URL, keeping only its scheme, host, port and path. */
function redactUrl(text: string): string {
  const [, scheme = '', rest] = /^(\s*[a-z][\w+.-]*:\/+)?(.*)$/is.exec(text)!
  // A query may contain `@` too, so nothing after `password=` is kept.
  const [beforeQuery, query] = rest.split(/([?&;,]\w*(?:pass|pwd|auth|token)\w*=)/i)
  const place = beforeQuery
    .replace(/^.*@/s, '…@')
    .replace(/[?#].*/s, '')
    .replace(/:(?!\d{1,5}(\/|$)).*/s, ':…')
  return `${scheme}${place}${query === undefined ? '' : `${query}…`}`
}

const REDIS_URL_ARGUMENT = /^(-[\w-]+=?)?(\s*(?:redis|valkey)[\w+]*:\/.*)$/is
const MISSPELT_QUEUE_OPTION = /^(--q[\w-]*=)(.*)$/is

/**
 * Removes passwords from addresses in the wrong place: after a misspelt option, or in place of a scenario. Such arguments are invalid, and errors
 * repeat them.
 */
export function redactMisplacedUrls(args: readonly string[]): string[] {
  return args.map((text, i) => {
    if (args[i - 1] === '--queue' || text.startsWith('--queue=')) return text
    const [, option = '', address] = REDIS_URL_ARGUMENT.exec(text) ?? MISSPELT_QUEUE_OPTION.exec(text) ?? []
    return address === undefined ? text : `${option}${redactUrl(address)}`
  })
}
