/**
 * Compares the requests that seedbed sends for Postman collections with those of newman: method, path, query, headers and body.
 *
 *     npm run bench -- like-newman FOLDER NEWMAN
 *
 * FOLDER has the collections, and NEWMAN is the folder of the installed package. Each host is replaced by a recording server on loopback, and this process
 * refuses all other connections. The scripts of the collections run in newman's sandbox.
 * A field is not compared if it differs between two runs of newman, or if newman has no value for a variable in it.
 * `onlyFilled` counts the requests that differ only where newman sends an empty variable, and seedbed an id or a token from an answer.
 */
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import { createRequire } from 'node:module'
import { type AddressInfo, Socket } from 'node:net'
import { join, resolve } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { fieldsOf, jsonIn, type Session, sourcesOf } from '../src/services/requests/index.js'

interface Item {
  readonly item?: Item[]
  request?: unknown
}
/** The fields of each request, by its number in the collection. */
type Sent = Map<string, Map<string, string>>

const OWN_HEADERS =
  /^(host|connection|content-length|accept|accept-encoding|user-agent|postman-token|cache-control)$/
const NO_VALUE = /\{\{|%7B%7B|\b(undefined|null)$/
const EMPTY = /^(Bearer)?$/
const OF_ANSWER = /\b[at]?[4-8][1-6]$/
const THING = {
  id: 41,
  _id: 'a42',
  token: 't43',
  accessToken: 't44',
  access_token: 't45',
  refreshToken: 't46',
}
const ANSWER = { ...THING, user: { id: 51, _id: 'a52' }, data: { ...THING, id: 61, user: { id: 71 } } }
const HEADERS = { 'content-type': 'application/json', location: '/things/81', 'x-token': 't82' }

const [folder, newmanFolder] = process.argv.slice(2).map((path) => resolve(path))
const load = createRequire(join(newmanFolder, 'index.js'))
const newman = load(newmanFolder) as { run(options: object, done: (error: unknown) => void): void }
const { Url } = load('postman-collection') as { Url: new (text: unknown) => { toJSON(): object } }

function record(
  sent: Sent,
  method: string,
  target: string,
  headers: IncomingHttpHeaders,
  bytes: Buffer,
): void {
  const { pathname, searchParams } = new URL(origin + target)
  const [type = '', boundary] = (headers['content-type'] ?? '').split(/; *boundary=/)
  const fields = new Map([['method', method]])
  const add = (name: string, value: unknown): void => {
    if (typeof value !== 'object' || value === null)
      fields.set(fields.has(name) ? `${name}+` : name, String(value))
    else for (const [key, one] of Object.entries(value)) add(`${name}.${key}`, one)
  }
  add('path', pathname.split('/').map(unescape))
  for (const [name, value] of searchParams) add(`query.${name}`, value)
  for (const [name, value] of Object.entries({ ...headers, 'content-type': type }))
    if (!OWN_HEADERS.test(name))
      add(
        `header.${name}`,
        String(value)
          .trim()
          .replace(/(?<=^Basic ).*/, (pair) => Buffer.from(pair, 'base64').toString()),
      )
  const text = bytes.toString()
  if (boundary) add('part', text.split(`--${boundary}`))
  else if (type.includes('urlencoded')) add('form', [...new URLSearchParams(text)])
  else if (text !== '') add('body', jsonIn(text) ?? text.split('\n'))
  const step = String(headers['x-step'])
  if (!sent.has(step)) sent.set(step, fields)
}

let received: Sent = new Map()
const server = createServer((request, response) => {
  void buffer(request).then((bytes) => {
    record(received, request.method!, request.url!, request.headers, bytes)
    response.writeHead(200, HEADERS).end(JSON.stringify(ANSWER))
  })
}).listen(0, '127.0.0.1')
await once(server, 'listening')
const { port } = server.address() as AddressInfo
const origin = `http://127.0.0.1:${port}`

const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket
Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
  const to = fieldsOf(args.flat()[0])
  const isOwn = to.host === '127.0.0.1' && Number(to.port) === port && !to.path
  return isOwn ? connect.apply(this, args) : this.destroy(new Error('only the recording server is allowed'))
}

/** Changes the whole text, because variables may hold scripts too. Scripts then neither send requests nor change their order. */
const disarmed = (text: string): string =>
  text
    .replace(/https?:\/\/[\w.:-]+/g, origin)
    .replace(/\b(pm|postman)(\.execution)?\.(sendRequest|setNextRequest)\s*\(/g, 'void (0, ')

/** Points all requests at the recording server, and numbers them. */
function redirect(item: Item, count = { steps: 0 }): void {
  for (const one of item.item ?? []) redirect(one, count)
  if (item.request === undefined) return
  const {
    proxy: _,
    certificate: __,
    ...request
  } = fieldsOf(typeof item.request === 'string' ? { url: item.request } : item.request)
  const given = fieldsOf(request.url)
  const url = given.host ? given : new Url(given.raw ?? request.url).toJSON()
  const header: unknown[] = Array.isArray(request.header) ? request.header : []
  item.request = {
    ...request,
    url: {
      ...url,
      raw: undefined,
      auth: undefined,
      protocol: 'http',
      host: ['127.0.0.1'],
      port: String(port),
    },
    header: [...header, { key: 'x-step', value: String(++count.steps) }],
  }
}

async function ofNewman(collection: Item): Promise<Sent> {
  const sent: Sent = (received = new Map())
  const options = {
    workingDir: folder,
    insecureFileRead: false,
    ignoreRedirects: true,
    timeoutRequest: 5000,
    timeoutScript: 5000,
  }
  await new Promise((done) => newman.run({ ...options, collection: structuredClone(collection) }, done))
  return sent
}

async function ofSeedbed(collection: Item): Promise<Sent> {
  const sent: Sent = new Map()
  const session: Session = {
    origins: [origin],
    send({ method, url, headers, body = '', isBinary }, sending) {
      const bytes = Buffer.from(body, isBinary ? 'latin1' : 'utf8')
      if (sending?.isWritten) record(sent, method, url.slice(origin.length), headers, bytes)
      return Promise.resolve({ status: 200, headers: HEADERS, text: JSON.stringify(ANSWER), json: ANSWER })
    },
    attempt: (act) => act(),
    sent: () => Promise.resolve({}),
    note() {},
    inside: {
      last: { isUndone: false, statements: [], changes: [] },
      stated: new Map(),
      seeded: {},
      variables: [],
      code: [],
      columns: () => Promise.resolve({}),
      missingIn: () => Promise.resolve([]),
      mayEdit: () => false,
      edit: () => Promise.resolve(undefined),
    },
    tables: () => Promise.resolve({}),
  }
  const own = mkdtempSync(join(folder, 'redirected-'))
  try {
    const requests = join(own, 'collection.json')
    writeFileSync(requests, JSON.stringify(collection))
    const [source] = await sourcesOf(
      { requests, url: origin },
      { folder, inputs: [], visit: (act) => act(session) },
    )
    await source.play(session)
  } catch (error) {
    console.log(`  seedbed: ${String(error)}`)
  } finally {
    rmSync(own, { recursive: true })
  }
  return sent
}

const shown = (text: string | undefined): string => JSON.stringify(text?.slice(0, 100)) ?? 'nothing'
const total = { collections: 0, requests: 0, equal: 0, onlyFilled: 0, fields: 0, notCompared: 0 }
for (const name of readdirSync(folder)
  .filter((one) => one.endsWith('.json'))
  .sort()) {
  const text = disarmed(readFileSync(join(folder, name), 'utf8'))
  const collection = fieldsOf(jsonIn(text))
  if (!Array.isArray(collection.item)) continue
  if (/sendRequest|request\.url *=[^=]|url\.(update|host *=[^=])/.test(text)) {
    console.log(`${name} is left out: its scripts may choose a host`)
    continue
  }
  redirect(collection)
  const [first, second, own] = [
    await ofNewman(collection),
    await ofNewman(collection),
    await ofSeedbed(collection),
  ]
  total.collections++
  for (const [step, fields] of first) {
    const isFree = (key: string): boolean =>
      NO_VALUE.test(fields.get(key) ?? '') || fields.get(key) !== second.get(step)?.get(key)
    // With a variable outside of quotes, newman's body is no JSON.
    const isBroken =
      fields.has('body.0') && [...fields.keys()].some((key) => key.startsWith('body.') && isFree(key))
    const keys = [...new Set([...fields.keys(), ...(own.get(step)?.keys() ?? [])])]
    const compared = keys.filter((key) => !isFree(key) && !(isBroken && key.startsWith('body')))
    const different = compared.filter((key) => fields.get(key) !== own.get(step)?.get(key))
    total.requests++
    total.fields += keys.length
    total.notCompared += keys.length - compared.length
    const isFilled = (key: string): boolean =>
      EMPTY.test(fields.get(key) ?? '') && OF_ANSWER.test(own.get(step)?.get(key) ?? '')
    if (different.length === 0) total.equal++
    else if (different.every(isFilled)) total.onlyFilled++
    for (const key of different.filter((one) => !isFilled(one)).slice(0, 2))
      console.log(
        `${name} #${step} ${key}: newman ${shown(fields.get(key))}, seedbed ${shown(own.get(step)?.get(key))}`,
      )
  }
}
console.log(total)
server.close().closeAllConnections()
