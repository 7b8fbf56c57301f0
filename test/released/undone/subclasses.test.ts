import { expect, it } from 'vitest'
import { MultiPaxos, multiPaxos } from 'seedbed/protocols/multi-paxos'
import { kv, Raft, raft } from 'seedbed/protocols/raft'
import type { Env } from 'seedbed'
import { violationsOf } from './store.js'

/** The members that 2834dd13 has and 22554bad has not. */
const OF_RAFT = `recovering lostLog admitted writeRecovery beginRecovery beginQuestion askForRecovery
  handleRecovery handleRecoveryReply continueRecovery endRecovery reportedEnd knownVoters logEnd
  mayStand joined whyInvalid awaitProgress progressOf checkProgress firstMembers replacedEntries
  largeSent replacedAt isLargeFrom entriesFrom isTinyFrom measure canSend sentLarge placeOf
  isWellFormed refusesUnfit`
const OF_MULTI_PAXOS = `receiveExtension whyInvalidChange refuseCommand recoveryRound admitted beginRecovery beginRound
  askForRecovery abstainsFrom handleRecovery needs handleRecoveryReply endRound witnesses rejoin
  replacedValues keepReplaced learnFrom underWay transfers largeFrom sendBulk isLarge handleOffer
  fetchPiece handleFetch contentAt handlePiece watchTransfers checkTransfers prolongBallot
  handlePreparing firstMembers saveApplied`

const options = { stateMachine: kv, snapshotThreshold: 3 }

it.each([
  ['Raft', raft, OF_RAFT],
  ['MultiPaxos', multiPaxos, OF_MULTI_PAXOS],
] as const)(
  '%s works beside fields with the names of later members, and leaves them alone',
  async (_, log, names) => {
    const fields = Object.fromEntries(names.split(/\s+/).map((name) => [name, true]))
    const create = log(options) as (env: Env) => object
    let last = {}
    expect(await violationsOf((env: Env) => (last = Object.assign(create(env), fields)))).toEqual([])
    expect({ ...last }).toMatchObject(fields)
  },
)

it('a subclass of 1.0 compiles and runs with its own members', async () => {
  class WithStatus extends Raft {
    private recovering = true
    joined = 0
    measure(): boolean {
      return this.recovering
    }
    mayStand(): void {}
  }
  expect(await violationsOf(raft(options, WithStatus))).toEqual([])
})

it('a subclass of 1.1 reads, writes and overrides the protected members', async () => {
  const seen = new Set<unknown>()
  class SkipsRecovery extends Raft {
    override start(): void {
      super.start()
      this.admitted()
    }
    protected override askForRecovery(): void {
      seen.add(this.recovering?.isLast)
      this.recovering = undefined
    }
  }
  expect(await violationsOf(raft(options, SkipsRecovery))).toEqual([])
  expect([...seen]).toEqual([false])
})

it('a subclass has its own timers, messages and files with later names', async () => {
  function useNames(env: Env): void {
    env.disk.append('recovery', { starts: 1 })
    for (const type of ['recovery', 'recoveryReply', 'transfers', 'offer', 'fetch', 'piece', 'preparing']) {
      env.setTimer(type, 500)
      env.send(env.peers[0], { type })
    }
  }
  class OwnRaft extends Raft {
    override start(): void {
      useNames(this.env)
      super.start()
    }
  }
  class OwnPaxos extends MultiPaxos {
    override start(): void {
      useNames(this.env)
      super.start()
    }
  }
  expect(await violationsOf(raft(options, OwnRaft))).toEqual([])
  expect(await violationsOf(multiPaxos(options, OwnPaxos))).toEqual([])
})
