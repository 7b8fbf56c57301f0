/** Runs plans in which servers have their own contents of outer variables, and their own call of `build`. */
import { actingTurn } from '../../../engine/kernel/active-turn.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { createProcess, type Env, type ProcessFactory } from '../../../engine/kernel/index.js'
import type { Turn } from '../../../engine/kernel/turn.js'
import type { Plan, RunResult } from '../../run/index.js'
import { run } from '../../run/run.js'
import { withExemption } from '../../run/run-record.js'
import { withExternals } from '../../scenario/external.js'
import type { Parameters, Scenario, ScenarioOptions } from '../../scenario/index.js'
import { listSharingServers } from '../reflection/server-state.js'
import type { Slot } from '../reflection/slots.js'
import type { StateCopies, StateCopy } from './state-copies.js'

/** Who gets a copy: nobody, all servers together, each server, or each start of a server. Clients and checks always have the main one. */
export type CopyOwner = 'nobody' | 'all' | 'server' | 'start'

export interface SeparateRunOptions {
  readonly hasChecks?: boolean
  readonly trace?: boolean
  /** The number of events after which the run ends. */
  readonly events?: number
  /** Selects the slots that belong to a copy. The others are shared. Default: all. */
  readonly isSeparate?: (slot: Slot) => boolean
  /** Receives the factory of each copy before it is used. */
  readonly watch?: (factory: ProcessFactory) => void
}

/** The number of attempts at one run. A run that changes a slot for the first time is repeated. */
const MAX_ATTEMPTS = 8

/** Ends the test for shared state when its budget is used up. */
export class CopiesExhausted extends Error {}

export class SeparateRuns {
  constructor(
    private readonly scenario: Scenario,
    private readonly parameters: Parameters,
    readonly copies: StateCopies,
  ) {}

  /** @throws CopiesExhausted */
  async run(
    { seed, plan }: { readonly seed: number; readonly plan: Plan },
    owner: CopyOwner,
    options: SeparateRunOptions = {},
  ): Promise<RunResult> {
    const { parameters, copies } = this
    const own = withExemption(this.scenario, 'altered-system')
    const scenario =
      owner === 'nobody' ? own : { ...own, options: (given: Parameters) => this.build(given, owner, options) }
    const { trace = false, isSeparate } = options
    const makeRun = (): Promise<RunResult> =>
      run(scenario, { seed, parameters, plan, outsideModel: true, trace, quiet: true })
    for (let attempt = 0; attempt < MAX_ATTEMPTS && !copies.isExhausted; attempt++) {
      const result = await copies.attend(makeRun, isSeparate)
      if (result !== undefined) return result
    }
    throw new CopiesExhausted()
  }

  private build(parameters: Parameters, owner: CopyOwner, options: SeparateRunOptions): ScenarioOptions {
    const { hasChecks = true, events, watch } = options
    const services: unknown[] = []
    const build = (): ScenarioOptions => withExternals(services, () => this.scenario.options(parameters))
    const parts = build()
    const sharing = listSharingServers(parts)
    const owners = new Map<string, { readonly factory: ProcessFactory; readonly copy: StateCopy }>()
    const toKey = (id: string): string => (owner === 'all' && sharing.includes(id) ? '' : id)
    const onActing: Turn['onActing'] = (node) =>
      this.copies.use(node ? owners.get(toKey(node.id))?.copy : undefined)
    const process = (env: Env): object => {
      if (!sharing.includes(env.id)) return createProcess(parts.servers.process, env)
      const turn = actingTurn()!
      // One plan may be simulated several times.
      if (turn.onActing !== onActing) owners.clear()
      turn.onActing = onActing
      const key = toKey(turn.node!.id)
      outsideHandlers(() => {
        if (owner === 'start' || !owners.has(key)) {
          onActing(null)
          owners.set(key, { factory: build().servers.process, copy: new Map() })
          watch?.(owners.get(key)!.factory)
        }
        onActing(turn.node)
      })
      return createProcess(owners.get(key)!.factory, env)
    }
    return {
      ...parts,
      servers: { ...parts.servers, process: Object.assign(process, parts.servers.process) },
      ...(!hasChecks && { checks: [], sometimes: [] }),
      ...(events && { limits: { events } }),
    }
  }
}
