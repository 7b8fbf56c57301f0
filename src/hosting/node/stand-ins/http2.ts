import http2 from 'node:http2'
import { promisify } from 'node:util'
import { connect } from '../http2/client.js'
import { useUpWarnings } from '../http2/compatibility.js'
import { createSecureServer, createServer, ServerHttp2Session, type ServerOptions } from '../http2/server.js'
import type { Socket } from '../http2/session.js'
import { current } from '../incarnation.js'
import { type Answer, route } from './route.js'

/** Returns a replacement that accepts a listener with or without options before it. */
const serving =
  (create: typeof createServer): Answer =>
  (incarnation, options?: ServerOptions | (() => void), onRequest?: () => void) =>
    typeof options === 'function'
      ? create(incarnation, {}, options)
      : create(incarnation, { ...options }, onRequest)

const connected = (authority: string, options?: object): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const session = connect(current()!, authority, options, () => resolve(session.off('error', reject)))
    session.once('error', reject)
  })

/**
 * Replaces the sessions of `node:http2` by those in `../http2`. Node's own sessions cannot be simulated: native code decides when they write, in the real
 * event loop, and their bytes depend on the version of Node.
 */
export function routeHttp2(): void {
  useUpWarnings()
  route(http2, {
    connect: Object.assign(connect.bind(undefined), { [promisify.custom]: connected }),
    createServer: serving(createServer),
    createSecureServer: serving(createSecureServer),
    performServerHandshake: (incarnation, socket: Socket, options?: ServerOptions) =>
      new ServerHttp2Session(incarnation, socket, { ...options }),
  })
}
