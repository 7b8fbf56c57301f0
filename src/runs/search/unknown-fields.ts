/**
 * Finds the fields that a user's check reads, and that no process has. Such a check often passes for ever. The checks get proxies for this, which
 * could change their results. The proxies also find the mistakes of `Misuses`. So these runs are separate, and their verdicts are ignored.
 */
import type { Check, Monitor, NodeView, RunView } from '../../checks/check/index.js'
import { drawPlan } from '../run/plan.js'
import { simulate } from '../run/simulate.js'
import type { Mutant, Parameters, Scenario } from '../scenario/index.js'
import type { UnknownField } from './campaign-result.js'
import { Misuses, NODE, readerOf } from './misuses.js'
import { OuterState } from './verify/outer-state.js'
import { subjectOf } from '../run/subject.js'
import { hostingOf } from '../run/hosting.js'

/** The largest number of runs that wait for a process to get a field. */
const MOST_RUNS = { processes: 20, programs: 2 }

/** Fields that JavaScript and test runners look for in any object. */
const PROBED = new Set(['then', 'toJSON'])

interface Code {
  readonly parameters?: Parameters
  readonly mutant?: Mutant
}

/** Makes one run, and more while a field is missing. @internal */
export async function findUnknownFields(
  scenario: Scenario,
  options: Code,
  ofCampaign?: OuterState,
): Promise<UnknownField[]> {
  const { parts } = subjectOf(scenario, options)
  const { isIsolated } = hostingOf(parts)
  const search = (): Promise<UnknownField[]> => searchRuns(scenario, options, isIsolated)
  // A test may collect values in its checks, and expects them once for each seed.
  const outer =
    !isIsolated && parts.checks.some(isHandWritten)
      ? (ofCampaign ?? OuterState.latest(scenario, options.parameters))
      : undefined
  return outer?.withoutChanges(search) ?? search()
}

async function searchRuns(scenario: Scenario, options: Code, isIsolated: boolean): Promise<UnknownField[]> {
  const reads = new Reads()
  const most = MOST_RUNS[isIsolated ? 'programs' : 'processes']
  for (let seed = 0; seed === 0 || (seed < most && reads.unknown().length > 0); seed++) {
    const subject = subjectOf(scenario, options)
    const { parts } = subject
    const checks = parts.checks
      .filter((check) => mayReadFields(check) || (!isIsolated && isHandWritten(check)))
      .map((check) => reads.watched(check))
    if (checks.length === 0) break
    const watched = { ...subject, parts: { ...parts, checks, sometimes: [] } }
    await simulate(watched, drawPlan(parts, seed), seed, { quiet: true }).catch(() => undefined)
  }
  return reads.unknown()
}

/** Selects the checks that can reach a process. Most scenarios of programs have none, and need no further run. */
function mayReadFields(check: Check): boolean {
  return (
    check.baseline === undefined &&
    (check.readsNodes === true || /\bprocess\b/.test(check.monitor.toString()))
  )
}

/** Selects the objects `{ name, monitor }` of the user. Ready checks know their line, and those of protocols have a kind. */
const isHandWritten = ({ name, kind, origin, baseline }: Check): boolean =>
  (kind ?? origin ?? baseline) === undefined && name !== 'recovers'

/** The first argument of the hooks that get no node. */
const GIVEN: Readonly<Record<string | symbol, string | undefined>> = {
  sent: 'a message',
  received: 'a message',
  end: 'the end of the run',
}

interface Miss {
  readonly check: string
  /** Such as `leads` or `exports.stock`. */
  readonly path: string
  /** Undefined unless the user's own code has read it. */
  readonly place: string | undefined
}

class Reads {
  private readonly misses = new Map<string, Miss>()
  /** The paths that a process has had, or that its methods assign. */
  private readonly known = new Set<string>()
  /** The checks that have read an existing field. */
  private readonly informed = new Set<string>()
  private readonly fieldsOfServers = new Set<string>()
  private readonly sources = new Set<string>()
  /** By the name of their check. The checks of protocols have none, because deep proxies are slow. */
  private readonly misuses = new Map<string, Misuses>()
  private readonly seen = new WeakSet<object>()

  watched(check: Check): Check {
    if (check.kind === undefined && !this.misuses.has(check.name))
      this.misuses.set(check.name, new Misuses(check.name))
    return { ...check, name: check.name, monitor: (run) => this.monitorOf(check, run) }
  }

  unknown(): UnknownField[] {
    const sentences = [...this.misuses.values()].flatMap((misuses) => misuses.sentences())
    return [...this.unknownOfProcesses(), ...sentences.map((message) => ({ message, isBlind: false }))]
  }

  private unknownOfProcesses(): UnknownField[] {
    return [...this.misses.values()].flatMap(({ check, path, place }) => {
      if (place === undefined || this.known.has(path) || this.isAssigned(path)) return []
      const others = [...this.fieldsOfServers].slice(0, 12).join(', ')
      const message =
        `the check ${check} reads "${path}" at ${place}, and no process has had this field${others && ` (servers have: ${others})`}. ` +
        'Correct the name, or give the field a value when the process is created'
      return { message, isBlind: !this.informed.has(check) }
    })
  }

  /** A field that only a bug would set never exists in a correct system. An assignment in a method of the process, or in the file of a program, shows that the name is right. */
  private isAssigned(path: string): boolean {
    const name = path.replace(/^exports\./, '').replace(/\W/g, '\\$&')
    const assignment = new RegExp(`\\.${name}\\s*(\\?\\?|\\|\\|)?=[^=]`)
    return [...this.sources].some((source) => assignment.test(source))
  }

  private monitorOf(check: Check, run: RunView): Monitor {
    const spy = this.spyOf(check.name)
    const misuses = this.misuses.get(check.name)
    const viewOf = (node: NodeView): NodeView => {
      const get = (_: object, key: string | symbol): unknown => {
        if (key === 'process') return spy(node.process, '')
        return key === 'readDisk' && misuses ? diskOf(node, misuses) : bound(node, key)
      }
      const view = new Proxy<NodeView>(node, { get })
      return misuses?.own(view, NODE) ?? view
    }
    const views = new Map(run.nodes.map((node) => [node, viewOf(node)]))
    const monitor = check.monitor(
      Object.create(run, {
        nodes: { value: [...views.values()] },
        spy: { value: misuses && ((moment: object) => misuses.own(moment, 'the moment')) },
      }) as RunView,
    )
    return new Proxy<Monitor>(
      {},
      {
        get: (_, key) => {
          const hook = bound(monitor, key) as ((...given: unknown[]) => unknown) | undefined
          if (typeof hook !== 'function' && key !== 'changed') return hook
          return (first: NodeView<object>, ...rest: unknown[]) => {
            const what = Object.hasOwn(GIVEN, key) ? GIVEN[key] : undefined
            const given = what && misuses ? misuses.own(first, what) : (views.get(first) ?? first)
            const result = hook?.(given, ...rest.map((one) => misuses?.data(one, 'data') ?? one))
            if (key === 'changed') this.look(first)
            return result
          }
        },
      },
    )
  }

  /** Returns a function that gives a process, or the exports of a program, a proxy that records reads. */
  private spyOf(check: string): (value: unknown, prefix: string) => unknown {
    const proxies = new WeakMap<object, object>()
    const misuses = this.misuses.get(check)
    const spy = (value: unknown, prefix: string): unknown => {
      if (typeof value !== 'object' || value === null) return value
      const get = (_: object, key: string | symbol): unknown => {
        if ((key === 'exports' || key === 'view') && isProgram(value) && key in value)
          return spy(value[key], `${key}.`)
        if (typeof key === 'symbol' || PROBED.has(key)) return bound(value, key)
        const path = prefix + key
        if (key in value) {
          this.known.add(path)
          this.informed.add(check)
        } else if (!this.misses.has(`${check} ${path}`))
          this.misses.set(`${check} ${path}`, { check, path, place: readerOf(new Error()) })
        const field = bound(value, key)
        if (misuses === undefined || key in Object.prototype) return field
        if (typeof field !== 'function') return misuses.data(field, path)
        if (misuses.isOpen(`${path}()`))
          misuses.suspect(
            `${path}()`,
            new Error(),
            `reads the method ${path}`,
            'It never calls it, and a function counts as true',
          )
        return (...given: unknown[]): unknown => (
          misuses.withdraw(`${path}()`),
          Reflect.apply(field, value, given)
        )
      }
      if (!proxies.has(value) && isProgram(value))
        this.sources.add((value as { readSource?(): string }).readSource?.() ?? '')
      if (!proxies.has(value)) proxies.set(value, new Proxy(value, { ...misuses?.changes('a process'), get }))
      return proxies.get(value)
    }
    return spy
  }

  /** Records the fields of a node after one of its events. */
  private look({ process, role }: NodeView<object>): void {
    if (process === null) return
    if (!isProgram(process)) return this.lookAt(process, '', role)
    // A check may look for these fields at all nodes, also at clients and simulated servers.
    for (const key of ['exports', 'view']) if (key in process) this.known.add(key)
    this.lookAt(process.exports, 'exports.', role)
    this.lookAt(process.view, 'view.', role)
  }

  private lookAt(state: unknown, prefix: string, role: string): void {
    if (typeof state !== 'object' || state === null) return
    for (const key of Object.keys(state)) {
      this.known.add(prefix + key)
      if (role === 'server' && key !== 'env') this.fieldsOfServers.add(prefix + key)
    }
    for (
      let one: object | null = state;
      one !== null && !this.seen.has(one);
      one = Reflect.getPrototypeOf(one)
    ) {
      this.seen.add(one)
      for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(one))) {
        this.known.add(prefix + key)
        if (typeof value === 'function') this.sources.add(String(value))
      }
    }
  }
}

/** Returns `readDisk` of a node. It reports a check whose files are all empty, because their names may be misspelt. */
function diskOf(node: NodeView, misuses: Misuses): NodeView['readDisk'] {
  return <R>(file: string) => {
    const records = node.readDisk<R>(file)
    if (records.length > 0) misuses.withdraw('disk')
    if (misuses.isOpen('disk'))
      misuses.suspect('disk', new Error(), `reads "${file}"`, 'No node has written this file')
    return records
  }
}

const isProgram = (process: object): process is { readonly exports: unknown; readonly view?: unknown } =>
  'loadedModules' in process && 'exports' in process

/** Reads a field. A method gets the object itself, because private fields cannot be read through a proxy. */
function bound(object: object, key: string | symbol): unknown {
  const value: unknown = Reflect.get(object, key)
  return typeof value === 'function' && key !== 'constructor' && !Object.isFrozen(object)
    ? value.bind(object)
    : value
}
