import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { trustOf } from '../../../src/tools/real/trust.js'
import { localNodes } from './nodes.js'

const cwd = mkdtempSync(join(tmpdir(), 'keys-'))
afterAll(() => rmSync(cwd, { recursive: true }))
const openssl = (words: string) => spawnSync('openssl', words.split(' '), { cwd }).status === 0
const make = (name: string, more = '') =>
  openssl(
    `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${more}`,
  )
const sign = (name: string, by: string) =>
  make(name, ` -CA ${by}.pem -CAkey ${by}.key -addext subjectAltName=IP:127.0.0.1`)
const hasKeys =
  make('ours') &&
  make('public') &&
  sign('a', 'ours') &&
  sign('b', 'ours') &&
  sign('c1', 'ours') &&
  sign('stranger', 'public') &&
  ['a', 'c1'].every((name) =>
    openssl(
      `pkcs12 -export -inkey ${name}.key -in ${name}.pem -certfile ours.pem -out ${name}.pfx -passout pass:`,
    ),
  )
const file = (name: string) => readFileSync(join(cwd, name))
const keysOf = (name: string) => ({
  key: file(`${name}.key`),
  cert: file(`${name}.pem`),
  ca: file('ours.pem'),
})
const secret = () => ({ serve: () => 'secret' })

/** Returns the answer that a client gets from the server a, or the first warning about its certificate. */
async function outcomeOf(server: object, client: object, id = 'c1'): Promise<string> {
  const { start, logs } = await localNodes()
  await start('a', secret, server)
  const answer = (await start(id, secret, { folder: undefined, ...client })).call('a', 0, { timeout: 20_000 })
  let outcome: string | undefined
  answer.then((text) => (outcome = text), String)
  return vi.waitUntil(() => outcome ?? logs.find((line) => /TLS|certificate/.test(line)), 20_000)
}

describe('TLS between real nodes', () => {
  it.for([
    [
      'accepts certificates that the configured CA has signed for the node names',
      () => [{ tls: keysOf('a') }, { tls: keysOf('c1') }],
      'secret',
    ],
    [
      'accepts certificates signed by the CA in a pfx file',
      () => [{ tls: { pfx: file('a.pfx') } }, { tls: { pfx: file('c1.pfx') } }],
      'secret',
    ],
    [
      'rejects a client without a certificate',
      () => [{ tls: { ...keysOf('a'), requestCert: undefined } }, { tls: { ca: file('ours.pem') } }],
      'refuses a TLS connection',
    ],
    [
      'rejects a certificate signed by a different CA',
      () => [{ tls: keysOf('a') }, { tls: keysOf('stranger') }],
      'refuses a TLS connection',
    ],
    [
      'rejects a client with the certificate of another node',
      () => [{ tls: keysOf('a') }, { tls: keysOf('b') }],
      'not for the name c1',
    ],
    [
      'rejects a server with the certificate of another node',
      () => [{ tls: keysOf('b') }, { tls: keysOf('c1') }],
      'not for the name a',
    ],
  ] as const)('%s', async ([, options, expected], { skip }) => {
    skip(!hasKeys, 'openssl is not installed')
    const [server, client] = options()
    expect(await outcomeOf(server, client)).toContain(expected)
  })

  it('accepts no message from a server that has the certificate of a client', async ({ skip }) => {
    skip(!hasKeys, 'openssl is not installed')
    const { start, logs } = await localNodes()
    const received: unknown[] = []
    await start('a', () => ({ receive: (...given: unknown[]) => void received.push(given) }), {
      tls: keysOf('a'),
    })
    await start('b', (env) => ({ start: () => env.send('a', { type: 'vote' }), receive() {} }), {
      tls: keysOf('c1'),
    })
    for (const refusal of [
      /closes the connection.* not for the name b/,
      /cannot reach b.* not for the name b/,
    ])
      await vi.waitUntil(() => logs.some((line) => refusal.test(line)), 20_000)
    expect(received).toEqual([])
  })

  it('trusts no public CA, and rejects options that would disable certificate verification', ({ skip }) => {
    skip(!hasKeys, 'openssl is not installed')
    const trust = (tls: object) => trustOf(tls)
    for (const ca of [undefined, null, '', []]) {
      const { listening, connecting } = trust({ pfx: file('a.pfx'), ca, rejectUnauthorized: undefined })
      for (const options of [listening, connecting('b')])
        expect(options).toMatchObject({ ca: [], rejectUnauthorized: true })
    }
    for (const other of [
      { rejectUnauthorized: false },
      { secureContext: {} },
      { SNICallback() {} },
      { requestCert: false },
    ])
      expect(() => trust({ ...keysOf('a'), ...other })).toThrow(`tls.${Object.keys(other)[0]}: could accept`)
    expect(() => trust({ ...keysOf('a'), key: file('b.key') })).toThrow('Node cannot use these keys')
  })
})

it('tells a client without ca how to trust the public authorities', async () => {
  const { start } = await localNodes()
  await expect(start('c1', () => ({ serve() {} }), { tls: {} })).rejects.toThrow('ca: tls.rootCertificates')
})
