import { createHash, createHmac } from 'node:crypto'
import { invalidValue, rejectUnknownFields, unknownWord } from '../../engine/input/index.js'
import type { RequestHook } from '../../runs/scenario/options.js'

type Headers = Readonly<Record<string, string | undefined>>

interface Delivery {
  readonly secret: string
  readonly body: Uint8Array
  readonly headers: Headers
  /** Seconds since 1970. */
  readonly time: number
  /** Equal for equal bodies, as when a provider delivers an event again. */
  readonly id: string
}

const hmac = (key: string | Buffer, prefix: string, body: Uint8Array, encoding: 'hex' | 'base64'): string =>
  createHmac('sha256', key).update(prefix).update(body).digest(encoding)

const SCHEMES = {
  stripe: ({ secret, body, time }: Delivery): Headers => ({
    'stripe-signature': `t=${time},v1=${hmac(secret, `${time}.`, body, 'hex')}`,
  }),
  github: ({ secret, body, headers, id }: Delivery): Headers => ({
    'x-github-delivery': headers['x-github-delivery'] ?? id,
    'x-hub-signature-256': `sha256=${hmac(secret, '', body, 'hex')}`,
  }),
  standard({ secret, body, headers, time, id: ownId }: Delivery): Headers {
    const id = headers['webhook-id'] ?? headers['svix-id'] ?? `msg_${ownId}`
    const key = Buffer.from(secret.replace(/^whsec_/, ''), 'base64')
    const fields = Object.entries({
      id,
      timestamp: String(time),
      signature: `v1,${hmac(key, `${id}.${time}.`, body, 'base64')}`,
    })
    return Object.fromEntries(
      ['webhook', 'svix'].flatMap((prefix) => fields.map(([name, value]) => [`${prefix}-${name}`, value])),
    )
  },
}

/**
 * Returns a function for `beforeRequest` that signs the requests to one path, as a provider signs its webhooks. It uses the virtual time.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { signedWebhook } from 'seedbed/node'
 * const beforeRequest = signedWebhook({ path: '/webhooks/stripe', scheme: 'stripe', secret: 'whsec_test' })
 * typeof beforeRequest // => 'function'
 * ```
 * @public
 */
export function signedWebhook(options: {
  /** The end of the path of the route. */
  readonly path: string
  /** `standard` is the scheme of Standard Webhooks and Svix. */
  readonly scheme: 'stripe' | 'github' | 'standard'
  /** The secret that the service has in the scenario. */
  readonly secret: string
}): RequestHook {
  rejectUnknownFields('signedWebhook', options, { path: true, scheme: true, secret: true })
  const { path, scheme, secret } = options
  if (typeof path !== 'string' || !path.startsWith('/'))
    throw invalidValue('signedWebhook.path', 'a path such as /webhooks/stripe', path)
  if (!Object.hasOwn(SCHEMES, scheme))
    throw unknownWord('signedWebhook.scheme', String(scheme), Object.keys(SCHEMES), 'a scheme')
  if (typeof secret !== 'string' || secret === '')
    throw invalidValue('signedWebhook.secret', 'a non-empty string', secret)
  return ({ url, headers, bytes: body = new Uint8Array() }) => {
    if (!new URL(url).pathname.endsWith(path)) return undefined
    const id = createHash('sha256')
      .update(body)
      .digest('hex')
      .replace(/(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
    return { headers: SCHEMES[scheme]({ secret, body, headers, time: Math.floor(Date.now() / 1000), id }) }
  }
}
