import http, { type IncomingMessage, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { ServerHost } from 'seedbed/server'
import { notSimulated } from '../../src/hosting/server/internal.js'
import { ApiServer } from './api-server.js'
import { Collector } from './collector.js'
import { Commands } from './commands.js'
import { Controllers } from './controllers.js'
import { Definitions } from './definitions.js'
import { ApiError, badRequest, NoSuchPage, NotSimulated } from './errors.js'
import { Kubelet } from './kubelet.js'
import { Objects } from './objects.js'
import { checkRequest, isOn } from './parameters.js'
import type { Seen } from './resource.js'
import { answerTo } from './requests.js'
import { Store } from './store.js'
import { collectionOf, targetOf } from './target.js'
import { type Loses, watch } from './watch.js'
import type { Explain } from './workloads.js'

export interface KubernetesSettings {
  readonly port: number
  readonly servers: number
  readonly staleFor: number
}

/** The largest body of a request, bytes. */
const LARGEST = 3 * 1024 * 1024

/** The namespaces of a new cluster. */
const NAMESPACES = ['default', 'kube-system', 'kube-public', 'kube-node-lease']

/** Resources on which only a real cluster acts. */
const WITHOUT_CONTROLLER =
  /^(daemonsets|cronjobs|replicationcontrollers|horizontalpodautoscalers|resourcequotas|limitranges|poddisruptionbudgets)\b/

/** Starts the control plane in the current hosted program. Returns the receiver of its commands. */
export function serve(
  { effects, addresses }: ServerHost,
  { port, servers, staleFor }: KubernetesSettings,
): Commands {
  const store = new Store(effects)
  const objects = new Objects(store)
  // The first server is always up to date, so that a cluster never stands still as a whole.
  const apiServers = Array.from({ length: servers }, (_, i) => new ApiServer(store, i === 0 ? 0 : staleFor))
  const commands = new Commands(effects, store, apiServers)
  const explained = new Set<string>()
  const explain: Explain = ({ kind, metadata: { uid, namespace, name } }, reason) => {
    if (!explained.has(uid))
      effects.attempt(() => effects.env.log(`${kind} ${namespace}/${name} waits: ${reason}`), undefined)
    explained.add(uid)
  }
  const parts = [
    new Collector(objects),
    new Kubelet(objects, explain),
    new Controllers(objects, explain),
    new Definitions(objects),
  ]
  const react = (change: Seen): void => {
    for (const part of parts) part.react(change)
  }
  store.followers.push((change) => void setTimeout(react, 10, change))
  store.followers.push(({ type, resource, object: { kind, metadata } }) => {
    if (type !== 'ADDED' || !WITHOUT_CONTROLLER.test(resource)) return
    const message = `${notSimulated(`the controller of ${kind}`)}: ${metadata.name} is only stored`
    effects.attempt(() => effects.env.log(message), undefined)
  })
  if (store.revision === 0)
    for (const name of NAMESPACES)
      objects.create(collectionOf('namespaces', undefined), { metadata: { name } })
  // A control plane that starts again looks at all objects.
  for (const [key, object] of [...store.objects])
    react({ type: 'MODIFIED', resource: key.split('/')[0], object })

  /** Each connection leads to one of the servers, as through a load balancer. */
  const chosen = new WeakMap<Socket, ApiServer>()
  http
    .createServer((request, response) => {
      const { socket } = request
      const server = chosen.get(socket) ?? apiServers[Math.floor(store.random() * servers)]
      chosen.set(socket, server)
      let text = ''
      request.setEncoding('utf8').on('data', (part: string) => (text += part))
      const node = addresses.nodeAt((socket.remoteAddress ?? '').replace('::ffff:', ''))
      const loses = (revision: number): number | undefined => commands.loses(node, revision)
      request.on('end', () => {
        answer(new Objects(store, node), server, loses, request, response, text).catch((error: unknown) => {
          if (error instanceof NotSimulated) effects.attempt(() => effects.env.log(error.message), undefined)
          fail(response, error)
        })
      })
    })
    .listen(port)
  return commands
}

async function answer(
  objects: Objects,
  server: ApiServer,
  loses: Loses,
  request: IncomingMessage,
  response: ServerResponse,
  text: string,
): Promise<void> {
  const url = new URL(`http://kubernetes${request.url}`)
  const { method = 'GET', headers } = request
  if (/^\/(healthz|livez|readyz)$/.test(url.pathname)) return void response.end('ok')
  checkRequest(method, url.searchParams, headers)
  // The path of a single object answers with that object, also with `watch`.
  if (
    method === 'GET' &&
    isOn(url.searchParams, 'watch') &&
    targetOf(objects.store, url.pathname).name === undefined
  )
    return watch(server, objects.store, url, response, loses)
  const type = headers['content-type'] ?? 'application/json'
  const [code, reply] = await answerTo(objects, server, { method, url, body: bodyOf(text), type })
  response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(reply))
}

function bodyOf(text: string): unknown {
  if (text.length > LARGEST)
    throw new ApiError(413, 'RequestEntityTooLarge', `Request entity too large: limit is ${LARGEST}`)
  try {
    return text === '' ? undefined : (JSON.parse(text) as unknown)
  } catch (error) {
    throw badRequest(`the body is not JSON: ${(error as Error).message}`)
  }
}

function fail(response: ServerResponse, error: unknown): void {
  if (error instanceof NoSuchPage) return void response.writeHead(404).end(error.message)
  const known =
    error instanceof ApiError ? error : new ApiError(500, 'InternalError', (error as Error).message)
  response.writeHead(known.code, { 'content-type': 'application/json' }).end(JSON.stringify(known.status))
}
