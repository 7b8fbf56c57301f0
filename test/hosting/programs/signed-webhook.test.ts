import { oidcIssuer, signedWebhook } from 'seedbed/node'
import { afterEach, expect, test, vi } from 'vitest'

afterEach(() => void vi.useRealTimers())

const [secret, body] = ['whsec_c2VlZGJlZA==', '{"name":"Zoë"}']
const request = {
  route: '',
  method: 'POST',
  url: 'http://api/v1/hook?a',
  body,
  bytes: Buffer.from(body),
  user: undefined,
}

// The signatures are those of the packages stripe, @octokit/webhooks-methods and svix.
test.each([
  [
    'stripe',
    {
      'stripe-signature': 't=1893456000,v1=b3e8e3baab8b1a8088400d1a54875d79bfc1c0581cdd95ccf8a25bff483f9704',
    },
  ],
  [
    'github',
    { 'x-hub-signature-256': 'sha256=d3b78646a676275321c663c44c074e0f9df8de91ae8e8f8aff9f848ec7a7887f' },
  ],
  [
    'standard',
    {
      'webhook-id': 'msg_1',
      'svix-timestamp': '1893456000',
      'svix-signature': 'v1,ZMC/CfTI+XJLLUN01gRqaCHWGZ8oW7rHnUq/rIZSdnU=',
    },
  ],
] as const)('signs like %s, and only its path', (scheme, headers) => {
  vi.useFakeTimers({ now: Date.UTC(2030, 0) })
  const hook = signedWebhook({ path: '/hook', scheme, secret })
  expect(hook({ ...request, headers: { 'svix-id': 'msg_1' } })).toMatchObject({ headers })
  expect(hook({ ...request, url: 'http://api/hook/other', headers: {} })).toBeUndefined()
})

test.each([
  [() => signedWebhook({ path: 'hook', scheme: 'stripe', secret }), 'signedWebhook.path'],
  [() => signedWebhook({ path: '/', scheme: 'svix' as never, secret }), 'standard'],
  [() => signedWebhook({ path: '/', scheme: 'stripe', secret: undefined as never }), 'signedWebhook.secret'],
  [() => oidcIssuer({ audience: 7 as never }), 'oidcIssuer.audience'],
  [() => oidcIssuer({ port: 0 }), 'oidcIssuer.port'],
  [() => oidcIssuer({ url: '' } as never), 'url'],
])('names an invalid option: %#', (create, message) => expect(create).toThrow(message))
