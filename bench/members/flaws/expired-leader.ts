import fs from 'node:fs'
import { cluster, type ClusterMember, memberClient } from 'seedbed/node'
import { at, callers, type Check, nemesis, Refusal, scenario } from 'seedbed'
import { everyFaultBut } from 'seedbed/faults'
import { duration, recovery } from '../../search/flaws/common.js'
import { askElector, createElector, type Leadership } from './elector.js'
import type { FaultFlaw } from './flaw.js'
import { encodeRecord } from './record-files.js'

/** How long a leader acts after it has asked for a renewal, ms. The elector waits longer. */
const LEASE = 400

type Publication = { term: number; time: number }

/**
 * A leader with a lease writes each change to its journal with synchronous calls, and then publishes it.
 *
 * The flaw `expired`: it checks its lease only when it admits the change. After a long flush, it publishes beside its successor. The
 * repair checks again after the flush.
 */
function startWriter(member: ClusterMember, fixed: boolean) {
  fs.mkdirSync('/data', { recursive: true })
  const journal = fs.openSync('/data/journal', 'a')
  let known: Leadership = { term: 0, leader: null }
  let leaseEnd = 0
  const isLeader = (): boolean => known.leader === member.id && performance.now() < leaseEnd

  async function renew(): Promise<void> {
    const asked = performance.now()
    const latest = await askElector(member, known)
    if (latest !== undefined) [known, leaseEnd] = [latest, asked + LEASE]
    setTimeout(() => void renew(), 100)
  }
  void renew()

  function publish({ value }: { value: string }): void {
    if (!isLeader()) throw new Refusal('not the leader')
    fs.appendFileSync(journal, encodeRecord({ term: known.term, value }))
    fs.fdatasyncSync(journal)
    if (fixed && !isLeader()) throw new Refusal('the lease has expired')
    member.note('published', { term: known.term, time: Date.now() })
  }
  return { publish, getView: () => ({ role: isLeader() ? 'leader' : 'follower', term: known.term }) }
}

/** A leader publishes nothing after its successor has. Notes carry their time, because checks get them before an earlier flush has ended. */
const oneWriter: Check = {
  name: 'one-writer',
  monitor() {
    const all: Publication[] = []
    return {
      kinds: ['published'],
      noted({ id }, _kind, own: Publication) {
        const other = all.find(({ term, time }) => (term - own.term) * (time - own.time) < 0)
        all.push(own)
        return other !== undefined
          ? `${id} published in term ${own.term}, out of order with term ${other.term}`
          : undefined
      },
    }
  },
}

export const expired: FaultFlaw = {
  source: 'ClickHouse/ClickHouse#101039',
  scenario: scenario({
    name: 'expired',
    parameters: { fixed: false },
    build: ({ fixed }) => ({
      servers: cluster((member) => startWriter(member, fixed), {
        beside: createElector(),
        view: ({ getView }) => getView(),
      }),
      clients: callers(memberClient({ at: 'leader', timeout: 500 }), {
        request: ({ client, n }) => ({ f: 'publish', value: `${client}.${n}` }),
        requests: 20,
      }),
      // A lease assumes that clocks run at about the same rate.
      faultModel: everyFaultBut('byzantine', 'lying-flush', 'lost-record', 'corrupt-record', 'clocks'),
      faults: nemesis(),
      duration,
      checks: [oneWriter, recovery],
    }),
  }),
  proof: {
    faults: [
      at(0).pause('n2').until(300),
      at(0).pause('n3').until(300),
      at(1000).fault('disk-slow', { node: 'n1', by: 2500 }).until(3600),
    ],
    violates: 'one-writer',
  },
}
