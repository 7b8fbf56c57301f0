import { type Env, type NodeId, run, scenario, story, workloadOf } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import {
  commitSafety,
  Records,
  transactionClient,
  type RecordsWork,
  type WorkMessage,
} from 'seedbed/protocols/atomic-commit'
import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import type { HeuristicCoordinator } from '../xa/heuristic-coordinator.js'
import type { XaParticipant } from '../xa/xa-participant.js'
import { describe, expect, it } from 'vitest'
import { Lab, type Behaviour } from '../../../test/lab.js'

const resource = () => new Records()
const works: RecordsWork[] = [{ add: { a: 1 } }, { add: { a: 2 } }]
const branches = works.map((work, i) => ({ participant: `n${i + 2}`, work }))

/** A client that asks once. */
const asks: Behaviour = (env: Env<WorkMessage>) => ({
  start: () => env.send('n1', { type: 'open', request: 1 }),
  receive(message: WorkMessage) {
    if (message.type !== 'opened') return
    env.send('n1', { type: 'requestCommit', transaction: message.transaction, branches })
  },
})

/** Two participants in doubt, since the coordinator is gone when their votes come in; it is back after 600 ms. */
async function abandoned(seed: number): Promise<Story> {
  const server = twoPhaseCommit({ resource, heuristicAfter: 3 }) as Behaviour
  const processes = new Map<NodeId, unknown>()
  const kept: Behaviour = (env) => {
    const process = server(env)
    processes.set(env.id, process)
    return process
  }
  const lab = new Lab({ n1: kept, n2: kept, n3: kept, c1: asks }, { seed })
  lab.crash(6.5, 'n1', 600)
  // Their own crashes make no difference.
  lab.crash(500, 'n2', 510)
  await lab.run(1_500)
  const notes = lab.events('note').map(({ node, payload }) => ({ node: node!, ...(payload as Noted) }))
  return { lab, notes, processes }
}

interface Noted {
  readonly kind: string
  readonly data: { readonly outcome?: string; readonly participant?: string; readonly mixed?: boolean }
}

interface Story {
  readonly lab: Lab
  readonly notes: readonly (Noted & { readonly node: NodeId })[]
  readonly processes: ReadonlyMap<NodeId, unknown>
}

describe('in-doubt XA participants that decide heuristically', () => {
  it('report the decision to the restarted coordinator, and forget it after an operator has seen the report', async () => {
    const mixed = new Set<boolean>()
    for (const seed of [1, 2, 3, 4]) {
      const { notes, processes } = await abandoned(seed)
      const coordinator = processes.get('n1') as HeuristicCoordinator
      for (const id of ['n2', 'n3']) {
        const told = notes.filter(({ node, kind }) => node === id && kind.startsWith('heuristic'))
        const { outcome } = told[0].data
        expect(told.map(({ kind }) => kind).filter((kind) => kind !== 'heuristic-recovered')).toEqual([
          'heuristic',
          'heuristic-forgotten',
        ])
        // Nothing was decided before the crash, so it was decided to abort.
        const [report] = notes.filter(
          ({ kind, data }) => kind === 'heuristic-reported' && data.participant === id,
        )
        expect(report.data.mixed).toBe(outcome === 'commit')
        const seen = notes.findIndex(({ kind, data }) => kind === 'heuristic-seen' && data.participant === id)
        expect(seen).toBeLessThan(notes.indexOf(told.at(-1)!))
        expect([...coordinator.reports.values()].find(({ participant }) => participant === id)?.code).toBe(
          outcome === 'commit' ? 'XA_HEURCOM' : 'XA_HEURRB',
        )
        const participant = processes.get(id) as XaParticipant
        expect([participant.rm.recover(), (participant.resource as Records).values.get('a')]).toEqual([
          [],
          outcome === 'commit' ? works[id === 'n2' ? 0 : 1].add!.a : undefined,
        ])
        mixed.add(report.data.mixed!)
      }
    }
    expect(mixed.size).toBe(2)
  })

  it('write only to the log of the resource manager', async () => {
    const { lab } = await abandoned(1)
    const disk = lab.disks.get('n2')!
    expect(disk.recover('xa').map((record) => (record as { type: string }).type)).toEqual([
      'started',
      'prepared',
      'heuristic',
      'started',
      'forgotten',
    ])
    expect(disk.recover('participant')).toEqual([])
  })
})

describe('twoPhaseCommit with heuristicAfter', () => {
  it.each([
    [{ heuristicAfter: 0 }, 'heuristicAfter must be an integer of at least 1, or null'],
    [
      { heuristicAfter: 2, presumes: 'abort' as const },
      "presumes is 'abort'; with heuristicAfter it must be null",
    ],
    [{ heuristicAfter: 2, colocated: true }, 'colocated is true; with heuristicAfter it must be false'],
  ])('rejects the options %j', (options, message) => {
    expect(() => twoPhaseCommit({ resource, ...options })).toThrow(message)
  })
})

it('an XA participant ignores a late copy of work that it has voted on before a restart', async () => {
  const servers = twoPhaseCommit({ resource, heuristicAfter: 4, initiator: 'participant' })
  const repeatingWork = (env: Env<any>): Env<any> => {
    const send = (to: NodeId, message: { readonly prepares?: unknown }): void => {
      env.send(to, message)
      if (message.prepares) void env.sleep(300).then(() => env.send(to, message))
    }
    return Object.create(env, { send: { value: send } }) as Env<any>
  }
  const late = scenario({
    name: 'late-work',
    servers: { count: 3, process: (env: Env<any>): any => createProcess(servers, repeatingWork(env)) },
    clients: { count: 1, process: transactionClient(), workload: workloadOf(() => branches) },
    duration: 1000,
    checks: commitSafety,
  })
  const script = story(late, async (sim) => {
    await sim.ask('c1', branches)
    await sim.advance(100)
    sim.crash('n2')
    sim.restart('n2')
    await sim.advance(500)
    return sim.node('n2').process.resource.values.get('a')
  })
  expect(await run(script, { seed: 1 })).toMatchObject({ verdict: 'pass', returned: 1 })
})
