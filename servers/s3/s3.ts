import { defineServer, option, type Server, serverProgram } from 'seedbed/server'
import { s3Data } from './data.js'
import { serve } from './server.js'

/** Options of `s3`. @public */
export interface S3Options {
  /** The buckets that exist from the beginning. Default: none. */
  readonly buckets?: readonly string[]
  /** The port on which the server listens. Default: 80. */
  readonly port?: number
}

/**
 * Returns a node that stores objects like Amazon S3. Programs use it with `@aws-sdk/client-s3`: its endpoint is the name of the node in the scenario, such as `http://s3`.
 * Like S3, it is strongly consistent and loses nothing that it has confirmed.
 *
 * @throws InputError when an option is unknown or its value is invalid
 *
 * @example
 * ```ts
 * import { programs } from 'seedbed/node'
 * import { s3 } from 'seedbed/s3'
 * const servers = programs({ s3: s3({ buckets: ['photos'] }) })
 * servers.count // => 1
 * ```
 * @public
 */
export const s3: Server<S3Options> = defineServer({
  name: 's3',
  product: 'S3 2006-03-01',
  options: {
    buckets: option.other<readonly string[]>(
      [],
      'a list of names, such as ["photos"]',
      (names) => Array.isArray(names) && names.every((name) => typeof name === 'string'),
    ),
    port: option.port(80),
  },
  create: (env, settings) => serverProgram(env, { main: ({ effects }) => serve(effects, settings) }),
  data: s3Data,
  argument: { example: 'bucket', options: (bucket) => ({ buckets: [bucket] }) },
  env: (host) => ({
    AWS_ENDPOINT_URL_S3: `http://${host}`,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'seedbed',
    AWS_SECRET_ACCESS_KEY: 'seedbed',
  }),
  init: {
    images: ['minio', 'localstack', 's3mock'],
    packages: ['@aws-sdk/client-s3', 'minio'],
    schemes: ['s3'],
    variables: ['S3', 'MINIO'],
    shared: ['AWS_*'],
    // Projects often have the client for an optional feature.
    mustBeNamed: true,
    url: (address) => `http://${address}`,
    options({ variables }) {
      const buckets = variables
        .filter(([name, value]) => /BUCKET(_NAME)?$/.test(name) && /^[a-z\d][a-z\d.-]{2,62}$/.test(value))
        .map(([, value]) => value)
      return buckets.length === 0 ? {} : { buckets: [...new Set(buckets)] }
    },
  },
})
