import {
  at,
  type Fault,
  kvWorkload,
  linearizable,
  type Nemesis,
  nemesis,
  onlyFaults,
  type RandomStream,
  recovers,
  seconds,
  services,
  uniform,
  type Workload,
  type ClientFactory,
} from 'seedbed'
import { kv } from 'seedbed/check'
import {
  certificateAuthority,
  certificateTimes,
  SecuredService,
  securedService,
  type SigningRequest,
} from './certificates.js'
import { MeshClient, SecuredVisitor } from './client.js'
import { controlPlane } from './control-plane.js'
import { MeshHost } from './host.js'
import {
  canariesGetTheirShare,
  certificatesAreSignedRightly,
  expiredCertificatesAreRefused,
  hostsKeepTheirVersions,
  outagesStayUnnoticed,
  programsKeepTheirRelease,
  proxiesAreConfigured,
  proxiesUseTheirConfiguration,
  releasesGoStepByStep,
  requestsFindAHost,
  rolloutsEnd,
  routesFollowCommands,
  schemaFitsPrograms,
  stepsWaitForConfirmations,
  updatesKeepTheirOrder,
  versionsDrain,
} from './invariants/index.js'
import { meshProxy } from './proxy.js'
import { CustomerClient, customerProgram, releasePipeline } from './releases.js'
import { SchemaDatabase } from './schema.js'
import { certificateSometimes, releaseSometimes, rolloutSometimes } from './sometimes.js'
import { usersOf } from './users.js'
import { ownScenario } from '../common/own-scenario.js'
import { certificatesNeedAProof } from './invariants/certificates.js'
import { serversReturn } from '../common/fault-models.js'

/** Makes requests at random times. */
const requests = (
  count: (random: RandomStream) => number,
  input: (ms: number, random: RandomStream) => unknown = () => null,
): Workload => ({
  draw: ({ random, duration }) =>
    Array.from({ length: count(random) }, () => random.int(1_000, duration))
      .sort((one, other) => one - other)
      .map((ms) => ({ at: ms, input: input(ms, random) })),
  probe: () => null,
})

const command = (ms: number, name: string, given: object | null = null): Fault => ({
  at: ms,
  fault: 'operate',
  node: 'users',
  command: name,
  given,
})

const proxies = ['proxy-1', 'proxy-2']
const hosts = ['host-1', 'host-2']

/** Users release versions, some at once and some in steps, abort, and change the timeout of requests. */
const rollouts: Nemesis = Object.assign(
  ({ random, duration }: Parameters<Nemesis>[0]) => {
    const faults: Fault[] = []
    const tune = (ms: number): Fault => command(ms, 'tune', { timeout: random.pick([150, 300, 400]) })
    let ms = random.chance(0.2) ? random.int(200, 600) : random.int(2_000, 4_000)
    for (let n = 2; ms < duration; n++) {
      const steps = random.pick([[100], [10, 50, 100], [10, 30, 100]])
      faults.push(command(ms, 'release', { version: `v${n}`, steps }))
      if (random.chance(0.4)) {
        const aborted = ms + random.int(100, 5_000)
        faults.push(command(aborted, 'abort'))
        // The control plane must not assume that an update without an answer had no effect.
        const answers = { from: [random.pick(proxies)], to: ['control'] }
        if (random.chance(0.5)) faults.push(at(ms).loss(0.6, answers).until(Math.min(aborted, duration)))
      }
      // The release arrives while the control plane is in another step.
      if (random.chance(0.2)) faults.push(tune(ms - random.int(20, 120)))
      if (random.chance(0.2)) faults.push(tune(ms + random.int(500, 7_000)))
      // A proxy waits up to 15 s for a missing part.
      ms += random.chance(0.3) ? 20_000 : random.int(2_000, 8_000)
    }
    return faults.filter((fault) => fault.at < duration).sort((one, other) => one.at - other.at)
  },
  { mixes: true },
)

/** For several steps of a rollout, a proxy or a host gets no updates or gets them out of order. It or the control plane may restart. */
const lagging: Nemesis = Object.assign(
  ({ random, duration }: Parameters<Nemesis>[0]) => {
    const node = random.pick([...proxies, ...hosts])
    const ms = random.int(0, duration / 2)
    // A changed cluster waits only 15 s for its endpoints.
    const length = Math.min(duration / 2, random.int(4_000, 10_000))
    const fault = random.pick([
      at(ms).partition(['control'], [node]),
      at(ms).fault('reorder', { rate: 0.4, by: 4_000, from: ['control'], to: [node] }),
    ])
    const restart = at(ms + random.int(0, length - 1)).crash(random.pick([node, 'control']))
    return [fault.lasting(length), ...(random.chance(0.5) ? [restart.lasting(1)] : [])]
  },
  { mixes: true },
)

/**
 * Two proxies get their configuration in parts while users roll out new versions. A route must not arrive before its cluster, and old parts must
 * go last.
 * @public
 */
export const meshPartialConfig = ownScenario({
  name: 'mesh-partial-config',
  summary: 'proxies get their configuration in parts during rollouts, and must never miss a cluster',
  parameters: { clients: 4, operations: 60, seconds: 40 },
  shrinks: { clients: 1 },
  build: ({ clients, operations, seconds: length }) => ({
    servers: services({
      control: controlPlane({ proxies, hosts }),
      'proxy-1': meshProxy(),
      'proxy-2': meshProxy(),
      'host-1': MeshHost,
      'host-2': MeshHost,
      users: usersOf('control'),
    }),
    clients: {
      count: clients,
      process: MeshClient,
      // Only many requests show a share that is slightly wrong.
      workload: requests((random) => operations * (random.chance(0.05) ? 20 : 1)),
    },
    network: { latency: uniform(1, 10) },
    faults: [nemesis({ most: 8, spare: ['users'] }), rollouts, lagging],
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      requestsFindAHost,
      updatesKeepTheirOrder,
      proxiesUseTheirConfiguration,
      hostsKeepTheirVersions,
      stepsWaitForConfirmations,
      routesFollowCommands(400),
      versionsDrain(400),
      canariesGetTheirShare,
      proxiesAreConfigured(seconds(10)),
      rolloutsEnd(seconds(15)),
      recovers({ within: seconds(10) }),
    ],
    sometimes: rolloutSometimes,
  }),
})

const HOUR = 3_600_000

/** The authority stops for hours, again and again. Services restart, so that their certificates have different ages. */
const outages: Nemesis = ({ random, duration }) => {
  const faults: Fault[] = []
  for (let hour = random.int(1, 24); hour * HOUR < duration;) {
    const hours = random.int(1, 36)
    faults.push(
      at(hour * HOUR)
        .crash('authority')
        .lasting(hours * HOUR),
    )
    hour += hours + random.int(1, 48)
  }
  for (const service of ['shop', 'payments'])
    faults.push(
      at(random.int(0, duration - 100))
        .crash(service)
        .lasting(100),
    )
  return faults.sort((one, other) => one.at - other.at)
}

/** A service outside the platform. It can use its token only once, and stays without a certificate after a long outage. */
class OutsideService extends SecuredService {
  protected override signingRequest(): SigningRequest {
    return { proof: this.certificate ?? 'token' }
  }
}

/** One visitor in ten shows a certificate whose issuer has expired. */
const visit = (ms: number, random: RandomStream): unknown =>
  random.chance(0.1)
    ? { certificate: { name: 'visitor', until: ms + certificateTimes.life, issuer: { until: ms - 1 } } }
    : null

/**
 * The authority that signs the certificates of services stops. Nothing happens for half a day. Then the certificates expire, one after the other.
 * @public
 */
export const meshExpiredCertificates = ownScenario({
  name: 'mesh-expired-certificates',
  summary: 'a certificate authority stops, and nothing happens for hours',
  parameters: { operations: 100, days: 5 },
  build: ({ operations, days }) => ({
    servers: services({
      authority: certificateAuthority(),
      shop: securedService({ calls: 'payments' }),
      payments: securedService(),
      outside: securedService({}, OutsideService),
    }),
    clients: {
      count: 1,
      process: SecuredVisitor,
      workload: requests(() => operations, visit),
    },
    network: { latency: uniform(1, 10) },
    faults: outages,
    faultModel: onlyFaults('crash'),
    schedules: false,
    duration: days * 24 * HOUR,
    checks: [
      outagesStayUnnoticed,
      expiredCertificatesAreRefused,
      certificatesAreSignedRightly,
      certificatesNeedAProof,
      recovers({ within: 2 * certificateTimes.retry }),
    ],
    sometimes: certificateSometimes,
  }),
})

/** Users deploy one release after the other, and sometimes return to the previous one. */
const deployments: Nemesis = Object.assign(
  ({ random, duration }: Parameters<Nemesis>[0]) => {
    const faults: Fault[] = []
    for (let ms = random.int(500, 1_500); faults.length === 0 || ms < duration; ms += random.int(300, 2_000))
      faults.push(command(ms, random.chance(0.3) ? 'roll-back' : 'deploy'))
    // Migrations and programs fail only if a fault meets a deployment.
    const struck = random.pick(['database', 'database', 'pipeline', 'web-1', 'web-3'])
    const begin = Math.max(0, random.pick(faults.slice(0, 8)).at + random.int(-200, 600))
    faults.push(at(begin).crash(struck).lasting(random.int(1, 800)))
    return faults.filter((fault) => fault.at < duration).sort((one, other) => one.at - other.at)
  },
  { mixes: true },
)

/**
 * Releases rename a column while programs of two releases run on one schema. Each release can be rolled back.
 * @public
 */
export const deploySchemaChange = ownScenario({
  name: 'deploy-schema-change',
  summary: 'five releases rename a column, with two versions of a program on one schema, and rollbacks',
  parameters: { clients: 4, keys: 4, operations: 60, seconds: 20 },
  shrinks: { clients: 2 },
  build: ({ clients, keys, operations, seconds: length }) => ({
    servers: services({
      database: SchemaDatabase,
      pipeline: releasePipeline({ programs: ['web-1', 'web-2', 'web-3'] }),
      'web-1': customerProgram(),
      'web-2': customerProgram(),
      'web-3': customerProgram(),
      users: usersOf('pipeline'),
    }),
    clients: {
      count: clients,
      process: CustomerClient as ClientFactory,
      workload: kvWorkload({ keys, operations, mix: { get: 1, put: 1, cas: 0, delete: 0 } }),
    },
    network: { latency: uniform(1, 10) },
    faults: [nemesis({ only: ['crash', 'partition'], most: 4, spare: ['users'] }), deployments],
    faultModel: onlyFaults('crash', 'partitions'),
    schedules: false,
    duration: seconds(length),
    checks: [
      schemaFitsPrograms,
      programsKeepTheirRelease(100),
      releasesGoStepByStep(seconds(5)),
      linearizable(kv()),
      recovers({ within: seconds(3) }),
    ],
    sometimes: releaseSometimes,
  }),
})

/** All scenarios of meshes and deployments. */
export const meshScenarios = [meshPartialConfig, meshExpiredCertificates, deploySchemaChange] as const
