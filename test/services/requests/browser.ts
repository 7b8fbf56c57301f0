import { join } from 'node:path'
import { Secrets } from '../../../src/services/races/trials/secrets.js'
import {
  type HttpRequest,
  redirectedStatus,
  type RequestOptions,
  type Sending,
  sourcesOf,
} from '../../../src/services/requests/index.js'
import { FakeService, folderWith, type Routes, siteOf } from './fake-service.js'

const pairs = (headers: object) =>
  Object.entries(headers).flatMap(([name, values]) => [values].flat().map((value) => ({ name, value })))

/** Sends requests to a service in memory, keeps its cookies, and records both as Chromium does. */
export class Browser {
  readonly entries: any[] = []
  readonly cookies = new Map<string, string>()
  headers: Record<string, string> = {}

  constructor(readonly service: FakeService) {}

  /** @param sent - an object is sent as JSON, and `URLSearchParams` as a form */
  async send(line: string, sent?: object, own: Record<string, string> = {}): Promise<any> {
    const [method, path] = line.split(' ')
    const isForm = sent instanceof URLSearchParams
    const [body, mimeType] = isForm
      ? [String(sent), 'application/x-www-form-urlencoded']
      : [JSON.stringify(sent), 'application/json']
    const cookie = [...this.cookies].map((pair) => pair.join('=')).join('; ')
    const headers = {
      ...(sent && { 'content-type': mimeType }),
      ...(cookie && { cookie }),
      ...this.headers,
      ...own,
    }
    const answer = await this.service.send({
      route: line,
      method,
      url: `http://api:3000${path}`,
      headers,
      body,
    })
    for (const one of [answer.headers['set-cookie'] ?? []].flat())
      this.cookies.set(...(/^([^=]*)=([^;]*)/.exec(one)!.slice(1) as [string, string]))
    const content = {
      mimeType: answer.json === undefined ? 'text/html' : 'application/json',
      text: answer.text,
    }
    this.entries.push({
      startedDateTime: new Date(Date.UTC(2020, 2, 2, 10, 0, this.entries.length)).toISOString(),
      request: {
        method,
        url: `http://localhost:3000${path}`,
        headers: pairs(headers),
        ...(sent && { postData: { mimeType, text: body } }),
      },
      response: { status: answer.status, headers: pairs(answer.headers), content },
    })
    return answer.json ?? answer.headers.location ?? answer.text
  }

  get har() {
    return { log: { version: '1.2', creator: { name: 'WebInspector' }, entries: this.entries } }
  }
}

/** A service that gets secrets and judges redirections as in a search. */
export class Replayed extends FakeService {
  readonly notes: string[] = []
  /** The requests that stay, with their placeholders. */
  readonly visits = (): FakeService['log'] => this.log.map((one, i) => ({ ...one, ...this.plain[i] }))
  private readonly plain: HttpRequest[] = []
  private readonly secrets = new Secrets()

  override note = (text: string): void => void this.notes.push(text)

  override async send(request: HttpRequest, sending?: Sending) {
    this.plain[this.log.length] = request
    const answer = await super.send(this.secrets.revealed(request), sending)
    const status = redirectedStatus(request, answer.status, answer.headers.location as string)
    this.log.at(-1)!.status = status
    return { ...answer, status }
  }
}

/** Plays a recording, and returns the service with its source. */
export async function replayed(
  har: unknown,
  routes: Routes,
  data: object,
  options: RequestOptions = {},
  others = {},
) {
  const folder = folderWith({ 'flow.har': har, ...others })
  const service = new Replayed(routes, data)
  const [source] = await sourcesOf(
    { ...options, requests: join(folder, 'flow.har') },
    siteOf(folder, service),
  )
  await source.play(service)
  const missed = source.routes.filter((route) => service.good(route).length === 0)
  return { service, source, missed, data: service.data }
}
