import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { InputError } from '../../../src/engine/input/index.js'
import { sourcesOf } from '../../../src/services/requests/index.js'
import { FakeService, folderWith, siteOf } from './fake-service.js'

const withBody = (schema: unknown, schemas: object = {}): object => ({
  openapi: '3.1.0',
  paths: { '/a': { post: { requestBody: { content: { 'application/json': { schema } } } } } },
  components: { schemas },
})
const ref = (name: string): object => ({ $ref: `#/components/schemas/${name}` })
const levels = (line: (n: number) => string): string =>
  Array.from({ length: 12 }, (_, n) => line(n + 1)).join('\n')
const many = Object.fromEntries(Array.from({ length: 2001 }, (_, i) => [`/r${i}`, { get: {} }]))

describe('an invalid document', () => {
  it.each<[string, string, unknown, RegExp]>([
    ['broken JSON', 'a.json', '{\n"openapi": "3.0.0",\n"paths": {,}\n}', /a\.json, line 3: this is not JSON/],
    ['broken YAML', 'a.yml', 'openapi: 3.0.0\npaths:\n\t/a: 1', /a\.yml, line 3: this is not YAML: Tabs/],
    [
      'one invalid byte',
      'a.http',
      Buffer.from('GET /a\n# caf\xe9\n', 'latin1'),
      /a\.http, line 2: this is not UTF-8/,
    ],
    [
      'UTF-16 without a mark',
      'a.http',
      Buffer.from('GET /é', 'utf16le'),
      /a\.http, line 1: found a zero byte/,
    ],
    ['no text', 'a.json', Buffer.from([80, 75, 3, 0, 0]), /a\.json, line 1: found a zero byte/],
    ['nothing', 'a.json', '', /a\.json: expected an OpenAPI document/],
    [
      'another version',
      'a.json',
      { openapi: '4.0' },
      /at openapi: expected version 2\.0, 3\.0 or 3\.1, found .4\.0/,
    ],
    [
      'a list of paths',
      'a.json',
      { swagger: '2.0', paths: [] },
      /at paths: expected an object .*, found a list/,
    ],
    [
      'a loop',
      'a.json',
      withBody(ref('A'), { A: ref('B'), B: ref('A') }),
      /at paths\.\/a\.post.*schema: \$ref leads in a circle/,
    ],
    [
      'a missing target',
      'a.json',
      withBody(ref('Gone')),
      /schema: \$ref .* leads nowhere: there is no .Gone/,
    ],
    ['a remote target', 'a.json', withBody({ $ref: 'https://example.com/a.json' }), /nothing is fetched/],
    ['a target elsewhere', 'a.json', withBody({ $ref: '../other.json' }), /names a file outside/],
    [
      'an alias in itself',
      'a.yml',
      'openapi: 3.0.0\npaths: &p\n  /a: *p',
      /line 3: the alias \*p is inside its own anchor/,
    ],
    [
      'aliases that multiply',
      'a.yml',
      `a0: &a0 x\n${levels((n) => `a${n}: &a${n} [${`*a${n - 1},`.repeat(9)}]`)}`,
      /line \d+: the alias \*a\d expands/,
    ],
    ['deep JSON', 'a.json', '['.repeat(50_000) + ']'.repeat(50_000), /nested more than 100 levels/],
    ['deep YAML', 'a.yml', '['.repeat(5000) + ']'.repeat(5000), /nested more than 100 levels/],
    ['too many bytes', 'a.json', ' '.repeat(10_000_001), /it has 10\.1 MB; a document may have 10 MB/],
    ['too much YAML', 'a.yml', '#'.repeat(5_000_001), /convert it to JSON/],
    [
      'too many routes',
      'a.json',
      { openapi: '3.0.0', paths: many },
      /2001 requests; a document may have 2000/,
    ],
    [
      'an item that is no request',
      'a.json',
      { item: [{ item: [7] }] },
      /at item\[0\]\.item\[0\]: expected a request/,
    ],
    ['a line that is no request', 'a.http', '# a\nplease order', /a\.http, line 2: expected a request/],
    ['a body among the headers', 'a.http', 'POST /a\nx=1', /line 2: expected a header/],
    [
      'a variable in itself',
      'a.http',
      '@a = {{b}}\n@b = {{a}}\nGET /{{a}}',
      /line 3: a variable contains itself: a → b → a/,
    ],
    [
      'variables that multiply',
      'a.http',
      `@a0 = x\n${levels((n) => `@a${n} = ${`{{a${n - 1}}}`.repeat(9)}`)}\nPOST /a\n\n{{a12}}`,
      /a12 expands to more than 1 MB/,
    ],
  ])('is refused for %s', async (_, name, content, message) => {
    const folder = folderWith({ [name]: content })
    const error = await sourcesOf({ requests: join(folder, name) }, siteOf(folder)).catch(
      (one: unknown) => one,
    )
    expect(error).toBeInstanceOf(InputError)
    expect((error as Error).message).toMatch(message)
  })
})

describe('the search for requests', () => {
  const document = withBody({})

  it('skips installed packages and copies, and names broken documents', async () => {
    const folder = folderWith({
      'node_modules/x/a.http': 'GET /installed',
      'a.json': document,
      'docs/copy.json': {
        info: { schema: 'https://schema.getpostman.com/' },
        item: [{ request: { method: 'POST', url: 'localhost/api/a' } }],
      },
      'docs/broken.yml': 'openapi: 3.0.0',
    })
    expect(await sourcesOf({}, siteOf(folder))).toMatchObject([
      { routes: ['POST /a'], notes: [expect.stringMatching(/^not used: .*broken\.yml, at paths/)] },
    ])
  })

  it('finds the document in the script of swagger-ui-express', async () => {
    const script = `window.onload = function() {\n  var options = ${JSON.stringify({ swaggerDoc: document, customOptions: {} }, null, 2)};\n  url = options.swaggerUrl\n}`
    const service = new FakeService({
      'GET /v1/manual/swagger-ui-init.js': () => [200, script],
      'GET /v1/manual': () => [200, '<html>'],
    })
    expect(
      await sourcesOf({ requests: 'http://api:3000/v1/manual' }, siteOf(folderWith({}), service)),
    ).toMatchObject([{ name: 'http://api:3000/v1/manual/swagger-ui-init.js', routes: ['POST /a'] }])
  })

  it('adds the served document to a .http file', async () => {
    const service = new FakeService({ 'GET /swagger.json': () => [200, document] })
    const code = "require('hapi-swagger')"
    const sources = await sourcesOf({}, siteOf(folderWith({ 'main.ts': code, 'a.http': 'POST /a' }), service))
    expect(sources.map(({ name }) => name)).toEqual([
      'http://api:3000/swagger.json',
      expect.stringMatching(/a\.http$/),
    ])
  })

  it('asks no host but the service', async () => {
    const service = new FakeService({})
    const asking = sourcesOf({ requests: 'http://other/a.json' }, siteOf(folderWith({}), service))
    await expect(asking).rejects.toThrow('only the simulated service is asked')
    expect(service.log).toEqual([])
  })

  it('takes each route of the visitors once, with other values as a variant', async () => {
    const inputs = [
      ...['c1-3', 'c2-0'].map((id) => ({ url: `http://api:3000/orders/${id}`, method: 'PUT' })),
      ...['ann', 'bob', 'ann'].map((name) => ({ url: 'http://api:3000/accounts', body: { name } })),
      'no request',
    ]
    const [source] = await sourcesOf({}, siteOf(folderWith({}), undefined, inputs))
    const service = new FakeService({})
    await source.play(service)
    expect(service.log).toMatchObject([
      { route: 'POST /accounts', body: '{"name":"ann"}', variants: [{ body: '{"name":"bob"}' }] },
      {
        route: 'PUT /orders/{id}',
        url: 'http://api:3000/orders/c1-0',
        variants: [{ url: 'http://api:3000/orders/c2-0' }],
      },
    ])
  })

  it('says what to do if there are none', async () => {
    await expect(sourcesOf({}, siteOf(folderWith({})))).rejects.toThrow(
      /found no OpenAPI document.*write a \.http file/,
    )
  })
})
