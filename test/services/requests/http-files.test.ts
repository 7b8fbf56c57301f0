import { describe, expect, it } from 'vitest'
import type { Reply } from './fake-service.js'
import { partsOf, written } from './written.js'

const ANSWER: Reply = [
  200,
  {
    items: [
      { id: 1, name: 'a/b', tags: [] },
      { id: 2, name: 'tea', tags: ['x'] },
      { id: 3, name: 'c' },
    ],
    'a.b': { c: 4 },
  },
  { location: '/things/9' },
]
const TEXT = 'Content-Type: text/plain'

describe('a variable', () => {
  it.each([
    ['%name', 'a%20%26%20%C3%A9'],
    ['%a.response.body.$.items[0].name', 'a%2Fb'],
    ['a.request.body.$.user.mail', 'ann@x'],
    ['a.request.body.*', '{"user":{"mail":"ann@x"}}'],
    ['a.request.headers.X-Key', 'k'],
    ['a.response.body.$.items[1]', '{"id":2,"name":"tea","tags":["x"]}'],
    ['a.response.body.items[1].tags', '["x"]'],
    ["a.response.body.$.items[?(@.name == 'tea')].id", '2'],
    ['a.response.body.$.items[?(@.id > 1 && !@.tags)].name', 'c'],
    ['a.response.body.$.items[-1:].id', '3'],
    ['a.response.body.$.items[(@.length-2)].id', '2'],
    ['a.response.body.$.items.length', '3'],
    ["a.response.body.$['a.b'].c", '4'],
    ['a.response.body.$..c', '4'],
    ['secret', 'private'],
    ['client.name', 'ann'],
    ['client.ports[1]', '81'],
  ])('{{%s}} is %s', async (name, value) => {
    const first = '@name = a & é\n# @name a\nPOST /a\nX-Key: k\n\n{"user":{"mail":"ann@x"}}'
    const files = {
      'http/a.http': `${first}\n###\nPOST /b\n${TEXT}\n\n{{${name}}}`,
      'http-client.env.json': { dev: { secret: '', client: { name: 'ann', ports: [80, 81] } } },
      'http-client.private.env.json': { other: { secret: 'other' }, dev: { secret: 'private' } },
    }
    const { sent, notes } = await written(files, () => ANSWER)
    expect([sent[1].body, notes]).toEqual([value, ''])
  })

  it('may have a filter in a path', async () => {
    const text = "# @name a\nGET /a\n###\nPOST /b/{{a.response.body.$.items[?(@.name=='a/b')].id}}/c?d=1"
    const { sent } = await written({ 'a.http': text }, () => ANSWER)
    expect(sent[1]).toMatchObject({ path: '/b/1/c?d=1', route: 'POST /b/{id}/c' })
  })

  it('gets other values if its route is refused, and a note says so', async () => {
    const { notes } = await written({ 'a.http': 'POST /a/{{$guid}}\n###\nPOST /b' }, () => [400])
    expect(notes).toMatch(/refused as written, .*: POST \/a\/\{guid\}$/)
  })

  it('is listed if it has no value, unless the options give one', async () => {
    const text = 'GET /items\n###\nPOST /b/{{itemId}}?a={{warna}}&b={{$dotenv KEY}}&c={{given}}&d={{$guid}}'
    const { sent, notes } = await written({ 'a.http': text }, () => ANSWER, { values: { given: 1 } })
    const query = new URL(sent[1].url).searchParams
    expect(notes.split('\n')).toEqual([
      expect.stringContaining(
        `none: {{warna}} = ${query.get('a')}, {{$dotenv KEY}} = ${query.get('b')}. Set`,
      ),
      expect.stringMatching(/from an answer or a mail: \{\{itemId\}\}$/),
    ])
  })
})

describe('a request', () => {
  it.each(['example.com/a', 'localhost:3000/a HTTP/1.1', 'api:3000/a', '127.0.0.1/a', '{{ host }}/a'])(
    'may be only %s',
    async (line) => {
      expect((await written({ 'a.http': line })).sent).toMatchObject([{ method: 'GET', path: '/a' }])
    },
  )

  it('has scripts in files and in its text, also directly after a header', async () => {
    const files = {
      'a.http': `GET /a\nAccept: */*\n> ./after.js\n###\n< before.js\n< {%\nrequest.variables.set("c", 1 + 2)\n%}\nGET /{{a}}/{{b}}/{{c}}\n> gone.js`,
      'after.js':
        'client.global.set("a", response.headers.valueOf("Location").split("/")[2] + response.body.items[1].id)',
      'before.js': 'request.variables.set("b", "x")',
    }
    const { sent, notes } = await written(files, () => ANSWER)
    expect(sent[1].path).toBe('/92/x/3')
    expect(notes).toMatch(/line 10: the script is not used, because its file is missing$/)
  })

  it.each([
    [
      'GRAPHQL /g\n\nmutation Buy($n: Int) { buy(n: $n, s: {{s}}) }\n\n{ "n": {{n}} }\n\n> {% client.log(1) %}',
    ],
    ['POST /g\nX-REQUEST-TYPE: GraphQL\n\n< ./buy.graphql\n\n{ "n": 2 }'],
  ])('wraps GraphQL in %j', async (text) => {
    const files = {
      'a.http': `@n = 2\n@s = "x"\n${text}`,
      'buy.graphql': 'mutation Buy($n: Int) { buy(n: $n, s: "x") }\n',
    }
    const [{ route, body }] = (await written(files)).sent
    expect([route, JSON.parse(body!)]).toEqual([
      'mutation buy',
      { query: 'mutation Buy($n: Int) { buy(n: $n, s: "x") }', operationName: 'Buy', variables: { n: 2 } },
    ])
  })

  it('sends the bytes of files', async () => {
    const bytes = '\0\n{{a}}\xff\n'
    const part = (name: string) =>
      `--b\nContent-Disposition: form-data; name="f"; filename="${name}"\nContent-Type: a/b\n\n< ./${name}\n`
    const requests = [
      'PUT /a\nContent-Type: application/pdf\n\n< ./x.pdf',
      'PUT /b\n\n< ./x.pdf',
      `POST /c\nContent-Type: multipart/form-data; boundary=b\n\n${part('x.pdf')}${part('gone.zip')}--b--`,
    ]
    const { sent, notes } = await written({
      'a.http': requests.join('\n###\n'),
      'x.pdf': Buffer.from(bytes, 'latin1'),
    })
    const whole = { body: bytes, isBinary: true, headers: { 'content-type': 'application/pdf' } }
    expect(sent.slice(0, 2)).toMatchObject([whole, whole])
    expect((await partsOf(sent[2])).map((one) => one[3])).toEqual([bytes, expect.stringMatching(/^PK/)])
    expect(notes).toMatch(/samples replace .*: gone\.zip$/)
  })

  it.each([
    ['POST /a\nContent-Type: application/json\n\n< ./gone.json', 'line 4: there is no file "./gone.json"'],
    ['POST /a\nno header', 'line 2: expected a header'],
    ['POST /a\n\n> {% client.log(1)', 'line 3: this script does not end with %}'],
    ['POST /a\nX: {{v}}\n\n@v = {{v}}', 'line 1: a variable contains itself'],
  ])('is left out with its reason: %j', async (text, reason) => {
    const { sent, source, notes } = await written({ 'a.http': `${text}\n###\nPOST /b` })
    expect(sent).toMatchObject([{ path: '/b' }])
    expect(notes).toContain(reason)
    expect([...source.unsent!]).toEqual([['POST /a', expect.stringContaining(reason)]])
    await expect(written({ 'a.http': text })).rejects.toThrow(reason)
  })
})
