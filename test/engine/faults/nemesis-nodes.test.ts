// @module-tag long
import { describe, expect, it } from 'vitest'
import { at, nemesis, run, scenario, variant, type Trace } from 'seedbed'
import { RandomStreams } from 'seedbed/kernel'
import { type Fault, type NemesisOptions } from 'seedbed/faults'
import { faultKinds } from '../../../src/engine/faults/fault.js'
import { shop } from 'seedbed/scenarios'
import { campaign, recordFailure, shrink } from 'seedbed/search'
import { smallOptions } from '../../runs/run/small.js'
import { linksAmong } from './links-of.js'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
const clients = ['c1', 'c2']
const groups = { payment: 'n3', storage: ['n4', 'n5'] }

const drawn = (options: NemesisOptions): Fault[] =>
  Array.from({ length: 300 }, (_, seed) => {
    const random = new RandomStreams(seed).get('plan/faults')
    const site = { random, duration: 30_000, model: { survives: faultKinds }, servers, clients, groups }
    return nemesis(options)(site)
  }).flat()

const nodesOf = (faults: readonly Fault[]): string[] =>
  [...new Set(faults.flatMap((fault) => ('node' in fault ? fault.node : [])))].sort()

const linksOf = (fault: Fault): string[] => linksAmong([...servers, ...clients], fault)

const crashed = (trace: Trace | null): string[] =>
  [...trace!].filter(({ kind }) => kind === 'crash').map(({ node }) => node!)

describe('nemesis with the options nodes and spare', () => {
  it('targets only the nodes selected by id, group or role, and their links', () => {
    const payment = drawn({ nodes: ['payment'] })
    expect(nodesOf(payment)).toEqual(['n3'])
    for (const fault of payment) for (const link of linksOf(fault)) expect(link.split('>')).toContain('n3')
    expect(new Set(payment.map(({ fault }) => fault))).toEqual(
      // No quorum would be lost with one server: every kind may strike.
      new Set(faultKinds),
    )
    expect(nodesOf(drawn({ nodes: ['storage', 'n1'] }))).toEqual(['n1', 'n4', 'n5'])
    expect(nodesOf(drawn({ nodes: ['client'] }))).toEqual(clients)
    expect(nodesOf(drawn({ nodes: ['server', 'client'] }))).toEqual([...clients, ...servers])
  })

  it('injects no fault into a spared node or its links', () => {
    for (const options of [{ spare: ['n1'] }, { nodes: ['server', 'client'], spare: ['n1'] }]) {
      const faults = drawn(options)
      expect(nodesOf(faults)).not.toContain('n1')
      expect(nodesOf(faults)).toContain('n2')
      for (const fault of faults)
        for (const link of linksOf(fault)) expect(link.split('>')).not.toContain('n1')
    }
  })

  it('never kills all clients permanently', () => {
    for (let seed = 0; seed < 100; seed++) {
      const random = new RandomStreams(seed).get('plan/faults')
      const site = { random, duration: 30_000, model: { survives: faultKinds }, servers, clients }
      const killed = nemesis({ only: ['kill'], nodes: ['client'] })(site)
      expect(nodesOf(killed).length).toBe(1)
    }
  })

  const wrong: [NemesisOptions, string][] = [
    [
      { nodes: ['paymnt'] },
      'nemesis.nodes[0]: "paymnt" is not a node or group of this run; did you mean "payment"? (allowed: payment, storage, server, client, n1, n2, n3, n4, n5, c1, c2)',
    ],
    [{ spare: ['n1', 'n9'] }, 'nemesis.spare[1]: "n9" is not a node or group of this run'],
    [
      { nodes: ['n1', 'n2'], spare: ['n2'] },
      'nemesis.spare[0]: "n2" is in nemesis.nodes too; a node is either chosen or spared',
    ],
    [
      { nodes: ['n3'], spare: ['payment'] },
      'nemesis.spare: it spares every node that faults could target (n3)',
    ],
    [{ nodes: [] }, 'nemesis.nodes must be an array of node names, such as ["n1", "client"], but got []'],
    [
      { spare: 'n1' as never },
      'nemesis.spare must be an array of node names, such as ["n1", "client"], but got "n1"',
    ],
  ]
  it.each(wrong)('rejects the options %j', (options, message) => {
    expect(() => drawn(options)).toThrow(message)
  })
})

describe('faults that target selected nodes in a run', () => {
  it('can crash only one service while another nemesis drops messages on all links', async () => {
    const faults = [nemesis({ only: ['crash'], nodes: ['payment'] }), nemesis({ only: ['loss'] })]
    const troubled = variant(shop, { name: 'troubled', faults })
    let crashes = 0
    const lossy = new Set<string>()
    for (let seed = 0; seed < 10; seed++) {
      const { verdict, trace, plan } = await run(troubled, { seed, trace: true })
      expect(verdict).toBe('pass')
      expect(crashed(trace).every((node) => node === 'n3')).toBe(true)
      crashes += crashed(trace).length
      for (const fault of plan.faults) for (const link of linksOf(fault)) lossy.add(link)
    }
    expect(crashes).toBeGreaterThan(5)
    expect(lossy).toContain('n1>n2')
  })

  it('accept group and role names in at()', async () => {
    const faults = [at(100).crash('storage').until(200), at(300).partition(['client'], ['server']).until(400)]
    const parts = { ...smallOptions, servers: { ...smallOptions.servers, groups: { storage: ['n2', 'n3'] } } }
    const { plan, verdict } = await run(scenario({ name: 'by-hand', ...parts, faults }), { seed: 1 })
    expect(verdict).toBe('pass')
    expect(plan.faults).toEqual([
      { at: 100, fault: 'crash', node: 'n2', until: 200 },
      { at: 100, fault: 'crash', node: 'n3', until: 200 },
      {
        at: 300,
        fault: 'partition',
        shape: 'custom',
        groups: [
          ['c1', 'c2'],
          ['n1', 'n2', 'n3'],
        ],
        until: 400,
      },
    ])
    const misspelt = scenario({ name: 'by-hand', ...parts, faults: [nemesis(), at(100).crash('storrage')] })
    await expect(run(misspelt, { seed: 1 })).rejects.toThrow(
      'faults[1].node: "storrage" is not a node of this run; did you mean "storage"? (allowed: storage, server, client, n1, n2, n3, c1, c2)',
    )
  })

  it('leave a quorum alive when random kills are combined with a scheduled kill', async () => {
    const faults = [at(100).kill('n1'), nemesis({ only: ['kill'] }), nemesis({ only: ['kill'] })]
    const five = { ...smallOptions, servers: { ...smallOptions.servers, count: 5 } }
    const killed = new Set<number>()
    for (let seed = 0; seed < 20; seed++) {
      const { plan, verdict } = await run(scenario({ name: 'killing', ...five, faults }), { seed })
      expect(verdict).toBe('pass')
      killed.add(nodesOf(plan.faults).length)
    }
    expect([...killed]).toEqual([2])
  })

  it('keep their targets when a failure is shrunk to fewer servers', async () => {
    const steady = {
      name: 'steady',
      monitor: () => ({
        changed: ({ id, up }: { id: string; up: boolean }) => (up ? undefined : `${id} is down`),
      }),
    }
    const shrinking = (nodes: readonly string[]) =>
      scenario({
        name: 'shrinking',
        parameters: { servers: 5 },
        shrinks: { servers: 2 },
        build: ({ servers: count }) => ({
          ...smallOptions,
          servers: { count, process: smallOptions.servers.process },
          faults: nemesis({ only: ['crash'], nodes }),
          checks: [steady],
        }),
      })
    const smallest = async (nodes: readonly string[]) => {
      const of = shrinking(nodes)
      const { failures } = await campaign(of, { seeds: 5 })
      const { failure } = (await shrink(await recordFailure(of, { seed: failures[0].seed }), of))!
      return [failure.parameters.servers, nodesOf(failure.plan.faults).join()]
    }
    expect(await smallest(['n4'])).toEqual([4, 'n4'])
    expect(await smallest(['server'])).toEqual([2, expect.stringMatching(/^n[12]$/)])
  })

  it('cannot use a group that has an unknown server or the name of a node', () => {
    const grouped = (groups: object) => () =>
      scenario({ name: 'grouped', ...smallOptions, servers: { ...smallOptions.servers, groups } as never })
    expect(grouped({ payment: 'n7' })).toThrow(
      'scenario "grouped": servers.groups.payment: "n7" is not a server; did you mean "n1"? (allowed: n1, n2, n3)',
    )
    expect(grouped({ c1: 'n1' })).toThrow(
      'scenario "grouped": servers.groups.c1: "c1" is already the name of a node',
    )
  })
})
