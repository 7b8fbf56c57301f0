import type { Violation } from '../../check/index.js'
import { SMOKE_TEST, type SmokeTestOptions } from '../../check/smoke-test.js'
import type { HistoryRecorder } from '../../history/index.js'
import { type SimNode, toMillis, type World } from '../../kernel/index.js'
import { type Connections, isPassive, type Link, recordOf } from './connections.js'
import { listed, type Problem, Requests } from './requests.js'

/** What the smoke test has found in addition to its verdict. @public */
export interface SmokeFindings {
  /** Whether the programs do so little that seeds with faults would test nothing. */
  readonly endsCampaign: boolean
  /** Sentences about parts of the system that the campaign tests little or not at all. */
  readonly warnings: readonly string[]
}

/** The times that a program has ended by itself. */
interface Ends {
  readonly times: number
  /** The time of the last end, ms. */
  readonly at: number
  readonly reason: string
  /** Whether the last end was an error. */
  readonly failed: boolean
}

/** A program has started when it has run for this time, ms. */
const UP = 10_000
/** The largest number of programs whose output is shown. */
const MOST_OUTPUTS = 3

/** Judges a run without faults: programs must start and connect, and requests must succeed. */
export class SmokeTest {
  private readonly ends = new Map<SimNode, Ends>()

  constructor(
    private readonly world: World,
    private readonly connections: Connections,
    private readonly history: HistoryRecorder,
    readonly expected: Required<SmokeTestOptions>,
  ) {}

  noted(node: SimNode, kind: string, data: unknown): void {
    if (kind !== 'seedbed/ended') return
    const { reason } = data as { readonly reason: string }
    const times = (this.ends.get(node)?.times ?? 0) + 1
    this.ends.set(node, { times, at: this.now, reason, failed: reason !== 'exit with code 0' })
  }

  /** Returns the reasons why the test would not pass now, with the most basic one first. */
  problems(): Problem[] {
    const programs = this.programs.filter(({ id }) => !this.isOptional(id))
    const ofRequests = this.requests().problem()
    const all = [
      ...programs.flatMap((node) => this.notStarted(node) ?? []),
      ...(ofRequests === undefined ? [] : [ofRequests]),
      ...programs.flatMap((node) => (this.notStarted(node) ? [] : (this.notConnected(node) ?? []))),
    ]
    return [...all.filter(isFailure), ...all.filter((problem) => !isFailure(problem))]
  }

  /** Whether a database, a broker or a stub has had no request. A program may still be starting. */
  get hasUnusedServer(): boolean {
    return this.connections.unreached().some((node) => isPassive(node) && !this.isOptional(node.id))
  }

  /**
   * Adds its verdict to those of the run.
   *
   * @param duration - the time during which faults strike in other runs, ms
   */
  judge(
    { violations, undecided }: { readonly violations: Violation[]; readonly undecided: string[] },
    duration: number,
  ): SmokeFindings {
    if (violations.length > 0) {
      const { hasSucceeded } = this.requests()
      violations[0] = this.explained(violations[0])
      return { endsCampaign: !hasSucceeded, warnings: [] }
    }
    // A limit of the scenario has ended the run, which is undecided already.
    if (this.now < duration) return { endsCampaign: false, warnings: [] }
    const problems = this.problems()
    if (problems.length === 0) return { endsCampaign: false, warnings: this.warnings(duration) }
    const message = this.describe(problems)
    const node = problems[0].programs?.[0]
    if (isFailure(problems[0])) violations.push({ check: SMOKE_TEST, message, ...(node && { node }) })
    else undecided.push(message)
    return { endsCampaign: true, warnings: [] }
  }

  private get now(): number {
    return toMillis(this.world.now)
  }

  private get programs(): SimNode[] {
    return this.world.nodes.filter((node) => node.role === 'server' && recordOf(node)?.isFile)
  }

  private requests(): Requests {
    return new Requests(this.history.operations(), this.connections.traffic(), this.expected.statuses)
  }

  /** Returns whether a name is optional. The name of a replicated program stands for its instances. */
  private isOptional(name: string): boolean {
    const { optional } = this.expected
    return optional.includes(name) || optional.includes(name.replace(/-\d+$/, ''))
  }

  private hasAnswered(node: SimNode): boolean {
    return this.connections.links.some(({ to, isAnswered }) => to === node && isAnswered)
  }

  private notStarted(node: SimNode): Problem | undefined {
    const ends = this.ends.get(node)
    if (ends?.failed !== true || (recordOf(node)!.mayFail && this.hasAnswered(node))) return undefined
    // A program may try to connect for a long time before it gives up again.
    const isStuck = this.connections.isIsolated(node) && this.missedBy(node).length > 0
    if (node.up && this.now - ends.at >= UP && !isStuck) return undefined
    const what = this.hasAnswered(node) ? 'does not stay up' : 'does not start'
    return {
      verdict: 'fail',
      sentence: `${node.id} ${what}, even without faults: it ${endsText(ends)}`,
      programs: [node.id],
      advice: [ifOptional(node.id)],
    }
  }

  private notConnected(node: SimNode): Problem | undefined {
    const { connections, world } = this
    const missed = this.missedBy(node)
    const isWorker = recordOf(node)!.ports.size === 0 && connections.isIsolated(node)
    const unused = world.nodes.filter(
      (other) =>
        isPassive(other) &&
        (recordOf(other)?.httpPorts.size ?? 0) === 0 &&
        !connections.links.some(({ from, to, isConnected }) => from === node && to === other && isConnected),
    )
    // Many services work without some host, such as a collector of traces. Such a host matters only if it may stand for a server of the scenario.
    const needed = missed.filter(
      ({ kind }) => isWorker || kind === 'server' || (kind === 'local' && unused.length > 0),
    )
    const problem = { verdict: 'undecided', programs: [node.id] } as const
    if (needed.length > 0)
      return {
        ...problem,
        sentence: `${node.id} never connects to ${needed[0].address}, even without faults`,
        advice: [ifOptional(needed[0].host)],
      }
    if (!isWorker || this.ends.has(node) || unused.length === 0) return undefined
    return {
      ...problem,
      sentence: `${node.id} does no work, even without faults: it listens at no port and never connects to ${unused.map(({ id }) => id).join(' or ')}`,
      advice: [ifOptional(node.id)],
    }
  }

  /** Returns the addresses that a node has tried and never reached, except optional ones. */
  private missedBy(node: SimNode): Missed[] {
    const { links } = this.connections
    const refused = links
      .filter(
        ({ from, to, port, isConnected }) => from === node && !isConnected && !portsOf(to).includes(port),
      )
      .map((link) => this.refused(link))
    const servers = this.world.nodes.filter(({ role }) => role === 'server').map(({ id }) => id)
    const unknown = [...(recordOf(node)?.unknownHosts ?? [])].map((host): Missed => ({
      host,
      address: host,
      why: `there is no such host; the hosts are ${servers.join(', ')}`,
      kind: /\.[a-z]+$/i.test(host) && !/\.(local|internal)$/.test(host) ? 'foreign' : 'local',
    }))
    return [...refused, ...unknown].filter(({ host }) => !this.isOptional(host))
  }

  private refused({ from, to, port }: Link): Missed {
    if (from !== to) {
      const ports = portsOf(to)
      const why = `${to.id} listens at ${ports.length === 0 ? 'no port' : `port ${ports.join(' and ')}`}`
      // A client may try several ports, and a program may be optional.
      const isReached = this.connections.links.some(
        (one) => one.from === from && one.to === to && one.isConnected,
      )
      return { host: to.id, address: `${to.id}:${port}`, why, kind: isReached ? 'foreign' : 'server' }
    }
    const meant = this.world.nodes.find((node) => portsOf(node).includes(port))
    return {
      host: 'localhost',
      address: `localhost:${port}`,
      why: `localhost is its own machine${meant === undefined ? '' : `; use the host ${meant.id}, or the option forward: { ${port}: '${meant.id}' }`}`,
      kind: meant === undefined ? 'foreign' : 'server',
    }
  }

  /** Returns the problems, the facts that may explain them, and what to do. */
  private describe(problems: readonly Problem[]): string {
    const [first] = problems
    const named = problems.flatMap(({ programs = [] }) => programs)
    const all = first.programs === undefined ? this.programs.map(({ id }) => id) : []
    const programs = [...new Set([...named, ...all])].map((id) => this.world.nodeNamed(id))
    const clients =
      first.programs === undefined ? this.world.nodes.filter(({ role }) => role === 'client') : []
    const others = programs.filter((node) => !named.includes(node.id) || !this.notStarted(node))
    const failing = this.connections
      .traffic()
      .answers.filter(
        ({ from, statuses }) =>
          from === 'servers' && Object.keys(statuses).every((status) => !(Number(status) < 400)),
      )
    return [
      ...problems.slice(0, MOST_OUTPUTS).map(({ sentence }) => sentence),
      ...others.flatMap((node) =>
        this.ends.has(node) ? [`${node.id} ${endsText(this.ends.get(node)!)}`] : [],
      ),
      ...new Set([...clients, ...programs].flatMap((node) => this.obstaclesOf(node))),
      ...(failing.length > 0 ? [`requests between servers fail: ${listed(failing)}`] : []),
      ...outputOf(programs),
      ...(first.advice ?? []),
    ].join('\n')
  }

  /** Describes the connections of a node that were never accepted, and the errors that databases have sent to it. */
  private obstaclesOf(node: SimNode): string[] {
    const who = node.role === 'client' ? 'clients' : node.id
    const missed = this.missedBy(node).slice(0, MOST_OUTPUTS)
    return [
      ...missed.map(({ address, why }) => `${who} cannot connect to ${address}: ${why}`),
      ...this.connections.links.flatMap(({ from, to, error }) =>
        from === node && error !== undefined ? [`${to.id} answered ${who} with the error: ${error}`] : [],
      ),
    ]
  }

  /** Adds the circumstances to a violation that every run reports, such as an uncaught error. */
  private explained(violation: Violation): Violation {
    const node = this.programs.find(({ id }) => id === violation.node)
    const wasAsked = this.connections.links.some(({ to, askedAt }) => to === node && askedAt !== undefined)
    const isStart = node !== undefined && violation.check === 'no-uncaught-errors' && !wasAsked
    const hasWorked = isStart && this.requests().hasSucceeded
    const lead =
      isStart && !hasWorked ? `${node.id} does not start, even without faults: ` : 'even without faults, '
    const facts = node === undefined ? [] : [...this.obstaclesOf(node), ...outputOf([node])]
    return { ...violation, message: [lead + violation.message, ...facts].join('\n') }
  }

  private warnings(duration: number): string[] {
    const routes = this.requests().unsuccessful()
    const late = this.world.nodes.flatMap((node) => {
      const times = this.connections.links.flatMap(({ to, askedAt }) => (to === node ? (askedAt ?? []) : []))
      const first = Math.min(...times)
      return times.length > 0 && first > duration ? [`${node.id} at ${Math.ceil(first / 1000)} s`] : []
    })
    const afterwards = `after the faults end at ${duration / 1000} s; a longer \`duration\` would test more`
    const early = new Requests(
      this.history.operations().filter(({ invoked }) => invoked <= duration),
      { answers: [], unreached: [] },
      this.expected.statuses,
    )
    const isSlow =
      this.history.operations().length > 0 && !early.hasSucceeded && this.expected.statuses.length === 0
    return [
      ...(routes.length > 0 ? [`no request succeeds at ${listed(routes)}`] : []),
      ...(isSlow ? [`the first request succeeds ${afterwards}`] : []),
      ...(!isSlow && late.length > 0 ? [`the first request reaches ${late.join(', ')}, ${afterwards}`] : []),
      ...this.programs.flatMap((node) => (this.isOptional(node.id) ? [] : this.warningsOf(node))),
    ]
  }

  private warningsOf(node: SimNode): string[] {
    const ends = this.ends.get(node)
    return [...(ends?.failed ? [`${node.id} ${endsText(ends)}`] : []), ...this.obstaclesOf(node).slice(0, 2)]
  }
}

/** An address that a node has never reached. */
interface Missed {
  readonly host: string
  readonly address: string
  readonly why: string
  /** What it stands for: a server of the scenario, some machine of the same network, or something else. */
  readonly kind: 'server' | 'local' | 'foreign'
}

const isFailure = ({ verdict }: Problem): boolean => verdict === 'fail'

const ifOptional = (name: string): string =>
  `if this is expected, add smokeTest({ optional: ['${name}'] }) to the checks`

const endsText = ({ times, reason }: Ends): string =>
  times === 1 ? `ended with: ${reason}` : `ended ${times} times, the last time with: ${reason}`

/** Returns the ports at which a program has listened, or at which another server listens. */
function portsOf(node: SimNode): readonly number[] {
  const { ports = [] } = (node.process ?? {}) as { readonly ports?: readonly number[] }
  return node.lastEnv?.host ? [...(recordOf(node)?.ports ?? ports)] : []
}

/** Returns the last output of the first programs that have written any. */
function outputOf(programs: readonly SimNode[]): string[] {
  const outputs = programs.map((node) => ({ id: node.id, lines: recordOf(node)!.lastOutput() }))
  const written = outputs.filter(({ lines }) => lines.length > 0)
  return written
    .slice(0, MOST_OUTPUTS)
    .flatMap(({ id, lines }) => [`last output of ${id}:`, ...lines.map((line) => `  ${line}`)])
}
