import { sometimes, type NodeView, type RunView, type Sometimes } from 'seedbed'
import { viewSometimes } from '../primary-backup/sometimes.js'
import type { ChainServer } from './chain-server.js'
import type { Chain } from './messages.js'

/** Makes a state that is reached when a new chain differs from the last one in this way. */
const chainChange = (name: string, is: (after: Chain, before: Chain) => boolean): Sometimes =>
  sometimes(name, () => {
    let before: Chain | undefined
    return {
      kinds: ['view'],
      noted(_node, _kind, { view }: { readonly view: Chain }) {
        const found = before !== undefined && is(view, before)
        before = view
        return found
      },
    }
  })

const tailDied = chainChange('a tail that was taken out', (after, { tail }) => !after.servers.includes(tail))

const middleDied = chainChange('a server that was taken out of the middle', (after, { servers, tail }) =>
  servers.slice(1, servers.indexOf(tail)).some((id) => !after.servers.includes(id)),
)

const extended = chainChange(
  'a server that caught up and became the tail',
  ({ tail }, { servers, tail: old }) => servers.indexOf(tail) > servers.indexOf(old),
)

/**
 * Two servers that believe to be the tail. This is legal, because they belong to different chains, and either the older
 * one has no lease or the newer one has nothing to read yet.
 */
const twoTails = sometimes('two servers that both believe to be the tail', ({ nodes }: RunView) => ({
  changed: ({ process }: NodeView<ChainServer>) =>
    process?.isTail === true &&
    nodes.filter((node) => (node.process as ChainServer | null)?.isTail === true).length > 1,
}))

/** States that a campaign of chain replication must reach to test it well. @internal */
export const chainReplicationSometimes: readonly Sometimes[] = [
  ...viewSometimes,
  tailDied,
  middleDied,
  extended,
  twoTails,
]

/** States that a campaign with reads at all servers must reach as well. @internal */
export const craqSometimes: readonly Sometimes[] = [
  ...chainReplicationSometimes,
  sometimes('a clean read before the tail', () => ({
    kinds: ['clean-read'],
    noted: ({ process }: NodeView<ChainServer>) => !process!.isTail,
  })),
  sometimes('a dirty read that asked the tail', () => ({ kinds: ['dirty-read'], noted: () => true })),
]
