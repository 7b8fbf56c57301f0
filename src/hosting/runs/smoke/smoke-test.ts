import type { Violation } from '../../../checks/check/index.js'
import { expectationsOf, SMOKE_TEST, type SmokeTestOptions } from './expectations.js'
import type { HistoryRecorder } from '../../../checks/history/index.js'
import type { SimNode } from '../../../engine/kernel/sim-node.js'
import { toMillis } from '../../../engine/kernel/time.js'
import type { World } from '../../../engine/kernel/world.js'
import { type Connections, isPassive, recordOf } from './connections.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import type { ScenarioOptions } from '../../../runs/scenario/index.js'
import { Obstacles } from './obstacles.js'
import { listed, type SmokeProblem, Requests, statusesOf } from './requests.js'
import type { Traffic } from '../../../runs/run/traffic.js'
import { type SmokeResult } from '../../../runs/run/run-result.js'

/** The findings of the smoke test in addition to its verdict. */
export interface SmokeFindings {
  /** Whether the programs do so little that seeds with faults would test nothing. */
  readonly endsCampaign: boolean
  /** Sentences about parts of the system that the campaign tests little or not at all. */
  readonly warnings: readonly string[]
  /** @internal */
  readonly failing?: NonNullable<SmokeResult['failing']>
  /** The servers that have answered only before the first request of a client. @internal */
  readonly usedOnlyAtStart?: readonly string[]
  /** Whether the test has failed because a program does not start. */
  readonly failsAtStart?: boolean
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
/** The number of failed starts that a program may have per minute of the time limit. */
const MAX_STARTS = 10
/** The largest number of programs whose output is shown. */
const MAX_OUTPUTS = 3

/** Judges a run without faults: programs must start and connect, and requests must succeed. */
export class SmokeTest {
  readonly expected: Required<SmokeTestOptions>
  private readonly ends = new Map<SimNode, Ends>()
  private readonly obstacles: Obstacles

  constructor(
    private readonly world: World,
    private readonly connections: Connections,
    private readonly history: HistoryRecorder,
    private readonly parts: ScenarioOptions,
  ) {
    this.expected = expectationsOf(parts.checks)
    this.obstacles = new Obstacles(world, connections, (name) => this.isOptional(name))
  }

  noted(node: SimNode, kind: string, data: unknown): void {
    if (kind !== 'seedbed/ended') return
    const { reason } = data as { readonly reason: string }
    const times = (this.ends.get(node)?.times ?? 0) + 1
    this.ends.set(node, { times, at: this.now, reason, failed: reason !== 'exit with code 0' })
  }

  /** Returns the reasons why the test would not pass now, with the most basic one first. */
  problems(): SmokeProblem[] {
    const programs = this.programs.filter(({ id }) => !this.isOptional(id))
    const requestProblem = this.requests().problem()
    const all = [
      ...programs.flatMap((node) => this.notStarted(node) ?? []),
      ...(requestProblem === undefined ? [] : [requestProblem]),
      ...programs.flatMap((node) => this.notWorking(node) ?? []),
    ]
    return [...all.filter(isFailure), ...all.filter((problem) => !isFailure(problem))]
  }

  /** Whether more time may show more: a database, a broker or a stub has had no request, or a statement was rejected recently. */
  get isUnsettled(): boolean {
    const { connections } = this
    return (
      connections.unreached().some((node) => isPassive(node) && !this.isOptional(node.id)) ||
      connections.links.some(({ invalid }) => invalid !== undefined && this.now - invalid.at < UP)
    )
  }

  /** Whether a program has failed so often that more time will not help, and waits for no other program. Each start may cost seconds. */
  get cannotRecover(): boolean {
    const { programs, connections, expected } = this
    return programs.some(
      (node) =>
        (this.ends.get(node)?.times ?? 0) >= (MAX_STARTS * expected.within) / 60_000 &&
        !this.isOptional(node.id) &&
        this.notStarted(node) !== undefined &&
        (programs.length === 1 || !connections.links.some(({ from, to }) => from === node && to !== node)),
    )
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
      const failsAtStart = !hasSucceeded && this.isBeforeRequests(violations[0])
      violations[0] = this.explained(violations[0], failsAtStart)
      return { endsCampaign: !hasSucceeded, warnings: [], ...(failsAtStart && { failsAtStart }) }
    }
    // A limit of the scenario has ended the run, which is undecided already.
    if (this.now < duration) return { endsCampaign: false, warnings: [] }
    const problems = this.problems()
    if (problems.length === 0)
      return {
        endsCampaign: false,
        warnings: this.warnings(duration),
        failing: { routes: this.requests().unsuccessful(), expected: this.expected.statuses },
        usedOnlyAtStart: this.connections.usedOnlyAtStart(),
      }
    const message = this.describe(problems)
    const node = problems[0].programs?.[0]
    if (isFailure(problems[0])) violations.push({ check: SMOKE_TEST, message, ...(node && { node }) })
    else undecided.push(message)
    const failsAtStart = problems.some(({ isStart }) => isStart)
    return { endsCampaign: true, warnings: [], ...(failsAtStart && { failsAtStart }) }
  }

  private get now(): number {
    return toMillis(this.world.now)
  }

  private get programs(): SimNode[] {
    return this.world.nodes.filter((node) => node.role === 'server' && recordOf(node)?.isFile)
  }

  /** Returns the traffic without the routes that fail at one member of a cluster and succeed at another, as with the 503 of followers. */
  private traffic(): Traffic {
    const { links } = this.connections
    const traffic = this.connections.traffic()
    const clusters = (this.parts.servers.sameFile ?? []).filter(
      (ids) =>
        ids.every((id) => getClusterMetadata(this.parts.servers.process)?.members.includes(id)) ||
        links.some(
          ({ from, to, isConnected }) =>
            isConnected && from !== to && ids.includes(from.id) && ids.includes(to.id),
        ),
    )
    const served = traffic.answers.filter((route) => statusesOf(route).some((status) => status < 400))
    const answers = traffic.answers.filter((one) => {
      const members = served.includes(one) ? undefined : clusters.find((ids) => ids.includes(one.server))
      return !served.some(
        ({ server, route, from }) => members?.includes(server) && route === one.route && from === one.from,
      )
    })
    return { ...traffic, answers }
  }

  private requests(): Requests {
    return new Requests(this.history.operations(), this.traffic(), this.expected.statuses)
  }

  /** Returns whether a name is optional. The name of a replicated program stands for its instances. */
  private isOptional(name: string): boolean {
    const { optional } = this.expected
    return optional.includes(name) || optional.includes(name.replace(/-\d+$/, ''))
  }

  private hasAnswered(node: SimNode): boolean {
    return this.connections.links.some(({ to, isAnswered }) => to === node && isAnswered)
  }

  private notStarted(node: SimNode): SmokeProblem | undefined {
    const ends = this.ends.get(node)
    if (ends?.failed !== true || (recordOf(node)!.mayExit && this.hasAnswered(node))) return undefined
    // A program may try to connect for a long time before it gives up again.
    const isStuck = this.connections.isIsolated(node) && this.obstacles.missedBy(node).length > 0
    if (node.up && this.now - ends.at >= UP && !isStuck) return undefined
    const isStart = !this.hasAnswered(node)
    const what = isStart ? 'does not start' : 'does not stay up'
    return {
      verdict: 'fail',
      isStart,
      sentence: `${node.id} ${what}, even without faults: it ${endsText(ends)}`,
      programs: [node.id],
      advice: [`if this is expected, add smokeTest({ optional: ['${node.id}'] }) to the checks`],
    }
  }

  /** Returns the problem of a program that runs, but cannot do its work. */
  private notWorking(node: SimNode): SmokeProblem | undefined {
    if (this.notStarted(node) !== undefined) return undefined
    return (
      this.notConnected(node) ?? this.notQuerying(node) ?? this.notConsuming(node) ?? this.notServing(node)
    )
  }

  /** Tools for migrations try statements that may fail, so only repeated and recent errors count. */
  private notQuerying(node: SimNode): SmokeProblem | undefined {
    const link = this.connections.links.find(
      ({ from, invalid }) => from === node && invalid && invalid.times >= 3 && this.now - invalid.at < UP,
    )
    if (link === undefined) return undefined
    return {
      verdict: 'undecided',
      sentence: `${link.to.id} rejects statements of ${node.id} again and again, even without faults`,
      programs: [node.id],
      advice: [ifOptional(node.id)],
    }
  }

  /** Returns the problem of a worker whose last command to a broker was rejected, such as a subscription to a missing queue. */
  private notConsuming(node: SimNode): SmokeProblem | undefined {
    const link = this.connections.links.find(({ from, isRejected }) => from === node && isRejected)
    if (link === undefined || recordOf(node)!.ports.size > 0) return undefined
    return {
      verdict: 'undecided',
      sentence: `${link.to.id} has rejected the last command of ${node.id}, even without faults`,
      programs: [node.id],
      advice: [ifOptional(node.id)],
    }
  }

  /** Judges the answers of a program to other programs. Without clients, these are all requests. */
  private notServing(node: SimNode): SmokeProblem | undefined {
    const routes = this.traffic().answers.filter(({ server }) => server === node.id)
    const statuses = routes.flatMap(statusesOf)
    if (statuses.length === 0 || routes.some(({ from }) => from === 'clients')) return undefined
    if (statuses.some((status) => status < 400 || this.expected.statuses.includes(status))) return undefined
    const isBroken = statuses.every((status) => status >= 500)
    if (!isBroken && this.history.operations().length > 0) return undefined
    return {
      verdict: isBroken ? 'fail' : 'undecided',
      sentence: `${node.id} answers other programs only with errors, even without faults`,
      programs: [node.id],
      advice: [ifOptional(node.id)],
    }
  }

  private notConnected(node: SimNode): SmokeProblem | undefined {
    const { connections, world } = this
    const missed = this.obstacles.missedBy(node)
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

  /** Returns the problems, the facts that may explain them, and what to do. */
  private describe(problems: readonly SmokeProblem[]): string {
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
      ...problems
        .filter(({ verdict }) => verdict === first.verdict)
        .slice(0, MAX_OUTPUTS)
        .map(({ sentence }) => sentence),
      ...others.flatMap((node) =>
        this.ends.has(node) ? [`${node.id} ${endsText(this.ends.get(node)!)}`] : [],
      ),
      ...new Set([...clients, ...programs].flatMap((node) => this.obstacles.of(node))),
      ...(failing.length > 0 ? [`requests between servers fail: ${listed(failing)}`] : []),
      ...outputOf(programs),
      ...(first.advice ?? []),
      ...others.flatMap((node) => {
        const refused = recordOf(node)?.refused
        return refused === undefined ? [] : `${node.id} runs without a call that is not simulated: ${refused}`
      }),
    ].join('\n')
  }

  /** Returns whether a violation is an uncaught error of a program that has had no request. */
  private isBeforeRequests({ check, node }: Violation): boolean {
    const wasAsked = this.connections.links.some(({ to, askedAt }) => to.id === node && askedAt !== undefined)
    return check === 'no-uncaught-errors' && this.programs.some(({ id }) => id === node) && !wasAsked
  }

  /** Adds the circumstances to a violation that every run reports, such as an uncaught error. */
  private explained(violation: Violation, failsAtStart: boolean): Violation {
    const node = this.programs.find(({ id }) => id === violation.node)
    // A program that throws later may have started well.
    const lead =
      failsAtStart && !violation.at
        ? `${violation.node} does not start, even without faults: `
        : 'even without faults, '
    const facts = node === undefined ? [] : [...this.obstacles.of(node), ...outputOf([node])]
    return { ...violation, message: [lead + violation.message, ...facts].join('\n') }
  }

  private warnings(duration: number): string[] {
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
      ...(isSlow ? [`the first request succeeds ${afterwards}`] : []),
      ...(!isSlow && late.length > 0 ? [`the first request reaches ${late.join(', ')}, ${afterwards}`] : []),
      ...this.programs.flatMap((node) => (this.isOptional(node.id) ? [] : this.warningsOf(node))),
    ]
  }

  private warningsOf(node: SimNode): string[] {
    const ends = this.ends.get(node)
    const record = recordOf(node)!
    const isIdle = ends === undefined && record.ports.size === 0 && this.connections.isIsolated(node)
    return [
      ...(isIdle ? record.lastOutput().slice(-1) : []).map(
        (line) => `${node.id} listens at no port and connects to nothing; its last output: ${line}`,
      ),
      ...this.obstacles.of(node, 'invalid'),
    ]
  }
}

const isFailure = ({ verdict }: SmokeProblem): boolean => verdict === 'fail'

const ifOptional = (name: string): string =>
  `if this is expected, add smokeTest({ optional: ['${name}'] }) to the checks, or use seedbed node --optional ${name}`

const endsText = ({ times, reason }: Ends): string =>
  times === 1 ? `ended with: ${reason}` : `ended ${times} times, the last time with: ${reason}`

/** Returns the last output of the first programs that have written any. */
function outputOf(programs: readonly SimNode[]): string[] {
  const outputs = programs.map((node) => ({ id: node.id, lines: recordOf(node)!.lastOutput() }))
  const written = outputs.filter(({ lines }) => lines.length > 0)
  return written
    .slice(0, MAX_OUTPUTS)
    .flatMap(({ id, lines }) => [`last output of ${id}:`, ...lines.map((line) => `  ${line}`)])
}
