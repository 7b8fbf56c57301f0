import { actingHost } from '../active-turn.js'
import { CRASH_SIGNAL } from '../host-env.js'
import { DiskError } from '../disk.js'
import { LimitError } from '../limits.js'
import { waitForMacrotask } from '../macrotask.js'
import { NONE } from '../observer.js'
import { getErrorMessage } from '../error-message.js'
import {
  formatLineSuffix,
  findCallOrigin,
  NondeterminismError,
  findProgramCall,
  findProgramLine,
  formatLineClause,
} from './calling-line.js'
import {
  getCurrentEvent,
  enterWorld,
  leaveWorld,
  outsideHandlers,
  canGuardPromises,
  guardState,
  tracksPromises,
} from './context.js'
import { IMPORT_ORDER_ADVICE } from './forbidden.js'
import { runGuarded, runInWorld, keepRejectionHandler } from './guard.js'
import type { UnsimulatedWork } from './real-work.js'
import { recordAsyncIdRange } from './rejections.js'
import { GuardedEvent, type PreciseGuardHooks, type LightGuardHooks } from './guard-hooks.js'
import type { WatchedWorld, WorldGuard } from './watched-world.js'
import type { SimNode } from '../sim-node.js'
import type { Turn } from '../turn.js'
import { countAsyncResources } from './host.js'

/**
 * The precise determinism guard: reports each source of nondeterminism in a world's handlers, with its event and node. It records which
 * handler created each promise.
 */
class PreciseDeterminismGuard implements WorldGuard, PreciseGuardHooks {
  readonly suspected = false
  hasDeferred = false
  hasStrayError = false
  readonly settlesEach: boolean
  private last: GuardedEvent | null = null
  private outer: PreciseGuardHooks | null = null
  over = false

  private world: WatchedWorld | null

  constructor(
    world: WatchedWorld,
    private readonly on: boolean,
  ) {
    this.world = world
    this.settlesEach = on && canGuardPromises && !tracksPromises
  }

  begins(): void {
    if (this.settlesEach) this.outer = enterWorld(this)
  }

  ends(): void {
    if (this.settlesEach) leaveWorld(this.outer)
  }

  spin(loop: () => boolean): boolean {
    // Enter again, because in a browser the determinism guard is suspended after each macrotask, when unrelated page code may run.
    if (this.settlesEach) enterWorld(this)
    return this.on ? runInWorld(this, loop) : loop()
  }

  attend<T>(work: () => Promise<T>): Promise<T> {
    return runGuarded(work, this.on ? 'close' : 'none')
  }

  async rest(): Promise<void> {
    await waitForMacrotask()
    this.over = true
    // Drop the references to the run. Pooled Node resources, such as HTTP parsers, still point to this guard and would keep it in memory.
    this.world = null
    this.last = null
  }

  site(): GuardedEvent | null {
    if (this.world === null) return null
    const { turn, roster, now } = this.world
    const { node, cause, kind } = turn
    if (node === null) return null
    if (this.last !== null && this.last.id === cause) return this.last
    const from = turn.from === NONE ? undefined : roster.nodes[turn.from].id
    return (this.last = new GuardedEvent(this, node.id, node.incarnation, cause, kind, from, now))
  }

  handlerWaits(): void {
    const site = this.site()
    if (site !== null) site.waits = true
  }

  defers(): void {
    const { turn } = this.world ?? {}
    // Nodes that run Node.js programs always wait for ticks and microtasks, so only processes written against `Env` need this.
    if (turn?.node?.env?.host === null) this.hasDeferred = turn.unsettled = true
  }

  nondeterministic(site: GuardedEvent, sentence: string): void {
    this.world?.listener.nondeterministic?.(site.node, sentence)
  }

  startedRealWork(site: GuardedEvent, { what, instead }: UnsimulatedWork): void {
    keepRejectionHandler()
    const started = `${site.node} started ${what}`
    if (actingHost() === null) {
      const { call, line } = outsideHandlers(findCallOrigin)
      const by = call === undefined ? '' : ` with ${call}`
      return this.nondeterministic(
        site,
        `${started}${by}${formatLineSuffix(line)}: ${instead} (${site.during})`,
      )
    }
    const call = findProgramCall()
    const isClient = this.world?.roster.named(site.node).role === 'client'
    const parts = [
      `${started}${formatLineSuffix(findProgramLine())}, which no simulation decides (${site.during})`,
      ...(call === undefined ? [] : [`the call was ${call}`]),
      ...(isClient ? ['import the packages of clients after seedbed/node'] : []),
      ...(actingHost()?.sharesModules
        ? [`${IMPORT_ORDER_ADVICE}. import() works only in code that loadModule has loaded`]
        : []),
    ]
    this.nondeterministic(site, parts.join('; '))
  }

  actedOutside(node: string): Error {
    const site = getCurrentEvent()
    const acted = `${node} acted outside of its handlers`
    const line = formatLineClause(outsideHandlers(findCallOrigin).line)
    if (site === null)
      return new Error(
        `${acted}: a promise was started and not returned from the handler, or its environment was kept and used from elsewhere${line}`,
      )
    const error = new NondeterminismError(
      site.node === node
        ? `${acted}: a promise that it started ${site.during} was neither returned from the handler nor awaited${line}`
        : `${acted}: ${site.node} used its environment ${site.during}${line}`,
    )
    this.nondeterministic(site, error.message)
    return error
  }

  strayError(): boolean {
    // If a handler scheduled the callback, it used real I/O or an unawaited promise. Either was already reported as a violation.
    return this.on && getCurrentEvent() !== null
  }

  strayRejection(site: GuardedEvent, error: unknown, promise: Promise<unknown>): void {
    if (this.world === null || error instanceof LimitError || error instanceof NondeterminismError) return
    const { world } = this
    const node = world.roster.named(site.node)
    if (node.env?.host?.uncaught !== undefined && node === world.turn.node)
      return node.env.host.uncaught(error, 'unhandledRejection', promise)
    const stray = `a promise that ${node.id} started ${site.during}, and neither returned nor awaited,`
    const report = (): void => {
      this.hasStrayError = true
      world.listener.uncaught?.(node, error, stray)
    }
    if (!node.up || node.incarnation !== site.incarnation) {
      // Report an unawaited promise only for a synchronous handler: an async one may have been about to await it when the node crashed.
      if (error === CRASH_SIGNAL && !site.waits && !node.lastEnv?.host)
        this.nondeterministic(site, `${stray} met the crash of ${node.id}`)
      else if (isBugBeforeCrash(error, node, site)) report()
      return
    }
    if (!(error instanceof DiskError)) report()
    this.hasDeferred = true
    world.exit(node, getErrorMessage(error))
  }
}

/**
 * Returns whether to report an unhandled rejection from a process that is already down. Rejections surface late, so an injected crash may
 * come between a real bug and its report. But if the process exited, or crashed in the middle of a handler, that may itself have caused the
 * rejection, which is then ignored.
 */
function isBugBeforeCrash(error: unknown, node: SimNode, { incarnation }: GuardedEvent): boolean {
  if (error === CRASH_SIGNAL || error instanceof DiskError || node.lastEnv?.host) return false
  return node.exitReason === null && (node.lastWords?.incarnation ?? 0) < incarnation
}

/**
 * The fast determinism guard: reports only whether a run may be nondeterministic. It has false positives, but misses nothing that the precise
 * `PreciseDeterminismGuard` would report. To be certain, repeat the run with that one.
 *
 * No unrelated code runs during a batch of the simulation's macrotasks, so it need not track which handler created which promise. It detects
 * real timers and I/O by comparing Node's async id counter before and after the batch.
 */
class LightDeterminismGuard implements WorldGuard, LightGuardHooks {
  suspected = false
  readonly hasDeferred = false
  readonly hasStrayError = false
  readonly settlesEach = false
  private spinning = false
  /** Node's async id counter when the current batch of macrotasks began. `started` adds the number of harmless resources created since. */
  private first = 0
  private started = 0

  constructor(private readonly turn: Turn) {}

  /** Whether the running code belongs to a handler. Code outside the synchronous event loop always does: it is a handler's promise callback. */
  get handles(): boolean {
    return !this.spinning || this.turn.node !== null
  }

  begins(): void {
    guardState.guard = this
    this.first = this.started = countAsyncResources()
  }

  ends(): void {
    guardState.guard = null
    const last = countAsyncResources()
    if (last === this.started + 1) return
    keepRejectionHandler()
    recordAsyncIdRange(this.first, last)
    this.suspect()
  }

  spin(loop: () => boolean): boolean {
    this.spinning = true
    guardState.guard = this
    try {
      return loop()
    } finally {
      this.spinning = false
    }
  }

  attend<T>(work: () => Promise<T>): Promise<T> {
    return runGuarded(work, 'light')
  }

  rest(): Promise<void> {
    return waitForMacrotask()
  }

  handlerWaits(): void {}

  suspect(): void {
    this.suspected = true
  }

  discount(started: number): void {
    this.started += started
  }

  actedOutside(node: string): Error {
    this.suspect()
    return new NondeterminismError(`${node} acted outside of its handlers`)
  }

  strayError(): boolean {
    return (this.suspected = true)
  }

  strayRejection(error: unknown, promise: Promise<unknown>): void {
    const host = this.turn.node?.env?.host
    if (host?.uncaught !== undefined) return host.uncaught(error, 'unhandledRejection', promise)
    if (!(error instanceof LimitError)) this.suspect()
  }
}

/**
 * The mode of the determinism guard. `close` reports what happened and where. `light` costs less, and reports only that the run may be nondeterministic.
 * @internal
 */
export type Watch = 'close' | 'light' | 'none'

export function createGuard(world: WatchedWorld, watch: Watch): WorldGuard {
  return watch === 'light'
    ? new LightDeterminismGuard(world.turn)
    : new PreciseDeterminismGuard(world, watch === 'close')
}
