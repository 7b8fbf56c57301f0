import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { DataTables } from '../../../src/hosting/server/index.js'
import { playAll, type ServiceContext, sourcesOf } from '../../../src/services/requests/index.js'
import type {
  HttpAnswer,
  HttpRequest,
  RequestOptions,
  Sending,
  Session,
} from '../../../src/services/requests/source.js'

export interface Call {
  readonly path: string
  readonly query: URLSearchParams
  readonly headers: HttpRequest['headers']
  readonly body: any
  readonly data: any
}
export type Reply = [status: number, body?: unknown, headers?: HttpAnswer['headers']]
/** Handlers by routes such as `PUT /v1/orders/*`. */
export type Routes = Record<string, (call: Call, ...inPath: string[]) => Reply>

/** A service in memory at `http://api:3000`, beside one that has no routes. */
export class FakeService implements Session {
  readonly origins = ['http://web:8080', 'http://api:3000']
  readonly log: (HttpRequest & Sending & { status: number })[] = []
  /** The log with the requests of failed attempts. */
  readonly all: FakeService['log'] = []

  constructor(
    private readonly routes: Routes,
    public data: any = {},
  ) {}

  send(request: HttpRequest, sending: Sending = {}): Promise<HttpAnswer> {
    const saved = structuredClone(this.data)
    const [status, json, headers = {}] = this.answer(request)
    if (sending.isUndone) this.data = saved
    Object.assign(this.inside.last, { isUndone: sending.isUndone })
    this.log.push({ ...request, ...sending, status })
    this.all.push(this.log.at(-1)!)
    const text = typeof json === 'string' ? json : (JSON.stringify(json) ?? '')
    return Promise.resolve({ status, headers, text, ...(typeof json === 'object' && { json }) })
  }

  async attempt<T>(act: () => Promise<T | undefined>): Promise<T | undefined> {
    const [saved, length] = [structuredClone(this.data), this.log.length]
    const result = await act()
    if (result === undefined) [this.data, this.log.length] = [saved, length]
    return result
  }

  private answer({ method, url, headers, body }: HttpRequest): Reply {
    const { origin, pathname: path, searchParams: query } = new URL(url)
    for (const [route, handle] of origin === 'http://api:3000' ? Object.entries(this.routes) : []) {
      const match = new RegExp(`^${route.replaceAll('*', '([^/]+)')}$`).exec(`${method} ${path}`)
      const value = headers['content-type']?.includes('json') ? JSON.parse(body ?? '{}') : (body ?? {})
      if (match) return handle({ path, query, headers, body: value, data: this.data }, ...match.slice(1))
    }
    return [404]
  }

  note(_text: string): void {}

  /** It shows no statements and no code. */
  readonly inside: Session['inside'] = {
    last: { isUndone: false, statements: [], changes: [] },
    stated: new Map(),
    seeded: {},
    variables: [],
    code: [],
    columns: () => Promise.resolve({}),
    missingIn: () => Promise.resolve([]),
    mayEdit: () => false,
    edit: () => Promise.resolve(undefined),
  }

  sent = (): Promise<DataTables> => Promise.resolve({ 'mail/mails': this.data.mails ?? [] })
  tables = (): Promise<DataTables> => Promise.resolve(this.data.tables ?? {})

  /** Returns the successful requests of a route. */
  good(route: string): FakeService['log'] {
    return this.log.filter((one) => one.route === route && one.status < 400)
  }
}

/** Writes files into a folder that lasts for one test. Objects are written as JSON. */
export function folderWith(files: Record<string, unknown>): string {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-requests-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    const isRaw = typeof content === 'string' || Buffer.isBuffer(content)
    writeFileSync(join(folder, name), isRaw ? content : JSON.stringify(content, null, 1))
  }
  return folder
}

export const siteOf = (
  folder: string,
  service = new FakeService({}),
  inputs: unknown[] = [],
): ServiceContext => ({
  folder,
  inputs,
  visit: (act) => act(service),
})

/** Plays the documents among these files, and returns the routes that have never succeeded. */
export async function missed(
  files: Record<string, unknown>,
  service: FakeService,
  options: RequestOptions = {},
): Promise<string[]> {
  const sources = await sourcesOf(options, siteOf(folderWith(files), service))
  await playAll(sources, service)
  return sources.flatMap(({ routes }) => routes).filter((route) => service.good(route).length === 0)
}

/** A shop below `/v1`, whose users confirm their address, and send `Token …`. */
export function shop(): FakeService {
  const guarded =
    (handle: (call: Call, user: any, id: string) => Reply): Routes[string] =>
    (call, id) => {
      const user = call.data.users.find(
        (one: any) => one.isIn && call.headers.authorization === `Token t${one.id}`,
      )
      return user === undefined ? [401] : handle(call, user, id)
    }
  const product = (data: any, id: unknown): any =>
    data.products.find((one: any) => String(one.id) === String(id))
  const routes: Routes = {
    'POST /v1/auth/register': ({ body, data }) => {
      if (data.users.some(({ email }: any) => email === body.email)) return [409, { message: 'taken' }]
      if (!/@/.test(body.email) || !/(?=.*\d)(?=.*[A-Z]).{8}/.test(body.password)) return [400]
      const id = data.users.push({ ...body, id: data.users.length + 1 })
      data.mails.push({ to: body.email, text: `Open http://shop/confirm?token=confirm${id} now` })
      return [201, { user: { id, email: body.email } }]
    },
    'POST /v1/auth/confirm': ({ body, data }) => {
      const user = data.users.find(({ id }: any) => body.token === `confirm${id}`)
      return user ? [204, void (user.isConfirmed = true)] : [400]
    },
    'POST /v1/auth/login': ({ body, data }) => {
      const user = data.users.find((one: any) => one.email === body.email && one.password === body.password)
      if (!user?.isConfirmed) return [401]
      user.isIn = true
      return [200, { tokens: { refresh: { token: `r${user.id}` }, access: { token: `t${user.id}` } } }]
    },
    'POST /v1/auth/refresh': ({ body }) => [/^r\d$/.test(body.refreshToken) ? 200 : 401],
    'POST /v1/auth/forgot-password': ({ body, data }) => {
      if (!data.users.some(({ email }: any) => email === body.email)) return [404]
      return [204, void data.mails.push({ to: body.email, html: '<p>Your reset code is <b>481516</b></p>' })]
    },
    'POST /v1/auth/reset-password': ({ body }) => [body.code === '481516' ? 204 : 400],
    'POST /v1/auth/logout': guarded((_, user) => [204, void (user.isIn = false)]),
    'POST /v1/products': guarded(({ body, data }) => {
      if (body.categoryId !== 77) return [404]
      data.products.push({ ...body, id: 500 + data.products.length })
      return [201, { data: data.products.at(-1) }]
    }),
    'GET /v1/categories': () => [200, { items: [{ id: 77 }] }],
    'GET /v1/products/*': ({ data }, id) => [product(data, id) ? 200 : 404],
    'DELETE /v1/products/*': guarded(({ data }, _, id) =>
      product(data, id) ? [204, void (data.products = [])] : [404],
    ),
    'POST /v1/cart/items': guarded(({ body, data }, user) =>
      product(data, body.productId) && body.quantity > 0 ? [200, (user.cart = body)] : [400],
    ),
    'POST /v1/orders': guarded((_, user) =>
      user.cart ? [201, undefined, { location: '/v1/orders/o-9' }] : [400],
    ),
    'POST /v1/orders/*/cancel': guarded((_, __, id) => [id === 'o-9' ? 200 : 404]),
    'POST /v1/users/*/follow': guarded(({ data }, user, id) => [
      data.users[Number(id) - 1] && Number(id) !== user.id ? 200 : 400,
    ]),
    'POST /v1/reports': guarded((_, user) => [user.id === 1 ? 201 : 403]),
  }
  const admin = { id: 1, email: 'root@shop.test', password: 'seeded', isConfirmed: true }
  return new FakeService(routes, { users: [admin], products: [], mails: [] })
}
