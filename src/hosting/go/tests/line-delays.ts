/** Delays the goroutines of a test before and after their locks and channel operations, as a busy machine does. */
import path from 'node:path'
import {
  GO_TEST,
  type GoDelay,
  toDelaySettingName,
  getMaxTolerableDelay,
} from '../../../engine/faults/kinds/settings.js'
import { type RandomStream, setting } from '../../../engine/kernel/index.js'
import type { Effects } from '../../machine/effects.js'
import { type Frame, parseReport } from '../internals.js'
import type { Calls, Memory } from '../memory.js'
import { Pauses } from './pauses.js'
import { Rhythm } from './rhythm.js'
import { TestFunction } from './test-function.js'

/** The answers for a point without delays, for one that counts as a point of its caller, for a line of a tester, and for the start of a test function. */
const [NONE, OF_CALLER, OF_TESTER, OF_TEST] = [-1, -2, -3, -4]
/** The kinds of lines. */
const KINDS = ['before', 'after', 'go'] as const
/** The functions that lock and unlock for their callers. */
const FOR_CALLER = /^(sync\.\(\*Cond\)\.Wait|sync\.\(\*RWMutex\)\.Unlock|runtime\.deferreturn)$/
/** A goroutine that has passed more points counts as a loop, wherever it was started. One that handles a message passes fewer. */
const FEW_POINTS = 12
/** On average, all lines together keep at most so many goroutines delayed. */
const SHARE = 2
/** The chance that a line with enough credit delays a goroutine. Below 1, so that goroutines which arrive together can change their order. */
const CHANCE = 0.4
/** Released goroutines continue so long before the given time, ms. A timer may fire 2 ms late. */
const LEAD = 5

/** The scale of delays, ms. */
export interface Scale {
  /** The interval of the program's periodic work. */
  readonly period: number
  /** With 0, there are no delays, and the period is measured. */
  readonly longest: number
  /** The lines that start goroutines for one task. All others start loops. */
  readonly tasks: readonly string[]
  /** The number of delays after which there are no more. With 0, there is no limit. */
  readonly most: number
  /** The longest pause of the whole machine. Above 0, pauses replace the delays. */
  readonly pause: number
  /** The length of one stall of the test function. Above 0, it replaces the delays. With `pause`, the whole machine stalls. */
  readonly stall: number
  /** The number of times that the test function wakes up before this stall. */
  readonly stallAfter: number
  /** The time before which all delays end. With 0, there is no such time. */
  readonly release: number
}

export interface Files {
  /** Returns the name of a file in messages, or undefined if it has no delays. */
  nameOf(file: string): string | undefined
  /** Returns whether a frame belongs to the user's packages. Those without delays are testers. */
  isOwn(frame: Frame): boolean
}

interface Line {
  readonly place: string
  readonly longest: number
  readonly random: RandomStream
  /** The time that it may still spend on delays, and when that was computed, ms. Short delays have another account than long ones. */
  readonly accounts: Map<number, { credit: number; at: number }>
  isUsed: boolean
}

/**
 * Each line is a setting, whose value is its longest delay. So a shrunk plan names the lines and the times that a failure needs. These rules keep a
 * correct program within its time limits:
 *
 * - A goroutine with a lock gets only short delays, because its whole node may wait for the lock.
 * - So does the test function, which measures times and compares answers of different nodes.
 * - So does work that the program's own timer has begun, until it reaches a tester or its network. A timeout that is handled late would disturb a
 *   healthy system, for example by a needless election.
 * - A loop is delayed for at most one period, and then rests for two. That is no worse than one lost heartbeat.
 * - Only one goroutine at a time has a longer delay, so the next message gets through.
 * - The lines share their time equally, so busy lines cannot use up the delays of rare ones.
 */
export class LineDelays {
  readonly all: GoDelay[] = []
  readonly rhythm = new Rhythm()
  readonly testFunction = new TestFunction()
  private readonly lines: Line[] = []
  private readonly numbers = new Map<string, number>()
  /** The goroutines that were delayed, and the ends of their rests, ms. */
  private readonly rests = new Map<number, number>()
  /** The lines of the tested code that have started goroutines. */
  private readonly starts: string[] = []
  private pauses: Pauses | undefined
  private hasStalled = false
  private processes = 0
  private used = 0
  /** The end of the latest delay of more than a period, ms. */
  private longUntil = 0
  /** The latest time at which a tester has passed a point, ms. */
  private testerAt = -1

  constructor(
    private readonly effects: Effects,
    private readonly scale: Scale,
    private readonly files: Files,
    private readonly onDelay: (delay: GoDelay) => void,
  ) {}

  calls(memory: Memory): Calls {
    const isOfTests = this.processes++ === 0
    return {
      line_of_point: (kind: number, at: number, length: number) => {
        const frame = parseReport(memory.text(at, length)).frames.at(0)
        return frame === undefined ? NONE : this.answerFor(KINDS[kind], frame)
      },
      delay_at_line: (line: number, goroutine: number, locks: number, points: number, creator: number) => {
        const now = this.effects.uptime()
        const isTest = points === 0 ? undefined : creator === OF_TEST
        const isOwn = this.testFunction.passed({ goroutine, isOfTests, isTest }, now)
        if (this.scale.stall > 0) return this.stall(line, now, goroutine, isOwn && locks === 0)
        if (this.scale.pause > 0) return this.pause(line, now, goroutine, creator)
        if (line === OF_TESTER) this.testerAt = now
        else if (this.scale.longest === 0) this.rhythm.passed(line, now, goroutine, this.starts[creator])
        else if (this.lines[line].longest > 0) {
          const ms = this.delay(this.lines[line], now, goroutine, this.limitFor(now, locks, points, creator))
          if (isOwn && ms > 0) this.testFunction.delayed(now + ms)
          return ms
        }
        return 0
      },
      goroutine_ends: (goroutine: number) => (this.rhythm.ended(goroutine), 0),
    }
  }

  /** The time at which the test function has woken up, if it has run since for at most a period, and a goroutine was delayed then, ms. */
  get earlyLook(): number | undefined {
    const now = this.effects.uptime()
    const look = this.testFunction.lookAt(now)
    if (look === undefined || now - look > this.scale.period) return undefined
    return this.all.some(({ at, ms }) => at < look && at + ms >= look) ? Math.floor(look) : undefined
  }

  private answerFor(kind: (typeof KINDS)[number], frame: Frame): number {
    if (FOR_CALLER.test(frame.name)) return OF_CALLER
    const name = this.files.nameOf(path.posix.normalize(frame.file))
    const place = `${name}:${frame.line}`
    if (name !== undefined)
      return kind === 'go' ? this.starts.push(place) - 1 : this.numberOf(`${kind} ${place}`)
    if (kind === 'go' && frame.name.startsWith('testing.')) return OF_TEST
    // Libraries such as net/http start goroutines for requests, as a tester's network does.
    return (kind === 'go' ? !frame.name.startsWith('time.') : this.files.isOwn(frame)) ? OF_TESTER : NONE
  }

  private numberOf(place: string): number {
    if (!this.numbers.has(place)) {
      const { env } = this.effects
      const longest = setting(env, toDelaySettingName(place), limitsUpTo(this.scale))
      const random = env.random(`goroutines/${place}`)
      this.numbers.set(
        place,
        this.lines.push({ place, longest, random, accounts: new Map(), isUsed: false }) - 1,
      )
    }
    return this.numbers.get(place)!
  }

  private pause(line: number, now: number, goroutine: number, creator: number): number {
    const pauses = (this.pauses ??= new Pauses(this.effects.env.random('pauses'), this.scale.pause))
    const ms = pauses.waitOf(goroutine, now, this.mayWaitAt(line))
    if (line !== OF_TESTER) pauses.passed(line, now, creator === OF_TEST)
    return ms
  }

  /** Stalls the test function only in the code of testers, so the tested code is never interrupted. */
  private stall(line: number, now: number, goroutine: number, mayStall: boolean): number {
    const pauses = (this.pauses ??= new Pauses(this.effects.env.random('pauses'), this.scale.stall))
    const isDue = !this.hasStalled && this.testFunction.wakeUps >= this.scale.stallAfter
    if (isDue && mayStall && line === OF_TESTER) {
      this.hasStalled = true
      return pauses.begin(now)
    }
    return this.scale.pause > 0 ? pauses.waitOf(goroutine, now, this.mayWaitAt(line)) : 0
  }

  private mayWaitAt(line: number): boolean {
    return line === OF_TESTER || this.lines[line].place.startsWith('before')
  }

  /** Returns the longest delay that a goroutine may get now, ms. */
  private limitFor(now: number, locks: number, points: number, creator: number): number {
    const { period, tasks } = this.scale
    const isOwn = creator !== OF_TESTER
    if (locks > 0 || creator === OF_TEST || (isOwn && now !== this.testerAt))
      return getMaxTolerableDelay(period)
    return points > FEW_POINTS || (isOwn && !tasks.includes(this.starts[creator])) ? period : Infinity
  }

  private delay(line: Line, now: number, goroutine: number, limit: number): number {
    const { period, most, release } = this.scale
    const { place, random, accounts } = line
    const longest = Math.min(line.longest, limit)
    const isLong = longest > period
    const isResting = now < (this.rests.get(goroutine) ?? 0) || (isLong && now < this.longUntil)
    if (isResting || (most > 0 && this.all.length === most)) return 0
    // A short delay costs more than its time. Otherwise a line under a lock would delay every goroutine.
    const cost = Math.max(longest, period)
    // With equal credit, all lines would spend their first delays at the start of the test.
    const { credit, at } = accounts.get(longest) ?? { credit: random.int(0, 2 * cost), at: 0 }
    // Lines without a delay so far do not count, so a plan without them gives the same run.
    const account = {
      credit: Math.min(credit + (SHARE * (now - at)) / Math.max(2, this.used), 2 * cost),
      at: now,
    }
    accounts.set(longest, account)
    if (account.credit < cost || !random.chance(CHANCE)) return 0
    const ms = random.int(Math.ceil(longest / 2), longest)
    account.credit -= cost
    if (!line.isUsed) this.used++
    line.isUsed = true
    if (isLong) this.longUntil = now + ms
    this.rests.set(goroutine, now + 3 * ms)
    const delay = { place, at: Math.round(now), ms }
    this.all.push(delay)
    this.onDelay(delay)
    // Only the sleep is shorter, so the run stays the same until then.
    return release === 0 ? ms : Math.max(0, Math.min(ms, Math.floor(release - LEAD - now)))
  }
}

/** Returns the values of the setting of a line. Long delays reach more states, so the longest one is drawn for half of the lines. */
function limitsUpTo({ longest }: Scale): number[] {
  const lower = GO_TEST.limits.filter((ms) => ms < longest)
  return longest === 0 ? [0] : [0, ...lower, ...lower.map(() => longest), longest]
}
