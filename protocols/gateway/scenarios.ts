import {
  onlyFaults,
  recovers,
  seconds,
  services,
  sometimes,
  uniform,
  type Nemesis,
  constant,
  nemesis,
} from 'seedbed'
import {
  apiClient,
  type ApiGatewayOptions,
  type ApiRoute,
  type TokenKey,
  apiGateway,
  gatewayInvariants,
  tokenIssuer,
  limitKept,
  rateCounters,
  type CallLimitOptions,
} from './index.js'
import { ApiBackend } from './api-backend.js'
import { apiVisits, type ApiAnswerNote } from './client.js'
import {
  waitersIndependent,
  earlyToken,
  newTokensAccepted,
  gatewaySometimes,
  answeredWithinLimit,
  refusedForOwnRequests,
} from './invariants.js'
import { ownScenario } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'

/** Signs the tokens of the shop. */
const own: TokenKey = { kid: 'shop', alg: 'HS256', k: 'YSBzZWNyZXQgb2YgdGhlIHNob3A' }

/** A partner signs its own tokens. This public key, from RFC 8037, appendix A, only verifies them. */
const partner: TokenKey = { kid: 'partner', alg: 'EdDSA', x: '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo' }

const routes: readonly ApiRoute[] = [
  { path: '/prices', to: 'backend', method: 'answer', public: true, coalesced: true },
  { path: '/account', to: 'backend', method: 'answer', coalesced: true },
]

/** The options that all gateways of the shop share. */
const shopGateway: ApiGatewayOptions = {
  keys: [own, partner],
  issuer: 'issuer',
  audience: 'shop',
  routes,
}

/** Makes clients of these gateways. */
const customers = (gateways: readonly string[]) =>
  apiClient({ gateways, audience: 'shop', publicKey: partner })

/** The limits for clients, and whether the gateways share the counters. */
const limits = {
  'sliding-log': { shared: true, limit: { kind: 'sliding-log', limit: 12, window: 1_000 } },
  'token-bucket': { shared: true, limit: { kind: 'token-bucket', rate: 12, burst: 6 } },
  'fixed-window': { shared: true, limit: { kind: 'fixed-window', limit: 12, window: 1_000 } },
  'per-gateway': { shared: false, limit: { kind: 'sliding-log', limit: 12, window: 1_000 } },
} as const satisfies Record<string, { shared: boolean; limit: CallLimitOptions }>

const calls = [
  ...(['latency', 'loss', 'duplicate', 'reorder', 'clog', 'partitions'] as const),
  ...(['crash', 'pause', 'slow', 'flap'] as const),
] as const

/** Clock faults that end. If clocks stayed wrong, tokens would be rejected for ever. */
const clocks = ['clock-offset', 'clock-strobe', 'clock-freeze'] as const

const gateways = ['gateway-1', 'gateway-2']

/** A gateway that counts calls itself, or the node that counts for all. */
type Counting = Partial<Record<'limits' | 'clients', { readonly options?: object }>>

/**
 * Two gateways with signed tokens, a limit for each client, and shared calls for equal requests. Clocks are wrong, clients leave
 * before they get an answer, and some requests have forged tokens.
 * @public
 */
export const gateway = ownScenario({
  name: 'gateway',
  summary: 'two gateways with tokens, wrong clocks, a limit for each client, and shared calls',
  parameters: {
    limit: 'sliding-log',
    leeway: 100,
    lifetime: 1_000,
    clients: 5,
    operations: 40,
    seconds: 6,
  },
  choices: { limit: Object.keys(limits) },
  shrinks: { clients: 1 },
  build: ({ limit: named, leeway, lifetime, clients, operations, seconds: length }) => {
    const { shared, limit } = limits[named]
    const options: ApiGatewayOptions = {
      ...shopGateway,
      leeway,
      ...(shared ? { counters: 'counters' } : { limit }),
    }
    return {
      servers: services({
        'gateway-1': apiGateway(options),
        'gateway-2': apiGateway(options),
        counters: rateCounters(limit),
        issuer: tokenIssuer({ key: own, lifetime }),
        backend: ApiBackend,
      }),
      clients: {
        count: clients,
        process: customers(gateways),
        workload: apiVisits({ paths: ['/prices', '/account'], operations }),
      },
      network: { latency: uniform(0.5, 4) },
      // The validity of tokens depends on clocks, so clocks are wrong in most runs.
      faults: [
        nemesis({ most: 10 }),
        nemesis({ only: ['clock-offset'], nodes: ['issuer', 'gateway-1'], most: 2 }),
      ],
      faultModel: onlyFaults(...calls, ...clocks),
      duration: seconds(length),
      checks: [
        ...gatewayInvariants,
        ...byOptionsOfServers(
          { limit },
          (given) => [
            limitKept(given.limit),
            answeredWithinLimit(given.limit, options.counters),
            refusedForOwnRequests(given.limit),
          ],
          ({ limits: own, clients: counted }: Counting) => ({ limit: (own ?? counted)?.options }),
        ),
        recovers({ within: seconds(5) }),
      ],
      sometimes: gatewaySometimes,
    }
  },
})

const othersAreCancelled = sometimes(
  'a client that waits, and is told that the call was cancelled',
  (run) => {
    const monitor = waitersIndependent.monitor(run)
    return { kinds: monitor.kinds!, noted: (...note) => monitor.noted!(...note) !== undefined }
  },
)

/**
 * Reproduces a report about SpiceDB (https://github.com/authzed/spicedb/pull/925). Requests for the same object share a call,
 * which runs in the context of the first client. When that client leaves, all others get its error. With `--set detached=true`
 * the call does not depend on any client.
 * @public
 */
export const gatewayCancelledLeader = ownScenario({
  name: 'gateway-cancelled-leader',
  summary:
    'the first client of a shared call leaves, and all others get an error (expected; --set detached=true prevents it, --set tolerated=false shows the moment)',
  parameters: { detached: false, clients: 5, operations: 40, seconds: 3, tolerated: true },
  choices: { detached: [false, true] },
  shrinks: { clients: 1 },
  build: ({ detached, clients, operations, seconds: length, tolerated }) => ({
    servers: services({
      gateway: apiGateway({ ...shopGateway, detached }),
      issuer: tokenIssuer({ key: own, lifetime: seconds(60) }),
      backend: ApiBackend,
    }),
    clients: {
      count: clients,
      process: customers(['gateway']),
      workload: apiVisits({ paths: ['/prices'], operations, forged: 0 }),
    },
    network: { latency: uniform(0.5, 4) },
    faultModel: onlyFaults(),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...gatewayInvariants.filter((check) => check !== waitersIndependent || detached || !tolerated),
      recovers({ within: seconds(3) }),
    ],
    sometimes: detached ? [] : [othersAreCancelled],
  }),
})

/** How far the clock of the issuer is ahead, ms. */
const AHEAD = 300

/** Sets the clock of the issuer ahead for half of the run. */
const issuerAhead: Nemesis = ({ duration }) => [
  { at: duration / 4, until: (3 * duration) / 4, fault: 'clock-offset', node: 'issuer', by: AHEAD },
]

/**
 * Reproduces a report about the Docker registry (https://github.com/distribution/distribution/pull/1686). The clock of the issuer
 * is ahead of that of the gateway, so that a new token is rejected as not yet valid, and so is the next one. With `--set
 * leeway=500` the gateway accepts such tokens.
 * @public
 */
export const gatewayEarlyToken = ownScenario({
  name: 'gateway-early-token',
  summary:
    'the clock of the issuer is 300 ms ahead, and new tokens are refused (expected; --set leeway=500 prevents it, --set tolerated=false shows the moment)',
  parameters: { leeway: 0, clients: 3, operations: 40, seconds: 6, tolerated: true },
  choices: { leeway: [0, 500] },
  shrinks: { clients: 1 },
  build: ({ leeway, clients, operations, seconds: length, tolerated }) => ({
    servers: services({
      gateway: apiGateway({ ...shopGateway, leeway }),
      issuer: tokenIssuer({ key: own, lifetime: 500 }),
      backend: ApiBackend,
    }),
    clients: {
      count: clients,
      process: customers(['gateway']),
      workload: apiVisits({ paths: ['/prices', '/account'], operations, forged: 0 }),
    },
    network: { latency: uniform(0.5, 4) },
    faults: issuerAhead,
    faultModel: onlyFaults('clock-offset'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...gatewayInvariants,
      ...(leeway > AHEAD || !tolerated ? [newTokensAccepted] : []),
      recovers({ within: seconds(3) }),
    ],
    sometimes: leeway > AHEAD ? [] : [earlyToken],
  }),
})

/**
 * A gateway has one connection to a service for all its users, some of whom leave before the reply arrives. On 20 March 2023,
 * users of ChatGPT saw data of others because of such a connection. The mutant `orphaned-reply` reproduces it.
 * @public
 */
export const gatewaySharedConnection = ownScenario({
  name: 'gateway-shared-connection',
  summary: 'one connection for the requests of all users, some of whom leave before their reply arrives',
  parameters: { clients: 5, operations: 30, seconds: 4 },
  shrinks: { clients: 1 },
  build: ({ clients, operations, seconds: length }) => ({
    servers: services({
      gateway: apiGateway({
        ...shopGateway,
        routes: [{ path: '/account', to: 'backend', method: 'answer', shared: true }],
      }),
      issuer: tokenIssuer({ key: own, lifetime: seconds(60) }),
      backend: ApiBackend,
    }),
    clients: {
      count: clients,
      process: customers(['gateway']),
      workload: apiVisits({ paths: ['/account'], operations, forged: 0 }),
    },
    // Constant latency keeps the order of messages, as a connection does.
    network: { latency: constant(2) },
    faultModel: onlyFaults(),
    schedules: false,
    duration: seconds(length),
    checks: [...gatewayInvariants, recovers({ within: seconds(3) })],
    sometimes: [
      sometimes('a user who left before the reply was there', () => ({
        kinds: ['api-answer'],
        noted: (_node, _kind, { code }: ApiAnswerNote) => code === 'cancelled',
      })),
    ],
  }),
})

/** All scenarios of gateways. */
export const gatewayScenarios = [
  gateway,
  gatewayEarlyToken,
  gatewayCancelledLeader,
  gatewaySharedConnection,
] as const
