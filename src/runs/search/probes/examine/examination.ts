import { formatCount } from '../../../../engine/input/format-count.js'
import { isOutcome, NO_ALTERATION_HINTS } from '../../../../checks/check/altered/alterations.js'
import { ReadInterceptor, type ReadObserver } from '../../../../checks/check/altered/read-interceptor.js'
import {
  ANY_ITEM_PATH_SEGMENT,
  NODE_PATH_DESCRIPTION,
  type PropertyPath,
} from '../../../../checks/check/altered/property-path.js'
import type { Check, Monitor, NodeView, RunView, Violation } from '../../../../checks/check/index.js'
import { RandomStreams } from '../../../../engine/kernel/index.js'
import type { OuterStateSnapshot } from '../../reflection/outer-state.js'
import { type AlterationAttempt, AlterationPlanner } from './alteration-planner.js'
import { StateChangeDetector, describeReads } from './state-changes.js'
import { collectAlterationHints, findHarm } from './source-hints.js'
import type { SystemFields } from './system-fields.js'
import { CheckCopy, DirectReader, type EventHookName, FieldPathRoots } from './check-copy.js'
import { DataMisuseDetector } from './misuses.js'
import { NoteKinds } from './note-kinds.js'
import { type Gap } from '../../../../engine/input/gap.js'

/**
 * Work limits for testing whether a check can fail: with real data, with falsified data, and per copy of the check. One step is one call
 * of the check, or one value that it reads.
 */
const MAX_STEPS = { unaltered: 400_000, altered: 250_000, ofCopy: 30_000 }

/** The estimated work (calls plus field reads) of one more copy of the check. It is reserved from the budget until that copy ends. */
const RESERVED_STEPS_PER_COPY = 200
const MAX_CHECK_COPIES = 48

/** The number of runs in which alterations are repeated, if the only open question is whether the check guards a flag. */
const RUNS_FOR_FLAGS = 2

/** Gives an event to a copy of the check. `isNew` tells whether this is the copy's first event. */
type Delivery = (copy: CheckCopy, isNew: boolean) => void

interface AlteredCheckCopy {
  readonly copy: CheckCopy
  readonly attempt: AlterationAttempt
}

/** Returns whether seedbed's own part of a check reads this path, to select events or to measure a deadline. */
const isReadBySeedbed = ({ text, parent }: PropertyPath, { origin }: Check): boolean =>
  parent?.what === NODE_PATH_DESCRIPTION ||
  (origin !== undefined && /^((run|moment)\.now|operation\.isBegun|note\.kind|end\.(?!history))/.test(text))

function findMisspelt({ parts }: AlterationAttempt): [own: string, shown: string] | undefined {
  const [
    {
      alteration: { text, path },
    },
  ] = parts
  if (text === undefined || parts.length > 1 || path.values.has(text)) return undefined
  const shown = [...path.values].find((one) => String(one).toLowerCase() === text.toLowerCase())
  return typeof shown === 'string' ? [text, shown] : undefined
}

const isAlwaysMissing = ({ exists, key, values }: PropertyPath): boolean =>
  !exists && key !== ANY_ITEM_PATH_SEGMENT && values.size === 1 && values.has(undefined)

/** Tests whether a user-defined check can fail, by giving it real and altered data over several runs. */
export class CheckExamination {
  readonly misuses: DataMisuseDetector
  private readonly roots = new FieldPathRoots()
  private readonly changes = new StateChangeDetector()
  private readonly notes = new NoteKinds()
  private readonly attempts = new AlterationPlanner(
    new RandomStreams(0).get('altered data'),
    NO_ALTERATION_HINTS,
  )
  /** The field paths that the check has read with real data. */
  private readonly read = new Set<PropertyPath>()
  private hasFailed = false
  /** Whether the check is running with the real data. */
  isRunning = false
  /** The copies that have seen the real data of the last plan, with and without proxies. A plan may have several simulations. */
  private readonly unaltered: [proxied: CheckCopy[], direct: CheckCopy[]] = [[], []]
  /** The flags that have made the check fail: if set on one object, and if set on all. */
  private readonly flags = { ofOne: new Set<PropertyPath>(), ofAll: new Set<PropertyPath>() }
  /** The reason why the check gets no altered data. */
  private exemption: string | undefined
  /** Whether it also reads data that no proxy can alter. */
  private readsOtherData = false
  /** The string with which it has failed, if runs have shown it only in another case, and that other string. */
  private misspelt: readonly [own: string, shown: string] | undefined
  /** The check's event hooks that have never been called. While one remains, it is too early to say that the check cannot fail. */
  private unheard = new Set<EventHookName>()
  /** Whether the check already has a more specific gap in its use of data. */
  private hasMisuse = false
  private wrongAnswer: string | undefined
  private steps = { unaltered: 0, altered: 0 }
  private runs = 0
  /** The number of events of the last run, or an estimate. */
  private events = 300

  private watching: AlteredCheckCopy[] = []
  /** The check copies that receive no more events, and wait for the end of the run. */
  private resting: AlteredCheckCopy[] = []
  /** The work (calls plus field reads) that may still be spent on running the check with falsified data. Each event adds to it. */
  private credit = 0

  /** @param code - the variables and functions that the check can reach; undefined if the runtime has no inspector */
  constructor(
    private readonly check: Check,
    private readonly code: OuterStateSnapshot | undefined,
    private readonly system: SystemFields,
    private readonly mostRuns: number,
    private readonly hasStory: boolean,
  ) {
    this.misuses = new DataMisuseDetector(check.name, system)
    if (check.alteredData === false) this.exemption = 'it has alteredData: false'
    else
      this.exemption =
        code === undefined ? 'this runtime cannot tell whether it has side effects' : findHarm(code)
  }

  private get isExempt(): boolean {
    return this.exemption !== undefined
  }

  /** Whether additional attempts could change the result for this check. */
  get isOpen(): boolean {
    const { steps } = this
    if (this.isExempt || this.hasMisuse) return false
    if (steps.altered >= MAX_STEPS.altered || steps.unaltered >= MAX_STEPS.unaltered) return false
    return !this.hasFailed || this.seemsConstant
  }

  /** Returns the first failure on real data since the last call, and then the first one without proxies. */
  takeViolations(): Violation[] {
    const failed = this.unaltered.map((copies) => copies.splice(0).find((one) => one.failure !== undefined))
    return failed.flatMap((copy) => (copy ? [{ check: this.check.name, message: copy.failure! }] : []))
  }

  /** Whether the check's data has never changed. That is normal if it guards a flag, as in `!node.corrupted`, but not if it compares nodes. */
  private get seemsConstant(): boolean {
    const { changes, flags } = this
    if (!changes.hasReadState || changes.hasChanged) return false
    return !this.system.hasActed || ![...flags.ofOne].some((path) => flags.ofAll.has(path))
  }

  /** Whether the check can fail, but only with data that no run has had so far. */
  private get lacksData(): boolean {
    if (this.hasMisuse || this.isExempt || this.readsOtherData) return false
    return this.hasFailed ? this.seemsConstant : this.notes.isWaiting
  }

  /** Returns the gap that a run with other data would close. A story is meant to reach only a part of the code. */
  findLackOfData(): Gap | undefined {
    const { name: subject, origin } = this.check
    if (!this.lacksData || this.hasStory) return undefined
    const runs = formatCount(this.runs, 'run')
    if (!this.hasFailed) {
      const message = `the check ${subject} ${this.notes.describe()} in ${runs}. Use the same kind in the check and in the call of \`note\`${origin?.place ? `. See ${origin.place}` : ''}`
      return { code: 'check-without-notes', subject, message }
    }
    if (this.changes.readsComputedValue) return undefined
    const message = `the check ${subject} has seen no change in ${runs}, so it has tested nothing. ${this.describeReads()}. Read the live state instead of a copy, for example with a getter, or let the workload change it`
    return { code: 'check-sees-no-change', subject, message }
  }

  /** Whether the budget allows another run with the real data. */
  get canRunAgain(): boolean {
    return this.steps.unaltered < MAX_STEPS.unaltered / 2
  }

  /** Returns a monitor that forwards a run's events to copies of the check, most of which see falsified data. It never reports a violation. */
  monitor(check: Check, run: RunView): Monitor {
    const viewer: ReadObserver = {
      read: (read) => {
        this.read.add(read.path)
        this.attempts.read(read)
        this.misuses.members.read(read)
        this.notes.read(read)
        this.changes.read(read, this.system.isUnderWay)
        return read.value
      },
      used: (...use) => this.misuses.used(...use),
    }
    const { roots } = this
    const lens = new ReadInterceptor(viewer, roots.node, MAX_STEPS.unaltered - this.steps.unaltered)
    const plain = new CheckCopy(check, run, roots, lens)
    this.unaltered[0].push(plain)
    // The proxies themselves can make a check fail. So after a failure, a copy without them judges that event and the rest of the run.
    let direct: CheckCopy | undefined
    const getJudge = (): CheckCopy => {
      if (plain.failure === undefined) return plain
      if (direct) return direct
      const reader = new DirectReader({ read: ({ value }) => value }, roots.node, Infinity)
      this.unaltered[1].push((direct = new CheckCopy(check, run, roots, reader)))
      return direct
    }
    const deliver = (give: Delivery): void => {
      const isNew = direct === undefined
      this.dispatchEvent(check, run, plain, give)
      if (getJudge() !== plain) give(getJudge(), isNew)
    }
    const share = MAX_STEPS.altered / this.mostRuns
    let last: NodeView | undefined
    let events = 0
    this.watching = []
    this.resting = []
    this.credit = 10 * RESERVED_STEPS_PER_COPY
    const tell = (hook: EventHookName, given: unknown): undefined => {
      this.unheard.delete(hook)
      if (events++ < this.events) this.credit += share / this.events
      deliver((copy) => copy.tell(hook, given))
      this.attempts.nextEvent()
    }
    const has = (hook: keyof Monitor): boolean => getJudge().monitor[hook] !== undefined
    if (this.runs === 0 && check.origin === undefined)
      this.unheard = new Set((['noted', 'sent', 'received'] as const).filter(has))
    return {
      changed: (node) => {
        last = node
        this.changes.look(node)
        if (has('changed')) tell('changed', node)
      },
      wrote: (node) => {
        this.misuses.lookAtDisks([node])
        if (has('wrote')) tell('wrote', node)
      },
      ...(has('noted') && { noted: (node, kind, data: unknown) => tell('noted', { node, kind, data }) }),
      ...(has('sent') && { sent: (message) => tell('sent', message) }),
      ...(has('received') && { received: (message) => tell('received', message) }),
      ...(has('operates') && { operates: (isBegun, step) => tell('operates', { isBegun, step }) }),
      ...(has('waits') && { waits: () => (this.changes.nextEvent(), getJudge().waits()) }),
      end: (end) => {
        this.credit += share * Math.max(0, 1 - events / this.events)
        this.events = Math.max(1, events)
        this.watching.push(...this.resting)
        deliver((copy, isNew) => {
          // Give a new copy of the check one event first. Without any, `eventually` would fail even if its predicate were always true.
          if (isNew) copy.tell('changed', last)
          copy.end(end)
          if (copy !== plain && copy.state === 'watching') copy.state = 'over'
        })
        return { verdict: 'pass' }
      },
    }
  }

  /** Called after each run, while module and closure variables still have their final values. */
  afterRun(): void {
    this.hasMisuse = this.misuses.findError() !== undefined || this.misuses.listGaps().length > 0
    if (this.runs++ > 0 || this.isExempt || (this.hasFailed && !this.seemsConstant)) return
    this.readsOtherData ||= this.code!.changed().length > 0
    this.attempts.restart(collectAlterationHints(this.code!))
  }

  /** Returns the gaps of the check: its misuses of data, or else the evidence that it cannot fail. */
  listGaps(): Gap[] {
    if (this.hasMisuse) return this.misuses.listGaps()
    const lack = this.findLackOfData()
    if (lack !== undefined) return [lack]
    const { check, misspelt } = this
    const cause = misspelt
      ? `it fails with "${misspelt[0]}", but the runs have "${misspelt[1]}". ${this.describeReads()}`
      : this.cannotFail && this.describeAttempts()
    const message = `the check ${check.name} may be unable to fail: ${cause}. Correct it, and try it on broken code`
    return cause ? [{ code: 'check-cannot-fail', subject: check.name, message }] : []
  }

  /** Returns why it is unknown whether the check tests anything, if it is. */
  listNotExamined(): string[] {
    if (this.listGaps().length > 0) return []
    const isUnseen = ({ longest, fields }: PropertyPath): boolean =>
      longest === 0 && Boolean(fields.get(ANY_ITEM_PATH_SEGMENT)?.fields.size)
    const empty = [...this.read].find((path) => path.isState && isUnseen(path))
    const runs = formatCount(this.runs, 'run')
    let reason = this.hasFailed
      ? empty && `${empty.text} has stayed empty in ${runs}`
      : (this.exemption ?? this.describeAttempts())
    if (this.lacksData && !empty)
      reason = `it ${this.hasFailed ? 'has seen no change' : this.notes.describe()} in ${runs}`
    return reason ? [`the check ${this.check.name}, because ${reason}`] : []
  }

  private describeAttempts(): string {
    const answer = this.wrongAnswer === undefined ? '' : `. With altered data, it ${this.wrongAnswer}`
    return `it has passed with ${formatCount(this.attempts.count, 'alteration')} of its data, so it may be unable to fail. ${this.describeReads(answer)}`
  }

  /**
   * Whether the runs show that the check cannot fail. That no alteration has made it fail is not enough, because it may need a certain
   * string, or several values at once. So it must read a field that never exists, or depend on one value whose cases were all tried.
   */
  private get cannotFail(): boolean {
    const { attempts } = this
    if (this.isExempt || this.readsOtherData || this.hasFailed) return false
    if (!attempts.isThorough || this.runs < 2 || this.unheard.size > 0) return false
    const leaves = attempts.alterable.filter(
      (path) => path.sample === undefined && !isReadBySeedbed(path, this.check),
    )
    const isScalar = (path: PropertyPath): boolean =>
      isOutcome(path) || [...path.values].every((value) => typeof value !== 'string')
    return leaves.some(isAlwaysMissing) || (leaves.length === 1 && isScalar(leaves[0]))
  }

  private describeReads(remark = ''): string {
    const reads = describeReads([...this.read]) || 'no number or string from a process, a message or a client'
    const place = this.check.origin?.place
    return `It has read ${reads}${remark}${place ? `. See ${place}` : ''}`
  }

  /** Delivers an event to all copies of the check, and starts additional copies at this event. */
  private dispatchEvent(check: Check, run: RunView, plain: CheckCopy, give: Delivery): void {
    const { attempts } = this
    this.changes.nextEvent()
    const before = plain.lens.steps
    this.isRunning = true
    give(plain, false)
    this.isRunning = false
    this.steps.unaltered += plain.lens.steps - before
    if (plain.state !== 'watching')
      this.exemption ??= 'it does not work behind the proxies that alter its data'
    // Altered numbers could keep a method of the system from ending.
    if (plain.shares || this.misuses.isOpaque) this.exemption ??= 'it gets data that cannot be altered'
    if (!this.isOpen) return
    this.watching = this.watching.filter((one) => this.goesOn(one, give, false))
    while (this.isOpen && this.watching.length < MAX_CHECK_COPIES) {
      // The check is known to be able to fail. More attempts matter only if its data never changes, which is known after the first run.
      if (this.hasFailed && this.runs === 0) return
      attempts.onlyFlags = this.hasFailed
      const attempt = attempts.next(
        this.credit > 0 && this.runs < (this.hasFailed ? RUNS_FOR_FLAGS : this.mostRuns),
      )
      if (attempt === undefined) return
      const lens = new ReadInterceptor(attempt, this.roots.node, MAX_STEPS.ofCopy, true)
      const one = { attempt, copy: new CheckCopy(check, run, this.roots, lens) }
      this.credit -= RESERVED_STEPS_PER_COPY
      this.steps.altered += 10
      if (this.goesOn(one, give, true)) this.watching.push(one)
    }
  }

  /** Delivers an event to a check copy with altered data. Returns whether that copy also gets the next event. */
  private goesOn(one: AlteredCheckCopy, give: Delivery, isNew: boolean): boolean {
    const { copy, attempt } = one
    if (!this.isOpen) return false
    const before = copy.lens.steps
    attempt.nextEvent()
    give(copy, isNew)
    this.steps.altered += copy.lens.steps - before
    this.credit -= copy.lens.steps - before
    this.wrongAnswer ??= copy.wrongAnswer
    if (copy.state === 'objected') this.recordFailure(one)
    if (copy.state === 'watching' && !attempt.isOver) return true
    this.credit += RESERVED_STEPS_PER_COPY - 10
    if (
      copy.state === 'watching' &&
      copy.monitor.end !== undefined &&
      this.resting.length < 10 * MAX_CHECK_COPIES
    )
      this.resting.push(one)
    return false
  }

  private recordFailure({ copy, attempt }: AlteredCheckCopy): void {
    // For a monitor with `kinds`, all runs of the campaign show whether these are noted.
    if (copy.monitor.kinds === undefined && this.notes.isUnnoted(attempt)) return
    if (!this.hasFailed) this.misspelt = findMisspelt(attempt)
    this.hasFailed = true
    const [{ which, alteration }] = attempt.parts
    if (!attempt.isFlag) return
    const isOfItem = attempt.parts.length > 1
    if (which !== undefined || isOfItem) this.flags.ofOne.add(alteration.path)
    if (which === undefined || isOfItem) this.flags.ofAll.add(alteration.path)
  }
}
