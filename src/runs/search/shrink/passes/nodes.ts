import type { Fault } from '../../../../engine/faults/index.js'
import type { Plan } from '../../../run/index.js'
import { clientIds, serverIds } from '../../../scenario/index.js'
import { addExtraClients } from '../../../scenario/node-ids.js'
import type { ShrinkCandidate } from '../candidate-runner.js'
import type { ShrinkState } from '../shrink-state.js'
import { formatRequest } from '../request-text.js'

/** Returns the new name of a node, if it has one. */
type NodeRenamer = (id: string) => string | undefined

/** Returns a plan with other names for its nodes. Faults and operations of nodes without a new name are omitted. */
function renameNodes(plan: Plan, rename: NodeRenamer): Plan {
  const link = (name: string): string | undefined => {
    const [from, to] = name.split('>').map((id) => rename(id))
    return from !== undefined && to !== undefined ? `${from}>${to}` : undefined
  }
  const { faults, operations, delays, losses, splits, overrides } = plan
  const relinked = <T extends { readonly link: string }>(all: readonly T[]): readonly T[] =>
    all.flatMap((one) => {
      const name = link(one.link)
      return name === undefined ? [] : { ...one, link: name }
    })
  return {
    ...plan,
    faults: faults.flatMap((fault) => renameFaultNodes(fault, rename) ?? []),
    operations: operations.flatMap(({ server: asked, ...operation }) => {
      const client = rename(operation.client)
      const server = asked && rename(asked)
      return client === undefined ? [] : { ...operation, client, ...(server && { server }) }
    }),
    ...(delays && { delays: relinked(delays) }),
    ...(losses && { losses: relinked(losses) }),
    ...(splits && { splits: relinked(splits) }),
    ...(overrides && {
      overrides: overrides.flatMap((override) => {
        const [kind, of, ...rest] = override.stream.split('/')
        const name = kind === 'link' ? link(of) : kind === 'node' || kind === 'disk' ? rename(of) : of
        return name === undefined ? [] : { ...override, stream: [kind, name, ...rest].join('/') }
      }),
    }),
  }
}

/** Returns a fault with other names for its nodes, or undefined if none of them has a new name. */
function renameFaultNodes(fault: Fault, rename: NodeRenamer): Fault | undefined {
  const all = (ids: readonly string[]): string[] => ids.flatMap((id) => rename(id) ?? [])
  if ('node' in fault) {
    const node = rename(fault.node)
    if (node === undefined) return undefined
    if (!('groups' in fault)) return { ...fault, node }
    const [first, second] = fault.groups
    return { ...fault, node, groups: [all(first), all(second)] }
  }
  if ('groups' in fault) {
    const groups = fault.groups.map(all).filter((group) => group.length > 0)
    return groups.length < 2 ? undefined : { ...fault, groups }
  }
  if ('rule' in fault) {
    const { from, to } = fault.rule
    const ends = { from: from && rename(from), to: to && rename(to) }
    if ((from && ends.from === undefined) || (to && ends.to === undefined)) return undefined
    const rule = { ...fault.rule, ...(ends.from && { from: ends.from }), ...(ends.to && { to: ends.to }) }
    return { ...fault, rule }
  }
  if (fault.fault === 'setting') return fault
  const ends = { ...(fault.from && { from: all(fault.from) }), ...(fault.to && { to: all(fault.to) }) }
  return Object.values(ends).some((ids) => ids.length === 0) ? undefined : { ...fault, ...ends }
}

/** Minimises the number of extra clients (`plan.crowd`) by bisection. They are interchangeable, and make every run expensive. */
export async function bisectExtraClients(reduction: ShrinkState): Promise<void> {
  const { parts } = reduction
  for (let least = 0; least < (reduction.plan.crowd ?? 0);) {
    const crowd = Math.floor((least + reduction.plan.crowd!) / 2)
    const left = [...serverIds(parts), ...clientIds(addExtraClients(parts, crowd))]
    const smaller = renameNodes(reduction.plan, (id) => (left.includes(id) ? id : undefined))
    if (!(await reduction.takePlan({ ...smaller, crowd: crowd || undefined }))) least = crowd + 1
  }
}

/** Removes the extra clients (`plan.crowd`) that have no operation left. */
export async function removeIdleExtraClients(reduction: ShrinkState): Promise<void> {
  const { plan, parts } = reduction
  if (plan.crowd === undefined) return
  const ids = clientIds(addExtraClients(parts, plan.crowd)).slice(clientIds(parts).length)
  const used = ids.filter((id) => plan.operations.some(({ client }) => client === id))
  if (used.length === ids.length) return
  const smaller = renameNodes(plan, (id) => (ids.includes(id) ? ids[used.indexOf(id)] : id))
  await reduction.takePlan({ ...smaller, crowd: used.length || undefined })
}

/** Reduces the numbers of servers and clients, if the scenario allows smaller numbers. */
export async function reduceNodeCounts(reduction: ShrinkState): Promise<void> {
  for (const [key, least] of Object.entries(reduction.scenario.shrinks ?? {})) {
    const { parameters } = reduction.current
    for (let value = least; value < (parameters[key] as number); value++)
      if (await tryFewerNodes(reduction, { ...parameters, [key]: value })) break
  }
}

/** Tries a plan with fewer nodes: first by dropping the surplus nodes, then by keeping and renaming the nodes that the plan mentions most. */
async function tryFewerNodes(
  reduction: ShrinkState,
  parameters: ShrinkCandidate['parameters'],
): Promise<boolean> {
  const before = reduction.parts
  const after = reduction.partsWith(parameters)
  const left = new Set([...serverIds(after), ...clientIds(after)])
  const staying: NodeRenamer = (id) => (left.has(id) ? id : undefined)
  const { plan, current } = reduction
  const renamedPlan = (rename: NodeRenamer): Plan => {
    const left = plan.faults.filter((fault) => renameFaultNodes(fault, rename) !== undefined)
    return renameNodes({ ...plan, faults: reduction.completeFaults(left) }, rename)
  }
  const chosen = new Map([
    ...mapMostMentionedNodes(plan, serverIds(before), serverIds(after)),
    ...mapMostMentionedNodes(plan, clientIds(before), clientIds(after)),
  ])
  const { faults } = before
  // If the nemesis targets specific nodes, its faults must not move to other nodes.
  const stays = typeof faults === 'function' && faults.choosesNodes === true
  const plans = [renamedPlan(staying), ...(stays ? [] : [renamedPlan((id) => chosen.get(id))])]
  for (const smaller of plans)
    if (await reduction.take({ ...current, parameters, plan: smaller })) return true
  return false
}

/** Picks the nodes that a plan mentions most often, and maps them in order to the node names of a smaller cluster (`left`). */
function mapMostMentionedNodes(
  plan: Plan,
  ids: readonly string[],
  left: readonly string[],
): [string, string][] {
  const text = JSON.stringify([plan.faults, plan.operations.map(({ client }) => client)])
  const named = (id: string): number => text.split(`"${id}"`).length - 1
  const kept = [...ids].sort((a, b) => named(b) - named(a)).slice(0, left.length)
  return ids.filter((id) => kept.includes(id)).map((id, index) => [id, left[index]])
}

/**
 * Renames the nodes of a plan to n1, n2… and its clients to c1, c2…, in the order in which the plan mentions them, and numbers its
 * operations from 1. Names are kept if operations contain them, such as an order with the name of its client.
 */
export async function normaliseNames(reduction: ShrinkState): Promise<void> {
  const { plan, parts } = reduction
  const operations = plan.operations.map((operation, i) => ({ ...operation, id: i + 1 }))
  await reduction.takePlan({ operations })
  const asked = new Set(extractWords(plan.operations.map(({ input }) => input)))
  for (const ids of [clientIds(parts), ...(hasInterchangeableServers(reduction) ? [serverIds(parts)] : [])]) {
    if (ids.some((id) => asked.has(id))) continue
    const names = mapNamesByFirstMention(reduction, ids)
    await reduction.takeWhole(renameNodes(reduction.plan, (id) => names.get(id) ?? id))
  }
}

/** Returns whether servers are interchangeable, which is assumed if their count can shrink. Otherwise a server may have a special role. */
function hasInterchangeableServers({ scenario, parts }: ShrinkState): boolean {
  const { shrinks = {}, parameters } = scenario
  const { servers, faults } = parts
  if (servers.groups !== undefined || (typeof faults === 'function' && faults.choosesNodes === true))
    return false
  const countOf = (given: typeof parameters): number => scenario.options(given).servers.count
  const most = countOf(parameters)
  return Object.entries(shrinks).some(([key, least]) => countOf({ ...parameters, [key]: least }) < most)
}

function mapNamesByFirstMention({ plan }: ShrinkState, ids: readonly string[]): ReadonlyMap<string, string> {
  const { faults, operations, delays, losses = [], overrides } = plan
  const named = extractWords([
    faults,
    operations.map(({ client }) => client),
    delays,
    losses,
    overrides,
  ]).filter((word) => ids.includes(word))
  return new Map([...new Set([...named, ...ids])].map((id, i) => [id, ids[i]]))
}

function extractWords(data: unknown): readonly string[] {
  return formatRequest(data).match(/\w+/g) ?? []
}
