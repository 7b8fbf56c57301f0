import { adapted, type ProcessFactory } from 'seedbed'
import { Records } from 'seedbed/protocols/atomic-commit'
import { paxosCommit } from 'seedbed/protocols/paxos-commit'
import { paxosCommitMutants } from '../../../protocols/paxos-commit/mutants.js'
import { explorable, type Sizes } from 'seedbed/explore'
import { type CommitSize, commitSizes, commitWorld, variantsOf } from './commit-world.js'

type Size = CommitSize | 'f' | 'ballots'

const name = 'paxos-commit'

function model(mistaken: ProcessFactory | undefined, { f, ballots, ...sizes }: Sizes<Size>) {
  const process = adapted(paxosCommit({ resource: () => new Records(), f }), mistaken)
  const timers = { 'takeover/*': { total: ballots }, 'told/*': { total: 0 } }
  return commitWorld({ name, process, others: 2 * f + 1, timers }, sizes)
}

/** The processes of Paxos Commit, without the messages that inform acceptors of an outcome they do not need. */
export const paxosCommitWorld = explorable({
  name,
  summary: 'the processes of Paxos Commit: one transaction, every order of messages, ballots and crashes',
  parameters: {
    ...commitSizes,
    n: { ...commitSizes.n, byDefault: 1 },
    f: { byDefault: 1, least: 0, most: 2, meaning: 'acceptors that may fail, of 2f + 1' },
    ballots: {
      byDefault: 0,
      least: 0,
      most: 3,
      meaning: 'number of ballots that acceptors start',
    },
  },
  variants: variantsOf<'f' | 'ballots'>(paxosCommitMutants, model),
  model: (sizes) => model(undefined, sizes),
})
