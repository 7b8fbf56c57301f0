import { assertFunction, requireDataReturnValue } from '../../checks/check/return-values.js'
import { rejectUnknownFields } from '../../engine/input/index.js'
import type { Check, MessageView } from '../../checks/check/index.js'
import { at, type FaultSource } from '../../engine/faults/index.js'
import {
  createProcess,
  type ClientEnv,
  type Env,
  type NodeId,
  type ProcessFactory,
  type RandomStream,
} from '../../engine/kernel/index.js'
import { constant } from '../../engine/network/index.js'
import { AwaitTrackingPromise } from '../../runs/run/story/sim-call.js'
import { scenario, type Scenario } from '../../runs/scenario/index.js'
import { Names, shiftOf } from './names.js'
import { BROKEN, type Order, Puppet, type Said } from './puppet.js'

/** The actions of a conversation. The server under test is `n1`; the script speaks for all other nodes. @public */
export interface Talk {
  /** The names of the other servers: n2, n3, … */
  readonly others: readonly NodeId[]
  /** Random numbers that the seed determines, for terms, names and values that a solution cannot know. */
  readonly random: RandomStream
  /** Sends a message to n1 in the name of another server. */
  readonly send: (from: NodeId, message: object) => Promise<void>
  /**
   * Waits for the next message of this type, or of one of these types, from n1 to another server. Forgets the earlier messages to that server.
   *
   * @returns undefined if none arrives within this time. Default: 1000 ms
   */
  readonly next: (to: NodeId, type: string | readonly string[], within?: number) => Promise<Said | undefined>
  /** Forgets all messages that have arrived, so that `next` waits for later ones. */
  readonly forget: () => Promise<void>
  /** Returns all messages and answers that n1 has sent to other nodes so far, in order, also those that `next` and `forget` have forgotten. */
  readonly said: () => readonly Line[]
  /** Sends a request to n1 as a client. Returns undefined if there is no answer within this time. Default: 1000 ms. */
  readonly ask: (request: unknown, within?: number) => Promise<any>
  readonly sleep: (ms: number) => Promise<void>
  /** Returns the time since the conversation began, ms. */
  readonly now: () => number
  /** Waits until n1 has crashed and started again. The conversation needs the option `crash`. */
  readonly restarted: () => Promise<void>
  /**
   * Runs these steps, lets n1 crash, and waits until it has started again. `judge` repeats the conversation for each point of the crash: after
   * the steps, and after each send, write and flush of n1 during them, up to 100. The steps end at the crash, so the rest of the script
   * must find out with `said` what n1 has promised. A conversation may call this once, and not together with the option `crash`.
   */
  readonly crashDuring: (steps: () => Promise<unknown>) => Promise<void>
  /**
   * Ends the conversation: n1 has broken the rule.
   *
   * @param what - what n1 did, or did not do, in one sentence
   * @param handling - the type of the message or the name of the timer that n1 has handled wrongly. Default: the last one
   */
  readonly broken: (what: string, handling?: string) => never
}

/** Options of a conversation. @public */
export interface ConversationOptions {
  /** The number of servers, with the one under test. Default: 3. */
  readonly servers?: number
  /** The time at which n1 crashes, ms. It restarts at once. Default: no crash. */
  readonly crash?: number
  /** The time after which a conversation that has not ended is undecided, ms. It must be enough for a correct server. Default: 10,000. */
  readonly longest?: number
  /**
   * Whether `judge` also gives the server under test the other names. The script still calls it n1: the names in messages, requests, answers
   * and the text of `broken` are translated. Default: false.
   */
  readonly anyName?: boolean
}

/** The time for which n1 is down, ms. */
const DOWN = 10

/** The time for which n1 is down after the steps of `crashDuring`, ms. Steps that wait for the crashed server must end before it starts. */
const DOWN_AFTER_STEPS = 3000

/** The time that n1 gets to handle a message, ms. */
const PAUSE = 2

/** The maximum time for which n1 keeps running after the script, ms. It may resend many messages that are never confirmed. */
const AFTERMATH = 500

/** A message that n1 has sent or received, or its crash. @public */
export interface Line {
  readonly at: number
  readonly from: NodeId
  /** Absent for a crash. */
  readonly to?: NodeId
  readonly body?: unknown
}

/** The messages of a conversation. */
export interface Heard {
  /** The name of the server under test in `lines`. */
  readonly tested: NodeId
  /** The event that n1 has handled wrongly, if the script names it. */
  readonly handling?: string | undefined
  readonly lines: readonly Line[]
}

/** The times of the steps of `crashDuring`, ms. */
interface Steps {
  readonly from: number
  readonly until: number
}

/** A crash after this number of effects during the steps, or at their end if they have fewer. */
interface CrashPoint extends Steps {
  readonly effects: number
}

/** The record of the last run of a conversation. A check can only return text. */
interface Transcript {
  readonly tested: NodeId
  handling?: string | undefined
  lines: Line[]
  /** The lines of the server under test, with the names of the script. */
  said: Line[]
  /** The time at which n1 has crashed. */
  crashed?: number | undefined
  steps?: Steps | undefined
  /** Returns the same conversation with a crash. */
  readonly withCrash: (point: CrashPoint) => Test
  /** Returns the same conversation with the names for this run; undefined if they are those of the script. */
  readonly withNames: (index: number, seed: number) => Test | undefined
}

type Test = (server: ProcessFactory) => Scenario
type Script = (talk: Talk) => Promise<void>

const transcripts = new WeakMap<Scenario, Transcript>()

const CONVERSATION = 'conversation'

export const isConversation = ({ name }: Scenario): boolean => name === CONVERSATION

/** Returns what was said in the last run; undefined if the scenario is no conversation. */
export const heard = (of: Scenario): Heard | undefined => transcripts.get(of)

/**
 * Returns the same conversation with a crash after this number of effects; undefined if its last run has not called `crashDuring`.
 *
 * @param effects - Infinity for a crash after the steps
 */
export function crashingAfter(of: Scenario, effects: number): Test | undefined {
  const { steps, withCrash } = transcripts.get(of) ?? {}
  return steps && withCrash?.({ ...steps, effects })
}

/** Returns the same conversation with the names for the run with this index; undefined if the server under test is n1 in it. */
export const renamed = (of: Scenario, index: number, seed: number): Test | undefined =>
  transcripts.get(of)?.withNames(index, seed)

/** Returns whether the crash of the last run has interrupted the steps of `crashDuring`. */
export function wasInterrupted(of: Scenario): boolean {
  const { crashed = Infinity, steps } = transcripts.get(of) ?? {}
  return steps !== undefined && crashed < steps.until
}

/**
 * Tests one server by talking to it: the script plays the other servers and the clients. Such a test needs a few milliseconds, and knows which rule is broken.
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { conversation } from 'seedbed/lab'
 * const answers = conversation(async ({ ask, broken }) => {
 *   if ((await ask({ type: 'ping' })) !== 'pong') broken('n1 does not answer a ping')
 * })
 * class Silent {}
 * const { violations } = await run(answers(Silent), { seed: 1 })
 * violations[0].message // => 'n1 does not answer a ping'
 * ```
 * @public
 */
export function conversation(
  script: (talk: Talk) => Promise<void>,
  options: ConversationOptions = {},
): (server: ProcessFactory) => Scenario {
  assertFunction('conversation', script, 'async ({ ask, broken }) => { … }')
  rejectUnknownFields('conversation', options, { servers: true, crash: true, longest: true, anyName: true })
  return (server) => talkTo(server, script, options)
}

function talkTo(
  server: ProcessFactory,
  script: Script,
  options: ConversationOptions,
  shift = 0,
  point?: CrashPoint,
): Scenario {
  const { servers = 3, crash, longest = 10_000, anyName = false } = options
  const names = new Names(servers, shift)
  const { tested } = names
  const restart = point === undefined ? (crash ?? 0) + DOWN : point.until + DOWN_AFTER_STEPS
  const transcript: Transcript = {
    tested,
    lines: [],
    said: [],
    withCrash: (next) => (other) => talkTo(other, script, options, shift, next),
    withNames(index, seed) {
      const next = anyName ? shiftOf(servers, index, seed) : 0
      return next === 0 ? undefined : (other) => talkTo(other, script, options, next)
    },
  }
  const talking = scenario({
    name: CONVERSATION,
    servers: {
      count: servers,
      quorum: servers,
      process: (env: Env) => (env.id === tested ? createProcess(server, env) : new Puppet(env, tested)),
    },
    clients: {
      count: 1,
      process: (env: ClientEnv) =>
        new Director(env, script, transcript, names, { crash, point, restart, longest }),
      workload: { draw: () => [{ at: 0, input: 'talk' }], probe: () => 'end' },
    },
    network: { latency: constant(1) },
    faults: point === undefined ? crashAt(tested, crash) : crashAtPoint(tested, point, restart),
    // The script continues in the fair phase, which ends with it.
    duration: restart + PAUSE,
    schedules: false,
    grader: ['c1', ...Array.from({ length: servers - 1 }, (_, i) => names.inRun(`n${i + 2}`))],
    checks: [keepsTheRule(transcript, names, longest)],
    defaultChecks: false,
  })
  transcripts.set(talking, transcript)
  return talking
}

const crashAt = (node: NodeId, time: number | undefined): FaultSource[] =>
  time === undefined ? [] : [at(time).crash(node, { restartAfter: DOWN })]

/** The second crash keeps n1 down after the first one, or strikes if the steps have fewer effects. */
function crashAtPoint(node: NodeId, { from, until, effects }: CrashPoint, restart: number): FaultSource[] {
  const afterSteps = at(until).crash(node).until(restart)
  if (effects === Infinity) return [afterSteps]
  const between = at(from).fault('crash', { node, afterEffects: effects })
  return [between.until(until + 1), afterSteps]
}

/** Ends the steps of `crashDuring` at the crash. Also ends the run without a crash, which only measures the steps. */
class Interruption extends Error {}

/** The times of a conversation, ms. */
interface Timing {
  readonly crash: number | undefined
  readonly point: CrashPoint | undefined
  readonly restart: number
  readonly longest: number
}

/** Ends a conversation. */
class BrokenRule extends Error {
  override readonly name = 'BrokenRule'

  constructor(
    readonly what: string,
    readonly handling: string | undefined,
  ) {
    super(what)
  }
}

const ACTIONS = [
  'send',
  'next',
  'forget',
  'said',
  'ask',
  'sleep',
  'now',
  'restarted',
  'crashDuring',
  'broken',
] as const

class Director implements Talk {
  readonly others: readonly NodeId[]
  readonly random: RandomStream
  private isInSteps = false
  /** The promises of `next` that the script has not used. */
  private readonly unawaited = new Set<unknown>()

  constructor(
    private readonly env: ClientEnv,
    private readonly script: Script,
    private readonly transcript: Transcript,
    private readonly names: Names,
    private readonly timing: Timing,
  ) {
    this.others = env.nodes('server').slice(1)
    this.random = env.random('conversation')
    // Scripts take the functions that they need out of the object.
    for (const name of ACTIONS)
      Object.assign(this, { [name]: (this[name] as (...given: unknown[]) => unknown).bind(this) })
  }

  async invoke(input: 'talk' | 'end'): Promise<void> {
    try {
      if (input === 'talk') this.read(await this.script(this))
      this.env.ok()
    } catch (error) {
      if (error instanceof Interruption) return this.env.ok()
      if (!(error instanceof BrokenRule)) throw error
      this.env.note(BROKEN, { what: this.names.inRun(error.what), handling: error.handling })
    }
  }

  /** A script may end like the condition of `ensure`, with false or a sentence. */
  private read(result: unknown): void {
    if (requireDataReturnValue(result, 'nothing, or a call of broken') === false)
      this.broken('the script returned false')
    // A word that the server has said is the value of the script's last expression.
    if (
      typeof result === 'string' &&
      (/\s/.test(result) || !JSON.stringify(this.transcript.lines).includes(result))
    )
      this.broken(result)
    if (this.unawaited.size > 0)
      throw new TypeError('a call of next is not awaited, and its promise counts as true')
  }

  async send(from: NodeId, message: object): Promise<void> {
    await this.order(from, { say: this.names.inRun(message) })
    // Until n1 has handled the message.
    await this.sleep(PAUSE)
  }

  next(to: NodeId, type: string | readonly string[], within = 1000): Promise<Said | undefined> {
    const said = this.order(to, { next: [type].flat(), within }).then(
      (found) => this.names.inScript(found) ?? undefined,
    )
    this.unawaited.add(said)
    return new AwaitTrackingPromise(() => (this.unawaited.delete(said), said))
  }

  async forget(): Promise<void> {
    await Promise.all(this.others.map((other) => this.order(other, { forget: true })))
  }

  said(): readonly Line[] {
    return [...this.transcript.said]
  }

  async ask(request: unknown, within = 1000): Promise<any> {
    const { names } = this
    return this.env.call(names.tested, names.inRun(request), { timeout: within }).then(
      (answer) => names.inScript(answer),
      () => undefined,
    )
  }

  async sleep(ms: number): Promise<void> {
    this.endStepsAtCrash()
    await this.env.sleep(ms)
  }

  now(): number {
    return this.env.uptime()
  }

  restarted(): Promise<void> {
    if (this.timing.crash === undefined)
      throw new TypeError('this conversation has no crash: set the option crash')
    return this.sleepUntilRestart()
  }

  async crashDuring(steps: () => Promise<unknown>): Promise<void> {
    const { transcript, timing } = this
    if (timing.crash !== undefined || transcript.steps !== undefined)
      throw new TypeError('a conversation has one crash: call crashDuring once, without the option crash')
    // Earlier effects of the same instant must not count.
    const from = this.now() + 0.5
    await this.sleep(1)
    transcript.steps = timing.point
    this.isInSteps = true
    try {
      await steps()
    } catch (error) {
      // The same steps have succeeded without a crash.
      if (transcript.crashed === undefined) throw error
    }
    this.isInSteps = false
    if (timing.point !== undefined) return this.sleepUntilRestart()
    transcript.steps = { from, until: this.now() + 0.5 }
    throw new Interruption()
  }

  broken(what: string, handling?: string): never {
    throw new BrokenRule(what, handling)
  }

  private async order(to: NodeId, order: Order): Promise<Said | null> {
    this.endStepsAtCrash()
    return this.env.call(this.names.inRun(to), order, { timeout: this.timing.longest })
  }

  private endStepsAtCrash(): void {
    if (this.isInSteps && this.transcript.crashed !== undefined) throw new Interruption()
  }

  private sleepUntilRestart(): Promise<void> {
    return this.sleep(Math.max(0, this.timing.restart + PAUSE - this.now()))
  }
}

/** The beginning of the reason for a conversation that has run out of time. */
export const OVERTIME = 'the conversation has not ended'

/** Fails when the script says that the rule is broken, and keeps the messages to and from n1 until then. */
const keepsTheRule = (transcript: Transcript, names: Names, longest: number): Check => ({
  name: 'the rule of the task',
  needsClients: true,
  fairPhase: longest,
  monitor(run) {
    const lines: Line[] = []
    const said: Line[] = []
    let lastEnd = Infinity
    Object.assign(transcript, { lines, said, handling: undefined, crashed: undefined, steps: undefined })
    const add = ({ from, to, body }: MessageView): undefined => {
      lines.push({ at: run.now(), from, to, body })
    }
    return {
      sent(message): undefined {
        if (message.from !== names.tested) return
        add(message)
        if (message.to !== names.tested) said.push(names.inScript(lines.at(-1)!))
      },
      received: (message) =>
        message.to === names.tested && message.from !== names.tested ? add(message) : undefined,
      operates: (isBegun) => void (lastEnd = isBegun || run.fairPhase === undefined ? Infinity : run.now()),
      changed({ id, up }): undefined {
        if (run.now() > lastEnd + AFTERMATH) run.stop?.()
        if (up) return
        transcript.crashed ??= run.now()
        if (lines.at(-1)?.to !== undefined) lines.push({ at: run.now(), from: id })
      },
      waits: () => false,
      kinds: [BROKEN],
      noted(_node, _kind, { what, handling }: { what: string; handling?: string }) {
        transcript.handling = handling
        return what
      },
      end: ({ history: [talk] }) =>
        talk?.outcome === 'ok'
          ? { verdict: 'pass' }
          : { verdict: 'undecided', reason: `${OVERTIME} after ${longest / 1000} s` },
    }
  },
})
