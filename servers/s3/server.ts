import http from 'node:http'
import type { Effects } from 'seedbed/server'
import { checkOverlap } from './conditions.js'
import type { StoredObject } from './contents.js'
import { S3Error } from './errors.js'
import { type S3Answer, type S3Request, requestOf } from './request.js'
import { answerTo } from './requests/index.js'
import { Store } from './store.js'
import { documentOf } from './xml.js'

export interface S3Settings {
  readonly port: number
  readonly buckets: readonly string[]
}

/** Starts the server in the current hosted program. */
export function serve(effects: Effects, { port, buckets }: S3Settings): Store {
  const store = new Store(effects, buckets)
  const { env } = effects
  http
    .createServer((incoming, response) => {
      const { bucket, key } = requestOf(incoming, '', env.id)
      const atStart = store.buckets.get(bucket)?.get(key)
      let bytes = ''
      incoming.setEncoding('latin1').on('data', (part: string) => (bytes += part))
      incoming.on('end', () => {
        const request = requestOf(incoming, bytes, env.id)
        const {
          status = 200,
          headers,
          body = '',
        } = answered(store, request, atStart, (text) => env.log(text))
        const type = body.startsWith('<?xml') ? { 'content-type': 'application/xml' } : {}
        response.writeHead(status, {
          'x-amz-request-id': store.newId().slice(0, 16).toUpperCase(),
          server: 'AmazonS3',
          ...(status !== 204 && status !== 304 && { 'content-length': body.length }),
          ...type,
          ...headers,
        })
        response.end(request.method === 'HEAD' ? undefined : Buffer.from(body, 'latin1'))
      })
    })
    .listen(port)
  return store
}

function answered(
  store: Store,
  request: S3Request,
  atStart: StoredObject | undefined,
  log: (text: string) => void,
): S3Answer {
  try {
    checkOverlap(store, request, atStart)
    return answerTo(store, request)
  } catch (error) {
    const known =
      error instanceof S3Error
        ? error
        : new S3Error(500, 'InternalError', 'We encountered an internal error. Please try again.')
    if (known.code === 'NotImplemented') log(known.message)
    else if (known !== error) log(`InternalError: ${(error as Error).message}`)
    const Resource = `/${request.bucket}/${request.key}`
    const Key = known.code === 'NoSuchKey' ? request.key : undefined
    return {
      status: known.status,
      body: documentOf('Error', { Code: known.code, Message: known.message, Key, Resource }),
    }
  }
}
