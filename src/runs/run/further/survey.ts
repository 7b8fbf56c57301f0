/** Runs a plan, and records the data from which the times and durations of additional faults are derived. */
import type { Choice, Settings } from '../../../engine/faults/settings.js'
import { type Micros, type SimNode, toMillis } from '../../../engine/kernel/index.js'
import type { StateChange } from '../../../engine/trace/index.js'
import type { RunSite } from '../fair-phase.js'
import { hostingOf } from '../hosting.js'
import type { Plan } from '../plan.js'
import type { RunResult } from '../run-result.js'
import { simulate, type SimulateOptions } from '../simulate.js'
import type { Subject } from '../subject.js'
import { Happenings } from './happenings.js'

interface Seeded {
  readonly subject: () => Subject
  readonly seed: number
}

/** A change of a process field that holds a word or a boolean, such as a role, a phase or the known leader. The field's name does not matter. */
export interface RoleChange {
  readonly node: string
  /** ms */
  readonly at: number
  readonly field: string
}

export interface Survey {
  readonly result: RunResult
  readonly run: Happenings
  readonly roleChanges: readonly RoleChange[]
  /** The durations of all timers, ms. The key is a client's name, or `server` for all servers together. */
  readonly timers: ReadonlyMap<string, ReadonlySet<number>>
  /** The times at which each node has read its wall clock, ms. Programs have no entry, because they may read it unobserved. */
  readonly readings: ReadonlyMap<string, readonly number[]>
  /** The setting values and rare code paths that the run did not choose. */
  readonly untried: ReadonlyMap<string, readonly Choice[]>
}

/** Runs a plan for its verdict, and optionally its events. To save time, only hosted programs get stack traces, because they may read them. */
export function runNear(
  { subject, seed }: Seeded,
  plan: Plan,
  events: boolean,
  more?: SimulateOptions,
): Promise<RunResult> {
  const one = subject()
  const stacks = hostingOf(one.parts).isIsolated
  return simulate(one, plan, seed, { quiet: true, outsideModel: true, events, stacks, ...more })
}

export async function survey(centre: Seeded, plan: Plan): Promise<Survey> {
  const timers = new Map<string, Set<number>>()
  const readings = new Map<string, number[]>()
  let untried: Survey['untried'] = new Map()
  const observe = ({ world, parts }: RunSite): void => {
    untried = (world.listener.settings as Settings).untried
    const { onSet } = world.timers
    const noteTimer = (node: SimNode, delay: Micros): void => {
      const owner = node.role === 'client' ? node.id : 'server'
      timers.set(owner, (timers.get(owner) ?? new Set<number>()).add(Math.ceil(toMillis(delay))))
      onSet?.(node, delay)
    }
    world.timers.onSet = noteTimer
    for (const { id, clock } of hostingOf(parts).isIsolated ? [] : world.nodes) {
      const times: number[] = []
      const read = clock.read.bind(clock)
      const noteReading = (now: Micros): number => {
        times.push(toMillis(world.now))
        return read(now)
      }
      clock.read = noteReading
      readings.set(id, times)
    }
  }
  const result = await runNear(centre, plan, true, { observe, states: { from: 0, to: Infinity } })
  const roleChanges = roleChangesIn(result.states?.changes ?? [])
  return { result, run: new Happenings(result.trace!), roleChanges, timers, readings, untried }
}

function roleChangesIn(changes: readonly StateChange[]): RoleChange[] {
  const known = new Map<string, string>()
  const found: RoleChange[] = []
  for (const { node, at, fields } of changes)
    for (const [field, text] of Object.entries(fields)) {
      const words = wordsIn(text)
      const before = known.get(`${node} ${field}`) ?? words
      known.set(`${node} ${field}`, words)
      if (words !== before) found.push({ node, at, field })
    }
  return found
}

/** Extracts the words from a formatted state value: the value itself, or the field values of a small object. */
function wordsIn(text: string): string {
  if (/^[a-z][\w -]*$/i.test(text)) return text
  return /^\{[a-z][^[{]*\}$/i.test(text) ? (text.match(/(?<=: )[a-z][\w -]*/gi) ?? []).join() : ''
}
