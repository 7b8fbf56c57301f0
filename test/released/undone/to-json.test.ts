import { expect, it } from 'vitest'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { kv, raft } from 'seedbed/protocols/raft'
import { decodeSnapshot, encodeSnapshot } from '../../../src/engine/kernel/encoding.js'
import type { StateMachine } from 'seedbed/protocols/state-machines'
import { violationsOf } from './store.js'

function tree(): StateMachine {
  const store = kv()
  const top = { children: [] as object[], toJSON: () => store.snapshot() }
  top.children.push({ parent: top })
  return {
    apply: (command) => store.apply(command),
    snapshot: () => top as never,
    restore: (data) => store.restore(data),
  }
}

it.each(Object.entries({ raft, multiPaxos }))(
  '%s takes a snapshot with cycles and toJSON',
  async (_, log) => {
    expect(await violationsOf(log({ stateMachine: tree, snapshotThreshold: 3 }))).toEqual([])
  },
)

it('the result of toJSON may contain all plain data', () => {
  const data = [1n, NaN, Buffer.from('a')]
  expect(decodeSnapshot(encodeSnapshot({ state: { toJSON: () => data } }))).toEqual({ state: data })
})
