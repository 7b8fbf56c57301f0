import {
  adaptable,
  type ClientEnv,
  type ClientProcess,
  type Env,
  type NodeId,
  type Process,
  type ProcessFactory,
} from 'seedbed'
import type {
  FailureDetector,
  FailureDetectorClass,
  FixedTimeoutOptions,
  PhiAccrualOptions,
} from './failure-detector.js'
import { PhiAccrual } from './heartbeats.js'
import type { SwimOptions } from './swim/messages.js'
import { ask } from '../service/remote.js'
import { checkOperation } from '../common/operations.js'
import { majorityOfServers } from '../common/ready-factory.js'
import { isReadyDetector, readDetectorOptions } from './detector-options.js'

/** Asks a server which servers it considers up, including itself. @internal */
export interface WhoIsUp {
  readonly type: 'who-is-up'
}

/** @internal */
export type DetectorRequest = WhoIsUp | Hail

/** The findings of a client: the server that it asked, and the servers that this one was wrong about. @internal */
export interface DetectorReport {
  readonly asked: NodeId
  /** Servers that were reported as up, but do not answer. */
  readonly missed: readonly NodeId[]
  /** Servers that were reported as down, but answer. */
  readonly slandered: readonly NodeId[]
}

/** Asks whether a server is running. Any answer means yes. @internal */
export interface Hail {
  readonly type: 'hail'
}

/** A server that only watches the others, and reports which are up. @internal */
export class DetectorServer implements Process {
  constructor(
    protected readonly env: Env,
    readonly detector: FailureDetector,
  ) {}

  start(): void {
    this.detector.start()
  }

  receive(message: { readonly type: string }, from: NodeId): void {
    this.detector.receive(message, from)
  }

  timeout(timer: string): void {
    this.detector.timeout(timer)
  }

  serve({ type }: DetectorRequest): readonly NodeId[] {
    const { nodes } = this.detector
    return type === 'hail' ? [] : [this.env.id, ...nodes.filter((node) => this.detector.isUp(node))]
  }
}

/**
 * Makes servers that watch each other with any detector.
 *
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { detectorServer, Swim } from 'seedbed/protocols/failure-detection'
 * const server = detectorServer({ gossipTo: 4 }, Swim)
 * ```
 * @public
 */
export const detectorServer = adaptable(
  'detectorServer',
  (
    options: FixedTimeoutOptions & PhiAccrualOptions & SwimOptions = {},
    detector: FailureDetectorClass = PhiAccrual,
  ): ProcessFactory => {
    // `readyFactory` would take a ready detector, such as `Swim`, for a subclass with options of its own.
    const valid = readDetectorOptions(options, detector)
    const factory = (env: Env) => new DetectorServer(env, new detector(env, valid))
    return Object.assign(factory, {
      isUnchanged: isReadyDetector(detector),
      defaultQuorum: majorityOfServers,
    })
  },
)

/** How long the client waits for an answer, ms. */
const PATIENCE = 50

/** The number of requests after which a server counts as down. */
const ATTEMPTS = 3

/**
 * Asks a server which servers are up, and checks its answer by asking all of them. An operation succeeds if the answer is
 * correct.
 * @public
 */
export class DetectorClient implements ClientProcess {
  constructor(protected readonly env: ClientEnv) {}

  async invoke(input?: unknown): Promise<void> {
    // The question has no arguments, so an input without a name also asks it.
    if ('f' in Object(input)) checkOperation('DetectorClient', input, ['who-is-up', 'read', 'get'])
    const servers = this.env.nodes('server')
    for (const asked of this.env.random('server').shuffle(servers)) {
      const up = await this.ask(asked, { type: 'who-is-up' })
      if (up !== undefined) return this.judge(asked, up)
    }
    this.env.fail('no server answers')
  }

  private async judge(asked: NodeId, up: readonly NodeId[]): Promise<void> {
    const servers = this.env.nodes('server')
    const answers = await Promise.all(servers.map((server) => this.ask(server, { type: 'hail' })))
    const running = servers.filter((_, n) => answers[n] !== undefined)
    const report: DetectorReport = {
      asked,
      missed: up.filter((server) => !running.includes(server)),
      slandered: running.filter((server) => !up.includes(server)),
    }
    if (report.missed.length + report.slandered.length === 0) this.env.ok(report)
    else this.env.fail(report)
  }

  private async ask(server: NodeId, request: DetectorRequest): Promise<readonly NodeId[] | undefined> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const answer = await ask<readonly NodeId[]>(this.env, server, request, PATIENCE)
      if (answer !== undefined) return answer
    }
    return undefined
  }
}
