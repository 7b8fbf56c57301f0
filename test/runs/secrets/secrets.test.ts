import * as fc from 'fast-check'
import assert from 'node:assert'
import { inspect } from 'node:util'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { listSecretParts } from '../../../src/runs/secrets/classify.js'
import { concealData, concealJson, concealPart, concealSecrets } from '../../../src/runs/secrets/conceal.js'
import { concealRecord, revealRecord, withVariables } from '../../../src/runs/secrets/references.js'
import { SecretFilter } from '../../../src/runs/secrets/secret-filter.js'
import { declareVariables, ENVIRONMENT } from '../../../src/runs/secrets/variables.js'
import { CI_ENVIRONMENTS, DEPLOY_TOKEN, REQUESTS } from './ci-environments.js'

afterEach(() => void vi.unstubAllEnvs())

const TOKEN = 'tok_Gk4Wn8Rb2Yt6Md0Hs5Cx9Fv3'
const conceal = (value: string, text: string) =>
  new SecretFilter([{ name: 'API_TOKEN', value, source: 'a.env' }]).replace(text, () => '#')

describe('a variable', () => {
  it.each([
    ['API_TOKEN', TOKEN, false, 'everywhere'],
    ['stripeKey', 'hunter2', false, 'everywhere'],
    ['PGPASSWORD', 'super-secret', false, 'everywhere'],
    ['npm_config__authToken', 'correcthorsebattery', false, 'everywhere'],
    ['CARD_PIN', '4929173650281', false, 'everywhere'],
    ['API_KEY_STAGING', TOKEN, false, 'everywhere'],
    ['DATABASE_URL', 'postgres://shop:s3cr3t@db/shop', false, 'everywhere'],
    ['DB_PASSWORD', 'sunshine', false, 'labelled'],
    ['DB_PASSWORD', 'book-store', false, 'labelled'],
    ['API_KEY', '3000', false, 'labelled'],
    ['API_KEY', 'test', false, undefined],
    ['DB_PASSWORD', 'postgres', false, undefined],
    ['TLS_KEY', '/etc/ssl/key-2027.pem', false, undefined],
    ['TOKEN_URL', 'https://login.example.com/oauth2/token', false, undefined],
    ['SECRET_TTL', '86400000', false, undefined],
    ['PWD', '/x1/Zk39a', false, undefined],
    ['GIT_AUTHOR_EMAIL', 'ada@example.com', false, undefined],
    ['BUILD', TOKEN, false, 'everywhere'],
    ['BUILD', TOKEN, true, 'everywhere'],
    ['MAIL_FROM', 'ada@example.com', true, 'everywhere'],
    ['PHRASE', 'plum ladder otter', true, 'everywhere'],
    ['HOOK', 'https://hooks.example.com/T01/Xq7Zr2Lw9Xc4', true, 'everywhere'],
    ['PAYMENTS', 'http://payments:3001/api/v1', true, undefined],
    ['BROKERS', 'kafka-1:9092,10.0.0.2:9092', true, undefined],
    ['REGION', 'us-east-1', true, undefined],
    ['NODE_ENV', 'development', true, undefined],
    ['SCHEDULE', '*/5 * * * *', true, undefined],
    ['SIGNING_KEY', 'open_sesame', false, 'everywhere'],
    ['PROJECT_KEY', 'open_sesame', false, 'labelled'],
    ['CACHE_KEY', 'linux-91c4e7b2a05d48f3', false, undefined],
    ['JWT_SECRET', 'test-secret', false, undefined],
    ['ENCRYPTION_KEY', '0123456789abcdef0123456789abcdef', false, undefined],
    ['BUILD_NAME', 'uploadToS3Bucket', false, undefined],
    ['COMMIT_MESSAGE', 'token=expired7Token', false, undefined],
    ['COMMIT_MESSAGE', `Revoke ${TOKEN}`, false, 'everywhere'],
    ['MESSAGE_BROKER', 'host=mq password=Vq7kRm2x', false, 'everywhere'],
  ])('%s=%s (private: %s) is concealed: %s', (name, value, isPrivate, secrecy) => {
    expect(listSecretParts(name, value, isPrivate, '/home/book-store').at(0)?.secrecy).toBe(secrecy)
  })
})

describe('the form of a value', () => {
  const filterOf = (value: string) => new SecretFilter([{ name: 'SERVICE', value, source: ENVIRONMENT }])
  const S = 'Vq7kRm2xTz9LwHn4dWs8'

  it.each([
    [`smtp://bot@shop.test:${S}@mail.test:587`, S],
    ['postgres://app:Vq7%40k%2FRm2@db.test/shop', 'Vq7@k/Rm2'],
    ['postgres://app:Vq7/k#Rm2@db.test/shop', 'Vq7/k#Rm2'],
    [`mongodb://app:${S}@a.test:27017,db.test:27017/shop`, S],
    [`mongodb+srv://db.test/?authMechanismProperties=AWS_SESSION_TOKEN:${S}`, S],
    [`http://a.test:2379,http://root:${S}@db.test:2379`, S],
    [`https://${S}@db.test/shop.git`, S],
    [`https://${S}:x-oauth-basic@db.test/shop.git`, S],
    ['nats://open_sesame7@db.test', 'open_sesame7'],
    [`https://db.test/services/${S}`, S],
    ['https://db.test/a?sp=r&sig=Vq7%2BkRm2%3D&se=2030', 'Vq7+kRm2='],
    ['jdbc:mysql://db.test/shop?user=app&password=Vq7+k;Rm2', 'Vq7 k;Rm2'],
    [`jdbc:oracle:thin:app/${S}@//db.test:1521/shop`, S],
    [`app:${S}@tcp(db.test:3306)/shop`, S],
    ['sqlserver://db.test:1433;user=app;password=Vq7 k,Rm2;encrypt=true', 'Vq7 k,Rm2'],
    ['Server=db.test;Pwd={Vq7;k}}Rm2};Uid=app', 'Vq7;k}Rm2'],
    [String.raw`host=db.test password='Vq7 k\'Rm2' user=app`, "Vq7 k'Rm2"],
    ['AccountKey=Vq7+kRm2==;AccountName=shop', 'Vq7+kRm2=='],
    [`db.test:6380,password=${S},ssl=True`, S],
    [`--host db.test --password ${S} --verbose`, S],
    [`tenant=shop,Authorization=ApiKey%20${S}`, S],
    [`Authorization: Basic ${btoa(`app:${S}`)}`, S],
    [JSON.stringify({ db: [{ host: 'db.test', password: 'Vq7"k\\Rm2' }] }), 'Vq7"k\\Rm2'],
    [btoa(JSON.stringify({ url: `redis://:${S}@db.test` })), S],
    [`https://db.test/api?code=${S}`, S],
    ['user: app\npassword: Vq7-2024\n', 'Vq7-2024'],
    [`ghp_${S}`, `ghp_${S}`],
    [`mysql -uapp -p${S} shop`, S],
    [`db.test:5432:shop:app:${S}`, S],
    [`x-team=${S}`, S],
    [`mssql:///?odbc_connect=UID%3Dapp%3BPWD%3D${S}`, S],
  ])('%s has the credential %s', (value, credential) => {
    const text = `app at db.test:1433/shop with ${credential}, from ${value}`
    expect(filterOf(value).replace(text, () => '#')).toMatch(
      /^app at db.test:1433\/shop with #, from (?:Authorization: Basic )?#$/,
    )
    vi.stubEnv('SERVICE', value)
    const data = { plan: [credential, Buffer.from(credential)] }
    expect(JSON.stringify(concealRecord(data))).not.toContain('Vq7')
    expect(revealRecord(concealRecord(data))).toEqual(data)
  })

  it.each([
    'postgres://orders_service@db.test/shop?sslmode=require&sslkey=/etc/a.key',
    'http://auth:8080/token,token-service:3000',
    'https://registry.test:4873/@scope/name?mail=ada@shop.test',
    'git@git.test:shop/orders.git',
    'actions/checkout@v4',
    'shop:3f9a1c2b7e',
    'node:20@sha256:91c4e7b2a05d48f3',
    'partitionKey=user_id;auth=SCRAM-SHA-256',
    'Fix the token: re-issue it',
    'Accept the header Bearer testUser1Token',
    'sk-412-retry-uploadToS3Bucket',
    'registry.test/shop:3f9a1c2b7e@sha256:91c4e7b2a05d48f3',
    'https://git.test/shop/commit/9fceb02d0ae598e95dc970b74767f19372d61af8',
    '{"key":"createdAt","token_uri":"https://oauth2.test/token"}',
  ])('%s has no credential', (value) => expect(filterOf(value).isEmpty).toBe(true))

  it('leaves the host, the user and the database beside a credential', () => {
    const [host, user, name] = ['shop.c9k2x7qm4.db.test', 'orders_service_user', 'shop_production_data']
    const text = `${host} ${user} ${name} post…`
    expect(filterOf(`postgres://${user}:${S}@${host}/${name}`).replace(text, () => '#')).toBe(text)
  })
})

describe('a CI job', () => {
  it.each(CI_ENVIRONMENTS)('of %s stores a failure that needs none of its variables', (_, variables) => {
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
    const message = 'the quota of 123456789 bytes is exceeded for '
    const stored = concealRecord({ plan: REQUESTS, violation: { message: message + DEPLOY_TOKEN } })
    expect(concealData(REQUESTS)).toBe(REQUESTS)
    expect(revealRecord(stored).violation.message).toBe(message + DEPLOY_TOKEN)
    vi.unstubAllEnvs()
    expect(revealRecord(stored)).toEqual({
      plan: REQUESTS,
      violation: { message: `${message}\${DEPLOY_TOKEN}` },
    })
  })
})

describe('the filter', () => {
  it.each<[string, (text: string) => string]>([
    ['Base64 of JSON', (text) => Buffer.from(JSON.stringify({ text })).toString('base64')],
    ['Base64 of Latin-1', btoa],
    [
      'Base64 in a URL',
      (text) => `/a?b=${encodeURIComponent(Buffer.from(`~?>${text}???`).toString('base64'))}`,
    ],
    ['Base64url in a path', (text) => `/a-b${Buffer.from(`x${text}`).toString('base64url')}z/c`],
    ['hexadecimal of Base64', (text) => Buffer.from(btoa(text)).toString('hex').toUpperCase()],
    ['UTF-16', (text) => Buffer.from(text, 'utf16le').toString('base64')],
    ['a printed Buffer', (text) => inspect(Buffer.from(text))],
    ['a list of numbers', (text) => [...Buffer.from(`${text} ${text}`)].join(', ')],
  ])('finds a secret in %s, and a reference restores it', (_, encode) => {
    const value = 'Pv3/Lq8"Zné5Tb'
    vi.stubEnv('CODED_TOKEN', value)
    const data = { plan: [encode(value)] }
    expect(concealSecrets(encode(value))).toContain('${CODED_TOKEN}')
    expect(concealRecord(data).plan[0]).toContain('${CODED_TOKEN|')
    expect(revealRecord(concealRecord(data))).toEqual(data)
  })

  it.each(['sunshine7', 'Hq7Zr2Lw9Xc4', TOKEN])('finds %s in the rows of printed bytes', (value) => {
    const rows = inspect(new TextEncoder().encode(value)).split('\n').slice(1)
    const left = rows.flatMap((row) => conceal(value, row).match(/\d+/g) ?? [])
    expect(left.length).toBeLessThan(3)
  })

  it.each([null, Buffer.from('a_Wn8Other0H5'), Buffer.from(`${TOKEN}!`)])(
    'finds bytes in a failed comparison with %s',
    (other) => {
      for (const [actual, expected] of [
        [Buffer.from(TOKEN), other],
        [other, Buffer.from(TOKEN)],
      ]) {
        const { message } = new assert.AssertionError({ actual, expected, operator: 'deepStrictEqual' })
        const left = (conceal(TOKEN, message).match(/\d+/g) ?? [])
          .map((code) => String.fromCharCode(Number(code)))
          .join('')
        for (let at = 0; at <= TOKEN.length - 4; at++) expect(left).not.toContain(TOKEN.slice(at, at + 4))
      }
    },
  )

  it('leaves numbers that resemble a piece of a secret', () => {
    vi.stubEnv('CIPHER_KEY', 'c4e7b2123456789a05d48f3b6e1d7a8f')
    const text = 'got 123456789 and 3132333435 in [ 49, 50, 51, 52 ]'
    expect([concealSecrets(text), concealPart('123456789')]).toEqual([text, '123456789'])
    expect(concealData({ size: 123456789 })).toEqual({ size: 123456789 })
  })

  it('finds bytes in JSON, also if it is cut, and the bytes for which a key stands', () => {
    vi.stubEnv('BYTES_KEY', '9c41e7b2a05d48f3b6e1d7a8')
    const bytes = Uint8Array.from([1, ...Buffer.from('9c41e7b2a05d48f3b6e1d7a8', 'hex'), 2])
    const json = JSON.stringify([bytes, [...bytes], [156, 65, 231, 178]])
    expect(JSON.parse(concealJson(json))).toEqual([
      [1, '${BYTES_KEY}', 2],
      [1, '${BYTES_KEY}', 2],
      [156, 65, 231, 178],
    ])
    expect(concealSecrets(`${json.slice(0, 58)}…`)).toMatch(/^\[\{"0":1,"1":\$\{BYTES_KEY\}[^\]]{0,9}…$/)
  })

  it.each([
    ['before a digit', `${TOKEN}7`, '#7'],
    ['cut at its end', `got ${TOKEN.slice(0, 7)}… and ${TOKEN.slice(0, 9)}...`, 'got #… and #...'],
    ['cut at its beginning', `… ${TOKEN.slice(-9)}"`, '… #"'],
    ['cut without a mark', `[${TOKEN.slice(3, 22)}]`, '[#]'],
    ['in the steps of a situation', `timer ${TOKEN.replace(/\d+/g, '0')}`, 'timer #'],
    ['in Basic authentication', `Basic ${btoa(`ada:${TOKEN}`)}`, 'Basic #'],
    ['in hexadecimal', Buffer.from(TOKEN).toString('hex'), '#'],
    ['as bytes', JSON.stringify([...Buffer.from(TOKEN)]), '[#]'],
  ])('finds a secret %s', (_, text, concealed) => expect(conceal(TOKEN, text)).toBe(concealed))

  it('leaves an array of JSON that resembles a piece of a secret in hexadecimal', () => {
    expect(conceal('tok_Zq0123Lw9Xc4', '{"ids":[30,31,32,33]}')).toBe('{"ids":[30,31,32,33]}')
    expect(conceal('tok_Zq0123Lw9Xc4', '30 31 32 33')).toBe('#')
    expect(conceal('4929173650281', '[34,39,32,39,31,37,33,36,35,30,32,38,31]')).toBe('[#]')
  })

  it('finds the parts of a URL and of a private key', () => {
    const url = 'postgres://shop:p%40ss12@localhost:5432/shop?ticket=Xq7Zr2Lw9Xc4'
    expect(conceal(url, 'shop at localhost:5432/shop with p@ss12 and Xq7Zr2Lw9Xc4')).toBe(
      'shop at localhost:5432/shop with # and #',
    )
    expect(conceal(`BEGIN KEY\n${TOKEN}\nEND KEY`, `line 2: ${TOKEN}`)).toBe('line 2: #')
  })

  it('conceals a word or a short number only where it is labelled as a secret', () => {
    expect(conceal('leader', 'the leader sent {"password":"leader","key":"leader"}, Bearer leader')).toBe(
      'the leader sent {"password":"#","key":"leader"}, Bearer #',
    )
    expect(conceal('3000', 'at 3000 ms, http://ada:3000@shop:3000/?pin=3000')).toBe(
      'at 3000 ms, http://ada:#@shop:3000/?pin=#',
    )
  })

  it('leaves nothing of a random secret in its escaped and cut forms', () => {
    const toHtml = (text: string) => text.replace(/[&<>"']/g, (one) => `&#${one.charCodeAt(0)};`)
    const escapes = fc.constantFrom<(text: string) => string>(String, JSON.stringify, encodeURIComponent)
    const secrets = fc.array(fc.constantFrom(...'Kq7w"\\ &é/+$'), { minLength: 4, maxLength: 30 })
    fc.assert(
      fc.property(secrets, escapes, fc.integer({ min: 6, max: 120 }), (rest, escape, length) => {
        const value = `Zx9j${rest.join('')}Zx9j`
        const text = escape(value)
        const shown = toHtml(text.length > length ? `${text.slice(0, length)}…` : text)
        expect(conceal(value, shown)).not.toMatch(/[ZKqwj]/)
      }),
      { seed: 1, numRuns: 40 },
    )
  })

  it('leaves at most three characters at each side of a split in a stream', () => {
    vi.stubEnv('SPLIT_TOKEN', TOKEN)
    for (let at = 4; at <= TOKEN.length - 4; at++)
      expect([concealPart(`GET /?t=${TOKEN.slice(0, at)}`), concealPart(`${TOKEN.slice(at)} HTTP`)]).toEqual([
        'GET /?t=${SPLIT_TOKEN}',
        '${SPLIT_TOKEN} HTTP',
      ])
  })

  it('follows the environment, and keeps JSON valid', () => {
    vi.stubEnv('LATE_PIN', '6120458397721')
    expect(concealJson('{"6120458397721":[6120458397721,1]}')).toBe('{"${LATE_PIN}":["${LATE_PIN}",1]}')
    vi.unstubAllEnvs()
    expect(concealSecrets('6120458397721')).toBe('${LATE_PIN}')
  })
})

describe('stored data', () => {
  const dataWith = (token: string) => ({
    parameters: { pin: 7310592846153 },
    plan: [
      `Bearer ${token}`,
      `Basic ${btoa(`ada@example.com:${token}`)}`,
      JSON.stringify({ token }),
      { [token]: `?t=${encodeURIComponent(token)}&b=${btoa(token)}` },
      '${STORED_TOKEN} ${HOME|literal} $',
    ],
  })

  it('has references, which give the current values', () => {
    const [first, second] = ['Pv3/Lq8"Zn5Tb', 'Ew6+Jr1&Dk4Hy7x']
    vi.stubEnv('STORED_PIN', '7310592846153').stubEnv('STORED_TOKEN', first)
    const stored = concealRecord(dataWith(first))
    expect(JSON.stringify(stored)).not.toMatch(/Pv3|Zn5|7310/)
    expect(revealRecord(stored)).toEqual(dataWith(first))
    vi.stubEnv('STORED_TOKEN', second)
    expect(revealRecord(stored)).toEqual(dataWith(second))
    vi.stubEnv('STORED_TOKEN', undefined)
    expect(() => revealRecord(stored)).toThrow('the variable STORED_TOKEN is not set')
  })

  it('has references for bytes, which give the current values', () => {
    const bytesWith = (token: string, word: string) => {
      const command = Buffer.from(`\xff\0AUTH ${JSON.stringify(token)} \${A} ${token}\r\n`, 'latin1')
      const login = Buffer.from(`Authorization: Basic ${btoa(`ada:${token}`)}`)
      return {
        plan: [
          Buffer.from(token),
          new Uint8Array(command),
          [...login],
          command.toString('base64'),
          Buffer.from(word),
        ],
      }
    }
    const [first, second] = [['Pv3/Lq8"Zn5Tb', 'sunshine'] as const, ['Ew6+J\\r1&Dk4Hy7x', 'moon'] as const]
    vi.stubEnv('BYTES_TOKEN', first[0]).stubEnv('BYTES_PASSWORD', first[1])
    const stored = JSON.parse(JSON.stringify(concealRecord(bytesWith(...first)))) as { plan: unknown[] }
    expect(stored.plan[0]).toBe('${BYTES_TOKEN|Buffer}')
    expect(JSON.stringify(stored)).not.toMatch(/Pv3|Zn5|sunshine/)
    expect(revealRecord(stored)).toStrictEqual(bytesWith(...first))
    vi.stubEnv('BYTES_TOKEN', second[0]).stubEnv('BYTES_PASSWORD', second[1])
    expect(revealRecord(stored)).toStrictEqual(bytesWith(...second))
  })

  it.each([
    ['|basic:ada', TOKEN, btoa(`ada:${TOKEN}`)],
    ['|base64.1', 'Pv3/Lq8', btoa(' Pv3/Lq8').slice(2, 10)],
    ['|part:word.2', 'Call uploadToS3Bucket and refreshOAuth2Token', 'refreshOAuth2Token'],
    ['|part:word', 'x-team=Vq7kRm2xTz9LwHn4dWs8', 'Vq7kRm2xTz9LwHn4dWs8'],
    ['|part:path', 'https://a.test/b/Vq7kRm2xTz9LwHn4dWs8?c', 'Vq7kRm2xTz9LwHn4dWs8'],
  ])('may have the former step %s', (step, value, text) => {
    vi.stubEnv('FORMER', value)
    expect(revealRecord({ plan: [`\${FORMER${step}}`], variables: { FORMER: ENVIRONMENT } })).toEqual({
      plan: [text],
    })
  })

  it('names a variable that has lost its credential', () => {
    vi.stubEnv('LOGIN_INFO', 'host=a password=Rt5Vn1Qc8Lz4')
    const stored = concealRecord({ plan: ['Rt5Vn1Qc8Lz4'] })
    vi.stubEnv('LOGIN_INFO', 'password=Bw9Hk2 host=b')
    expect(revealRecord(stored)).toEqual({ plan: ['Bw9Hk2'] })
    vi.stubEnv('LOGIN_INFO', 'host=b')
    expect(() => revealRecord(stored)).toThrow(/LOGIN_INFO .* the credential "password"/)
  })

  it('stays as it is without a secret, also if it looks like a reference or shares a piece with one', () => {
    vi.stubEnv('SHARED_TOKEN', 'eyJhbGciOiJIUzI1NiJ9Qm7Xw2')
    const data = { plan: ['${SHARED_TOKEN}', 'eyJhbGciOiJIUzI1NiJ9other'] }
    expect(revealRecord(concealRecord(data))).toBe(data)
  })

  it('tells the variables of two files apart', () => {
    declareVariables([['TWICE', 'Rt5Vn1Qc8Lz3']], 'a.env')
    declareVariables([['TWICE', 'Bw9Hk2Ms6Xp4']], 'b.env')
    const data = { plan: ['Bw9Hk2Ms6Xp4', 'Rt5Vn1Qc8Lz3'] }
    expect(concealRecord(data)).toEqual({
      plan: ['${TWICE#2}', '${TWICE}'],
      variables: { 'TWICE#2': 'b.env', TWICE: 'a.env' },
    })
    expect(revealRecord(concealRecord(data))).toEqual(data)
  })
})

it('withVariables makes a variable private, whatever its name', () => {
  vi.stubEnv('COURIER', 'ua2fd7ki4oy9')
  expect(concealSecrets('ua2fd7ki4oy9')).toBe('ua2fd7ki4oy9')
  expect(concealSecrets(withVariables('id ${COURIER}'))).toBe('id ${COURIER}')
  expect(() => withVariables('${NO_SUCH_COURIER}')).toThrow('the variable NO_SUCH_COURIER is not set')
})
