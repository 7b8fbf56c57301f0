import { expect, it } from 'vitest'
import { callers, run, scenario } from 'seedbed'
import { client, oidcIssuer, programs } from 'seedbed/node'

const post = (
  path: string,
  fields: Record<string, string>,
  authorization = `Basic ${btoa('my+shop:secret')}`,
) =>
  fetch(`http://auth/${path}`, {
    method: 'POST',
    body: new URLSearchParams(fields),
    headers: { authorization },
    redirect: 'manual',
  })

async function signIn() {
  const back = { redirect_uri: 'http://app/' }
  const { headers } = await post('authorize', {
    ...back,
    client_id: 'my shop',
    response_type: 'code',
    max_age: '9',
  })
  const code = new URL(headers.get('location')!).searchParams.get('code')!
  const tokens: any = await (await post('token', { ...back, grant_type: 'authorization_code', code })).json()
  const refresh = { grant_type: 'refresh_token', refresh_token: tokens.refresh_token }
  return {
    claims: JSON.parse(Buffer.from(tokens.id_token.split('.')[1], 'base64url').toString()),
    info: (await post('userinfo', {}, `Bearer ${tokens.access_token}`)).status,
    challenge: (await post('userinfo', {})).headers.get('www-authenticate'),
    refreshes: [
      (await post('token', refresh)).status,
      (await post('token', { ...refresh, client_id: 'other' })).status,
    ],
  }
}

it('the issuer follows OpenID Connect Core for POST, max_age, encoded client ids and refresh tokens', async () => {
  const clients = callers(client(signIn), { count: 1, requests: 1, request: () => 0 })
  const login = scenario({
    name: 'login',
    servers: programs({ auth: oidcIssuer() }),
    clients,
    duration: 100,
    checks: [],
  })
  expect((await run(login, { seed: 0 })).history[0].output).toMatchObject({
    claims: { aud: 'my shop', auth_time: Date.parse('2030-01-01') / 1000 },
    info: 200,
    challenge: 'Bearer error="invalid_token"',
    refreshes: [200, 400],
  })
})
