import type { EventEmitter } from 'node:events'
import http2 from 'node:http2'
import process from 'node:process'
import type { Headers } from './headers.js'

type Request = typeof http2.Http2ServerRequest
type Response = typeof http2.Http2ServerResponse

/** The options of a server that replace the classes of requests and responses. */
export interface Classes {
  readonly Http2ServerRequest?: Request
  readonly Http2ServerResponse?: Response
}

/** Returns the property in which Node's classes for requests and responses look for the socket of a session. */
function findSocketKey(): symbol {
  let found: symbol | undefined
  const session = new Proxy({}, { get: (_target, key) => ((found = key as symbol), {}) })
  const request = new http2.Http2ServerRequest({ on() {}, session } as never, {}, {}, [])
  Reflect.get(request.socket, 'remotePort')
  return found!
}

export const socketKey: unique symbol = findSocketKey() as never

/** Triggers the warnings that responses print once per process. Otherwise only the first run of a process would have them in its log. */
export function useUpWarnings(): void {
  const warning: { emitWarning: unknown } = process
  const { emitWarning } = warning
  warning.emitWarning = () => {}
  try {
    const response = new http2.Http2ServerResponse({ on() {} } as never)
    response.statusMessage = ''
    response.setHeader('connection', 'close')
  } finally {
    warning.emitWarning = emitWarning
  }
}

/** Emits `request` for a stream. Node's own classes of requests and responses run on top of the simulated stream. */
export function emitRequest(
  server: EventEmitter,
  { Http2ServerRequest = http2.Http2ServerRequest, Http2ServerResponse = http2.Http2ServerResponse }: Classes,
  stream: http2.ServerHttp2Stream,
  headers: Headers,
  raw: readonly string[],
): void {
  const highWaterMark = stream.readableHighWaterMark
  const request = new Http2ServerRequest(stream, headers as never, { highWaterMark }, raw)
  const response = new Http2ServerResponse(stream)
  const offer = (event: string): boolean => server.emit(event, request, response)
  const reject = (statusCode: number): void => void Object.assign(response, { statusCode }).end()
  if (headers[':method'] === 'CONNECT') {
    if (!offer('connect')) reject(405)
  } else if (headers.expect === undefined) offer('request')
  else if (headers.expect !== '100-continue') {
    if (!offer('checkExpectation')) reject(417)
  } else if (!offer('checkContinue')) {
    response.writeContinue()
    offer('request')
  }
}
