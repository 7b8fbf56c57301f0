import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { ClientRequest, IncomingMessage } from 'node:http'

/** An HTTP request that has been sent in a simulation. */
export interface WebCall {
  readonly method: string
  readonly url: URL
  readonly hasCredentials: boolean
  /** Undefined if there was no answer. */
  status?: number | undefined
}

interface OfUndici {
  readonly request: Readonly<Record<'method' | 'origin' | 'path' | 'headers', unknown>>
  readonly response: IncomingMessage
}

interface OfNode {
  readonly request: ClientRequest
  readonly response: IncomingMessage
}

/** Collects the requests of `fetch`, undici and `node:http`. A request to a missing host never reaches the network, so no monitor sees its path. */
export class WebCalls {
  private readonly byRequest = new Map<object, WebCall>()

  get all(): WebCall[] {
    return [...this.byRequest.values()]
  }

  async during<T>(work: () => Promise<T>): Promise<T> {
    const answered = ({ request, response }: OfNode | OfUndici): void =>
      void Object.assign(this.byRequest.get(request) ?? {}, { status: response.statusCode })
    const listeners = Object.entries({
      'undici:request:create': ({ request }: OfUndici) => {
        const { method, origin, path, headers } = request
        const url = String(origin).replace(/\/$/, '') + String(path)
        this.add(request, String(method), url, /authorization/i.test(String(headers)))
      },
      'http.client.request.start': ({ request }: OfNode) => {
        const url = `${request.protocol}//${String(request.getHeader('host'))}${request.path}`
        this.add(request, request.method, url, request.hasHeader('authorization'))
      },
      'undici:request:headers': answered,
      'http.client.response.finish': answered,
    }) as [string, (message: unknown) => void][]
    for (const [name, listener] of listeners) subscribe(name, listener)
    try {
      return await work()
    } finally {
      for (const [name, listener] of listeners) unsubscribe(name, listener)
    }
  }

  private add(request: object, method: string, url: string, hasCredentials: boolean): void {
    if (URL.canParse(url)) this.byRequest.set(request, { method, url: new URL(url), hasCredentials })
  }
}
