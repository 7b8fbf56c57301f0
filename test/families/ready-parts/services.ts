import type { Env } from 'seedbed'
import { RandomStreams } from 'seedbed/kernel'
import { bulkhead } from 'seedbed/protocols/bulkhead'
import { circuitBreaker } from 'seedbed/protocols/circuit-breaker'
import { fallback } from 'seedbed/protocols/fallback'
import { apiClient, apiGateway, rateCounters, tokenIssuer } from 'seedbed/protocols/gateway'
import { hedging } from 'seedbed/protocols/hedging'
import { balanced, frontEnd, RoundRobin } from 'seedbed/protocols/load-balancer'
import { upstreamServer } from '../../../protocols/load-balancer/front-end.js'
import {
  certificateAuthority,
  controlPlane,
  meshProxy,
  releasePipeline,
  securedService,
} from 'seedbed/protocols/mesh'
import { customerProgram } from '../../../protocols/mesh/releases.js'
import { rateLimiter } from 'seedbed/protocols/rate-limiter'
import { nameResolver, registryAgent, registryCatalogue } from 'seedbed/protocols/registry'
import { discoveringClient } from '../../../protocols/registry/client.js'
import { registeredInstance } from '../../../protocols/registry/instance.js'
import { behindGateway } from 'seedbed/protocols/resilience'
import { storm } from '../../../protocols/resilience/storm.js'
import { fixed, retry } from 'seedbed/protocols/retry'
import { remote, success } from 'seedbed/protocols/service'
import { timeout } from 'seedbed/protocols/timeout'
import {
  balancedCalls,
  breakerPlain,
  deploySchemaChange,
  gatewaySharedConnection,
  meshExpiredCertificates,
  meshPartialConfig,
  registry,
} from 'seedbed/scenarios'

const inProcess = <O>(create: (env: Env, options: O) => unknown) => ({
  inRun: true,
  make: (options: O) => (env: Env) => ({ start: () => void create(env, options) }),
})

const key = { kid: 'shop', alg: 'HS256', k: 'c2VjcmV0' }

export const factories = {
  circuitBreaker: { ...inProcess(circuitBreaker), required: {}, optional: 'window' },
  retry: {
    ...inProcess(retry),
    required: { backoff: fixed(5), attempts: 2 },
    optional: 'retries',
  },
  timeout: { ...inProcess(timeout), required: { ms: 50 }, optional: 'strategy' },
  bulkhead: { ...inProcess(bulkhead), required: {}, optional: 'queue' },
  hedging: { ...inProcess(hedging), required: { after: 10, copies: 2 } },
  rateLimiter: { ...inProcess(rateLimiter), required: { rate: 10, burst: 2 } },
  fallback: {
    ...inProcess((_env, options: never) => fallback(options)),
    required: { instead: () => success(1) },
    optional: 'on',
  },
  remote: {
    ...inProcess((env, options: never) => remote(env, 'n1', options)),
    required: { timeout: 50 },
    optional: 'through',
  },
  balanced: {
    ...inProcess((env, options: never) => balanced(env, ['n1'], options)),
    required: { timeout: 50, picker: new RoundRobin(new RandomStreams(1).get('picker')) },
    optional: 'panicThreshold',
  },
  behindGateway: {
    make: (options: object) => behindGateway(undefined, undefined, options).process,
    required: {},
    optional: 'breakerOnly',
  },
  storm: { make: (options: never) => storm(options).process, required: { load: 10 }, optional: 'budget' },
  apiGateway: {
    make: apiGateway,
    required: { routes: [], keys: [key], issuer: 'issuer', audience: 'shop' },
    optional: 'timeout',
  },
  apiClient: {
    make: apiClient,
    required: { gateways: ['n1'], audience: 'shop', publicKey: key },
    optional: 'timeout',
  },
  rateCounters: { make: rateCounters, required: { kind: 'sliding-log', limit: 10, window: 1000 } },
  tokenIssuer: { make: tokenIssuer, required: { key }, optional: 'lifetime' },
  frontEnd: { make: frontEnd, required: { picker: 'two-choices' }, optional: 'timeout' },
  upstreamServer: { make: upstreamServer, required: {}, optional: 'places' },
  certificateAuthority: { make: certificateAuthority, required: {} },
  securedService: { make: securedService, required: {}, optional: 'calls' },
  meshProxy: { make: meshProxy, required: {} },
  controlPlane: { make: controlPlane, required: { proxies: ['n2'], hosts: ['n3'] } },
  customerProgram: { make: customerProgram, required: {} },
  releasePipeline: { make: releasePipeline, required: { programs: ['n2'] } },
  registryCatalogue: { make: registryCatalogue, required: {}, optional: 'lease' },
  registryAgent: { make: registryAgent, required: {}, optional: 'retry' },
  nameResolver: { make: nameResolver, required: {}, optional: 'timeout' },
  registeredInstance: {
    make: registeredInstance,
    required: { service: 'web', agent: 'n1', check: { kind: 'probe' } },
  },
  discoveringClient: { make: discoveringClient, required: { service: 'web' }, optional: 'timeout' },
}

export const clients = {
  Visitor: { scenario: breakerPlain },
  apiClient: { scenario: gatewaySharedConnection },
  LookingClient: { scenario: balancedCalls },
  MeshClient: { scenario: meshPartialConfig },
  SecuredVisitor: { scenario: meshExpiredCertificates },
  CustomerClient: { scenario: deploySchemaChange },
  discoveringClient: { scenario: registry },
}
