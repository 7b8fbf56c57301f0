/** Short ways to ask the parts of `requests` for a decision. */
import { complaintsIn, correctionFor } from '../../../src/services/requests/complaints.js'
import { linksFor, type Situation } from '../../../src/services/requests/links.js'
import { tokensIn } from '../../../src/services/requests/mails.js'
import { Memory } from '../../../src/services/requests/memory.js'
import type { Operation, Schema } from '../../../src/services/requests/operation.js'
import { roleOf } from '../../../src/services/requests/roles.js'
import type { Field } from '../../../src/services/requests/scalars.js'
import type { HttpAnswer } from '../../../src/services/requests/source.js'
import { User } from '../../../src/services/requests/user.js'
import { type Choices, Values } from '../../../src/services/requests/values.js'
import { type Call, FakeService, missed, type Reply, type Routes } from './fake-service.js'

/** Returns the operation of a text such as `POST /login email password`. */
function operationOf(text: string): Operation {
  const [method, path, ...fields] = text.split(' ')
  const schema = { required: fields, properties: Object.fromEntries(fields.map((name) => [name, {}])) }
  return {
    route: `${method} ${path}`,
    method,
    path,
    servers: [],
    parameters: [],
    credentials: [],
    body: { type: 'application/json', schema },
  }
}

export const role = (route: string): string => roleOf(operationOf(route))

export const value = (name: string, schema: Schema = {}, choices: Partial<Choices> = {}): unknown =>
  new Values(Date.UTC(2030, 0, 1)).of(name, schema, {
    known: () => undefined,
    corrections: new Map(),
    isMinimal: false,
    isFresh: false,
    ...choices,
  })

const answerOf = (json: unknown, headers = {}): HttpAnswer => ({
  status: 200,
  headers,
  text: JSON.stringify(json),
  json,
})

/** Returns a user who has logged in with this answer. */
export function userAfter(json: unknown, headers = {}, sent = {}): User {
  const user = new User('user')
  user.identify(sent, answerOf(json))
  user.receive(answerOf(json, headers), true)
  return user
}

/** Returns the values of a field for Ann. The service has Bob, and one or two things of several kinds. */
export function link(
  route: string,
  name: string,
  more: Partial<Field & Situation> & { place?: string } = {},
): unknown {
  const users = ['ann', 'bob'].map((id) =>
    userAfter({ id, token: 'access', refreshToken: 'fresh' }, {}, { email: `${id}@x`, password: 'own' }),
  )
  const memory = new Memory()
  const things = {
    book: [{ id: 'b1' }],
    coupon: [{ code: 'c1' }],
    wallet: [{ id: 'w1' }, { id: 'w2' }],
    address: [{ zipCode: 'z1' }],
    request: [{ id: 'r1' }],
  }
  for (const [kind, rows] of Object.entries(things)) memory.learn(rows, [kind], 'written')
  const operation = operationOf(route)
  const field = { name, parent: '', schema: { type: 'string' }, example: undefined, isRequired: true }
  const situation = {
    operation,
    role: roleOf(operation),
    user: users[0],
    users,
    memory,
    mailed: ['mailed'],
    corrections: new Map(),
  }
  return linksFor({ ...field, ...more }, more.place ?? 'body', { ...situation, ...more })
}

/** Returns the values for a name after an answer about an order. */
export function recalled(answer: unknown, name: string, context: string[] = []): unknown {
  const memory = new Memory()
  memory.learn(answer, ['order'], 'written')
  return memory.find(name, context)
}

export const blamed = (json: unknown): string =>
  complaintsIn(answerOf(json))
    .map(({ path }) => `<${path.join('.')}>`)
    .join()

export const correction = (text: string): unknown => correctionFor({ path: ['a'], text })

export const mailed = (...mails: Record<string, string>[]): unknown => tokensIn({ mails }, 'ann@x', false)

/** Plays documents, and returns a line for each request, also for those that were forgotten. */
export async function sentFor(files: Record<string, unknown>, routes: Routes, data = {}): Promise<string> {
  const service = new FakeService(routes, data)
  await missed(files, service, { url: 'http://api:3000' })
  return service.all
    .map(({ method, url, body, headers, status }) =>
      `${method} ${url.slice(15)} ${body ?? ''} ${headers.authorization ?? ''} ${status}`.replace(/ +/g, ' '),
    )
    .join('\n')
}

type Handler = Reply | ((call: Call) => Reply)

/** Plays routes such as `POST /login email password`, each with its answer. A field that ends in `?` is optional, and `a=b` has an example. */
export function played(routes: Record<string, Handler>, data = {}): Promise<string> {
  const paths: Record<string, object> = {}
  const handlers: Routes = {}
  for (const [text, handler] of Object.entries(routes)) {
    const [method, path, ...fields] = text.split(' ')
    const parts = fields.map((one) => one.split(/[=?]/))
    const schema = {
      required: parts.filter((_, i) => !fields[i].endsWith('?')).map(([name]) => name),
      properties: Object.fromEntries(parts.map(([name, example]) => [name, example ? { example } : {}])),
    }
    paths[path] = {
      ...paths[path],
      [method]: fields.length > 0 ? { requestBody: { content: { 'application/json': { schema } } } } : {},
    }
    handlers[`${method} ${path.replace(/\{\w+\}/g, '*')}`] =
      typeof handler === 'function' ? handler : () => handler
  }
  return sentFor({ 'api.json': { openapi: '3.0.0', paths } }, handlers, data)
}

/** Answers with the tokens `t1`, `t2` and so on. */
export const newToken = ({ data }: Call): Reply => [
  201,
  { token: `t${(data.users = (data.users ?? 0) + 1)}` },
]

export const SIGN_UP = { 'POST /signup email password': newToken }
