import { type NodeView, type Sometimes } from 'seedbed'
import { readingSometimes } from 'seedbed/protocols/view'
import { compareBallots } from './messages.js'
import { registersOn } from './paxos-view.js'
import type { Paxos } from './paxos.js'
import { noted } from '../common/noted.js'

/** Two proposers at the same time, while neither knows a decision. */
const duel = readingSometimes('two proposers in a duel', (run) => {
  const proposing = (node: NodeView, register: string): Paxos | null => {
    const paxos = registersOn(node).get(register) as Paxos | undefined
    return paxos !== undefined && paxos.chosen === null && paxos.promises?.size > 0 ? paxos : null
  }
  return {
    changed: (node) =>
      [...registersOn(node).keys()].some((register) => {
        const one = proposing(node, register)
        if (one === null || one.promised.node !== node.id) return false
        return run.nodes.some((other) => {
          const two = other.id === node.id ? null : proposing(other, register)
          return two !== null && compareBallots(two.promised, one.promised) > 0
        })
      }),
  }
})

/** States that a campaign of Paxos must reach for adequate coverage. @internal */
export const paxosSometimes: readonly Sometimes[] = [
  duel,
  noted("a proposer went on with another's value", 'value-adopted'),
  noted('a ballot was refused', 'ballot-refused'),
  noted('a read was answered before anything was chosen', 'read-nothing'),
  noted('a server that had missed the decision was told', 'late-server-told'),
  noted('a client learned that it had lost', 'lost'),
]
