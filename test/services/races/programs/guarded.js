// Each route gives a reward once, and checks that before it writes. The routes differ in how a request proves its sender.
import { createHmac, randomUUID } from 'node:crypto'
import express from 'express'
import { Redis } from 'ioredis'
import { createRemoteJWKSet, jwtVerify } from 'jose'
import * as openid from 'openid-client'

const { ISSUER = 'https://login.example.com/realms/shop', PASSWORD = '' } = process.env
const redis = new Redis('redis://cache')
const keys = createRemoteJWKSet(new URL(`${ISSUER}/protocol/openid-connect/certs`))
const app = express().use(express.text({ type: '*/*' }))
const hmac = (text) => createHmac('sha256', 'whsec_test').update(text).digest('hex')
const sessionOf = ({ headers }) => redis.get(`session:${/sid=([\w-]+)/.exec(headers.cookie)?.[1]}`)

async function reward(response, who, what = 'reward') {
  if (!who) return response.sendStatus(401)
  if (await redis.sismember('rewarded', what)) return response.sendStatus(409)
  await redis.sadd('rewarded', what)
  await redis.incr('paid')
  return response.status(201).send(who)
}

async function begin(response, value) {
  const id = randomUUID()
  await redis.set(`session:${id}`, value)
  return response.cookie('sid', id)
}

app.post('/by-token', async ({ headers }, response) => {
  const options = { issuer: ISSUER, audience: 'rewards', maxTokenAge: '1d' }
  const { payload } = await jwtVerify(headers.authorization?.slice(7), keys, options).catch(() => ({}))
  await reward(response, payload?.role === 'member' && payload.email)
})

app.get('/start', async (request, response) => {
  const [config, verifier] = [
    await openid.discovery(new URL(ISSUER), 'shop', 'x'),
    openid.randomPKCECodeVerifier(),
  ]
  const code_challenge = await openid.calculatePKCECodeChallenge(verifier)
  const parameters = {
    redirect_uri: 'http://localhost:3000/back',
    scope: 'openid',
    state: verifier,
    nonce: verifier,
  }
  const { href } = openid.buildAuthorizationUrl(config, {
    ...parameters,
    code_challenge,
    code_challenge_method: 'S256',
  })
  response.cookie('verifier', verifier).redirect(href)
})

app.get('/back', async ({ url, headers }, response) => {
  const [config, verifier] = [
    await openid.discovery(new URL(ISSUER), 'shop', 'x'),
    /verifier=([\w-]+)/.exec(headers.cookie)[1],
  ]
  const checks = { pkceCodeVerifier: verifier, expectedState: verifier, expectedNonce: verifier }
  const tokens = await openid.authorizationCodeGrant(config, new URL(url, 'http://localhost:3000'), checks)
  const { access_token } = await openid.refreshTokenGrant(config, tokens.refresh_token)
  const { email } = await openid.fetchUserInfo(config, access_token, tokens.claims().sub)
  ;(await begin(response, email)).sendStatus(204)
})

app.post('/login', async ({ body }, response) => {
  const { email, password } = JSON.parse(body)
  if (password !== PASSWORD) return response.sendStatus(401)
  return (await begin(response, `${email} with ${password}`)).sendStatus(204)
})

app.post('/by-cookie', async (request, response) => reward(response, await sessionOf(request)))

app.post('/webhooks/stripe', async ({ headers, body }, response) => {
  const [, time, signature] = /^t=(\d+),v1=(\w+)$/.exec(headers['stripe-signature']) ?? []
  const isValid = signature === hmac(`${time}.${body}`) && Math.abs(Date.now() / 1000 - Number(time)) < 5
  await reward(response, isValid && 'stripe', JSON.parse(body).id)
})

export default app.listen(3000)
