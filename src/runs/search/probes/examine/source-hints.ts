/** Scans the source of a check and of the system under test for values to try as altered data. The source text is used only as a hint. */
import escapeStringRegexp from 'escape-string-regexp'
import type { AlterationHints } from '../../../../checks/check/altered/alterations.js'
import type { PropertyPath } from '../../../../checks/check/altered/property-path.js'
import type { NodeView } from '../../../../checks/check/index.js'
import { isObjectPrototype } from '../../../../engine/input/any-realm.js'
import type { ScenarioOptions } from '../../../scenario/index.js'
import { OuterStateSnapshot } from '../../reflection/outer-state.js'
import { MemberFields } from './member-fields.js'
import { isHosted } from '../../../../engine/kernel/member-state.js'

/** The strings that seedbed itself passes to checks, and the optional fields of its objects. */
const BUILT_IN_STRINGS = ['ok', 'fail', 'info', 'message', 'request', 'reply']
export const OPTIONAL_FIELDS = new Set([
  'call',
  'error',
  'output',
  'outcome',
  'completed',
  'recovery',
  'fairPhase',
])

const MAX_HINTS = 8
/** The largest number that is taken from a check's source. A check may loop up to an altered number, which must not take minutes. */
const MAX_NUMERIC_HINT = 2 ** 31
const TYPE_TEST_PATTERN =
  /\b(typeof|instanceof|is(Array|Integer|SafeInteger|Finite|NaN)|toBe(Defined|Null|TypeOf))\b|[=!]= ?(null|undefined|void 0)|(null|void 0) ?[=!]=/

const SIDE_EFFECT_PATTERN =
  /\.soft\(|Snapshot\(|(write|append)File|process\.exit|\basync\b|__awaiter|asyncToGenerator|\.then\(/

/** `while`, and each `for (;;)` that does not count to the size of a collection. */
const UNBOUNDED_LOOP =
  /\bwhile\s*\(|\bfor\s*\((?![^;=]*\b(of|in)\b)[^;]*;(?![^;|]*<=?[^;|]*\.(length|size)\b)/

const findStringLiterals = (source: string): string[] =>
  [...source.matchAll(/(['"`])([^'"`\s]{1,40})\1/g)].map(([, , text]) => text)

const findNumberLiterals = (source: string): number[] =>
  (source.match(/(?<![\w$.[])\d[\d_]*(\.\d+)?(e\d+)?/g) ?? []).map((text) => Number(text.replaceAll('_', '')))

const listConstants = (state: OuterStateSnapshot | undefined): unknown[] =>
  (state?.values() ?? []).map(([, value]) => value)

/** Collects the field names and source code of the system under test, to tell whether a field or string that a check uses really exists. */
export class SystemCode {
  /** The fields that any process has had, such as `leads` or `exports.stock`. */
  private readonly fields = new Set<string>()
  readonly fieldsOfServers = new Set<string>()
  readonly members = new MemberFields()
  /** Whether a server has handled any event besides its start. */
  hasActed = false
  /** Like `hasActed`, but only for the current run. */
  isUnderWay = false
  private hasPrograms = false
  /** Whether `view` and `exports` are one object at some member, because its role has no view. */
  private hasDefaultView = false
  private readonly sources = new Set<string>()
  private readonly seen = new WeakSet<object>()
  private reachable: OuterStateSnapshot | undefined | null = null

  constructor(private readonly parts: ScenarioOptions) {}

  /** Records the fields of a node after one of its events. */
  look({ id, process: given, role, events = 0, incarnation }: NodeView): void {
    const process = given as object | null
    if (process === null) return
    // Starts and crashes alone account for `2 * incarnation - 1` events. With more, the server has handled something else.
    this.isUnderWay ||= role === 'server' && events >= 2 * incarnation
    this.hasActed ||= this.isUnderWay
    if (!isHosted(process)) return this.lookAt(process, '', role)
    this.hasPrograms = true
    this.members.look(id, process)
    if (!this.seen.has(process)) this.sources.add(process.readSource() ?? '')
    this.seen.add(process)
    // A check may look for these fields at all nodes, also at clients and simulated servers.
    for (const key of ['exports', 'view']) if (key in process) this.fields.add(key)
    this.lookAt(process.exports, 'exports.', role)
    this.lookAt(process.view, 'view.', role)
    this.hasDefaultView ||= process.view !== undefined && process.view === process.exports
  }

  /** Returns whether any process has had this field. A default view is first read as `exports`, and keeps that path. */
  hasField({ text, key, parent }: PropertyPath): boolean {
    const mayBeView = this.hasDefaultView && parent?.text === 'exports' && parent.parent!.fields.has('view')
    return this.fields.has(text) || (mayBeView && this.fields.has(`view.${key}`))
  }

  /**
   * Returns whether a property path refers to the root of a node's state: `process`, or `process.exports` or `process.view` for a real
   * program.
   */
  isProcess({ isProcess, key, parent }: PropertyPath): boolean {
    return (
      isProcess || (this.hasPrograms && parent?.isProcess === true && (key === 'exports' || key === 'view'))
    )
  }

  /** Returns whether the system's code contains this string constant. */
  hasText(text: string): boolean {
    const quoted = ["'", '"', '`'].map((quote) => quote + text + quote)
    return (
      BUILT_IN_STRINGS.includes(text) ||
      this.allSources().some((source) => quoted.some((one) => source.includes(one))) ||
      listConstants(this.reachable ?? undefined).includes(text)
    )
  }

  /** Returns whether the system's code seems to assign a field. A field that only a bug would set never exists in a correct run. */
  maySet({ key, parent }: PropertyPath): boolean {
    if (parent === undefined || parent.what !== undefined) return OPTIONAL_FIELDS.has(key)
    const name = escapeStringRegexp(key)
    const isPlain = !this.isProcess(parent) && isObjectPrototype(Object.getPrototypeOf(parent.sample ?? {}))
    const sets = new RegExp(
      `\\.${name}\\s*(\\?\\?|\\|\\|)?=[^=]${isPlain ? `|[{,]\\s*${name}\\s*[:,}]` : ''}`,
    )
    return this.allSources().some((source) => sets.test(source))
  }

  private allSources(): string[] {
    if (this.reachable === null) {
      this.reachable = OuterStateSnapshot.of([this.parts.servers, this.parts.clients])
      for (const source of this.reachable?.sources() ?? []) this.sources.add(source)
    }
    return [...this.sources]
  }

  private lookAt(state: unknown, prefix: string, role: string): void {
    if (typeof state !== 'object' || state === null) return
    for (const key of Object.keys(state)) {
      this.fields.add(prefix + key)
      if (role === 'server' && key !== 'env') this.fieldsOfServers.add(prefix + key)
    }
    for (
      let one: object | null = state;
      one !== null && !this.seen.has(one);
      one = Reflect.getPrototypeOf(one)
    ) {
      this.seen.add(one)
      for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(one))) {
        this.fields.add(prefix + key)
        if (typeof value === 'function') this.sources.add(String(value))
      }
    }
  }
}

/** Returns whether a check may have irreversible side effects: on a variable, a mock function, a test's result or a file, or a rejected promise. */
export const canHaveSideEffects = (check: OuterStateSnapshot): boolean =>
  check.mayAssign() ||
  check.functions().some((one) => 'mock' in one) ||
  check.sources().some((source) => SIDE_EFFECT_PATTERN.test(source))

/** Returns whether a check has a loop that altered data could keep from ending. Nothing could interrupt it. */
export const hasUnboundedLoop = (check: OuterStateSnapshot): boolean =>
  check.sources().some((source) => UNBOUNDED_LOOP.test(source))

/** Returns the strings and numeric limits in a check's code. A string counts only if the system's code has it too, because it may be misspelt. */
export function collectAlterationHints(
  check: OuterStateSnapshot,
  system: SystemCode,
): Omit<AlterationHints, 'read'> {
  const sources = check.sources()
  const constants = listConstants(check)
  const texts = new Set([
    ...sources.flatMap(findStringLiterals),
    ...constants.filter((one) => typeof one === 'string'),
  ])
  const numbers = new Set([
    ...sources.flatMap(findNumberLiterals),
    ...constants.filter((one) => typeof one === 'number'),
  ])
  const known = new Map<PropertyPath, boolean>()
  return {
    texts: [...texts]
      .slice(0, 10 * MAX_HINTS)
      .filter((text) => system.hasText(text))
      .slice(0, MAX_HINTS),
    limits: [...numbers].filter((number) => number > 1 && number <= MAX_NUMERIC_HINT).slice(0, MAX_HINTS),
    makesUpItems: true,
    triesTypes: sources.some((source) => TYPE_TEST_PATTERN.test(source)),
    maySet: (path) => known.get(path) ?? known.set(path, system.maySet(path)).get(path)!,
  }
}
