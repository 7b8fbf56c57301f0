import { expect, it } from 'vitest'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { kv, raft } from 'seedbed/protocols/raft'
import { LogClient, logClient } from 'seedbed/protocols/replicated-log'
import type { Json } from 'seedbed/protocols/state-machines'
import { violationsOf } from './store.js'

it.each<object>([
  { session: 'login-7' },
  { session: { user: 7 } },
  { session: null },
  { term: 'autumn' },
  { term: 2030 },
])('a request with %j is answered', async (fields) => {
  class WithFields extends LogClient {
    protected override requestFor(input: Json, serial: number) {
      return { ...super.requestFor(input, serial), ...fields }
    }
  }
  for (const log of [raft, multiPaxos])
    expect(await violationsOf(log({ stateMachine: kv }), logClient({}, WithFields))).toEqual([])
})
