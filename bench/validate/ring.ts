import { Ring } from 'seedbed/protocols/quorum-store'
import type { RangeMove } from '../../protocols/quorum-store/ring.js'
import { sampleStandardDeviation } from 'simple-statistics'
import { type Estimate, meanOf, type Row, type Section, table } from './section.js'

/** Measures how evenly consistent hashing distributes keys, and how many move when a server joins. */
export async function ringSection(): Promise<Section> {
  const rows = [1, 16, 128].flatMap((virtualNodes) =>
    [5, 20].map((nodes): Row => {
      const deviation = deviationOfShares(nodes, virtualNodes)
      return {
        what: `${nodes} servers, ${virtualNodes} ${virtualNodes === 1 ? 'point' : 'points'} each`,
        published: Math.sqrt((nodes - 1) / (nodes * virtualNodes + 1)),
        measured: deviation,
        sample: `${(RINGS * nodes).toLocaleString('en')} shares`,
        within: 0.1,
      }
    }),
  )
  return {
    title: 'Consistent hashing: balance and movement',
    body: [
      balanceText,
      table(rows, '', 3, 'expected'),
      movementText,
      table(movementRows(), '', 3, 'expected'),
    ].join('\n\n'),
  }
}

const RINGS = 400

const CIRCLE = 2 ** 32

const balanceText = `Each of n servers has v points on a ring, and the part of the ring before each of them. With random points, the share of a server has the mean 1/n, and a
standard deviation of √((n−1)/(nv+1)) of that. Shares are measured on the ring itself, without keys, for ${RINGS} rings. Bound: 10 %.`

const movementText = `**A server joins n others.** It takes over 1/(n+1) of the keys, and nothing moves between the others. With three replicas of each key, 3/(n+1) of the keys get another list of replicas.
128 points each. Bound: 3 %.`

const ringOf = (name: string, nodes: number, virtualNodes: number): Ring =>
  Array.from({ length: nodes }, (_, i) => `${name}.${i}`).reduce(
    (ring, node) => ring.with(node),
    new Ring({ virtualNodes }),
  )

const partOf = ({ after, upTo }: RangeMove): number => ((upTo - after + CIRCLE) % CIRCLE || CIRCLE) / CIRCLE

const sum = (moves: readonly RangeMove[]): number => moves.reduce((all, move) => all + partOf(move), 0)

/** Returns the standard deviation of the shares, in units of the mean share. */
function deviationOfShares(nodes: number, virtualNodes: number): Estimate {
  const shares = Array.from({ length: RINGS }, (_, i) => {
    const ring = ringOf(`ring${i}`, nodes, virtualNodes)
    const moves = new Ring({ virtualNodes }).moves(ring, 1)
    return ring.nodes.map((node) => nodes * sum(moves.filter(({ to }) => to[0] === node)))
  }).flat()
  const value = sampleStandardDeviation(shares)
  const half = (1.96 * value) / Math.sqrt(2 * shares.length)
  return { value, low: value - half, high: value + half }
}

function movementRows(): Row[] {
  return [5, 20].flatMap((nodes) =>
    [1, 3].map((replicas): Row => {
      const moved: number[] = []
      for (let i = 0; i < RINGS; i++) {
        const before = ringOf(`ring${i}`, nodes, 128)
        const newcomer = `newcomer${i}`
        const moves = before.moves(before.with(newcomer), replicas)
        if (moves.some(({ to }) => !to.includes(newcomer))) throw new Error('others have moved too')
        moved.push(sum(moves))
      }
      return {
        what: `${nodes} servers, ${replicas === 1 ? 'one replica' : 'three replicas'}`,
        published: replicas / (nodes + 1),
        measured: meanOf(moved),
        sample: `${RINGS} rings`,
        within: 0.03,
      }
    }),
  )
}
