import { scenario, type Check, type Env, type Process } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import type { Part } from 'seedbed/lab'
import { decision, PATIENCE, prepare } from './messages'

const ID = 't1'

/** Commits when it is asked, and forgets the transaction when that is confirmed. Late copies of its prepare and of the inquiry follow. */
function forgetful(env: Env): Process {
  let isForgotten = false
  return {
    start: () => env.send('n1', prepare(ID)),
    receive(message) {
      if (message?.type === 'inquiry') env.send('n1', decision(ID, !isForgotten))
      if (message?.type !== 'done' || isForgotten) return
      isForgotten = true
      env.setTimer('prepare', 200)
      env.setTimer('inquiry', 400)
    },
    timeout: (name) => env.send('n1', name === 'prepare' ? prepare(ID) : decision(ID, false)),
  }
}

const commitStays: Check = {
  name: 'commit-stays',
  monitor() {
    let hasCommitted = false
    return {
      changed({ id, process }) {
        if (id !== 'n1') return undefined
        const known: unknown = process?.decisions?.[ID]
        hasCommitted ||= known === 'commit'
        return hasCommitted && known !== 'commit'
          ? `n1 commits ${ID}, gets late messages about it, and its decision becomes ${String(known)}`
          : undefined
      },
    }
  },
}

export const keepsItsCommit: Part = {
  rule: 'A participant keeps its decision. A coordinator that has forgotten a confirmed commit answers a late inquiry with an abort, which changes nothing.',
  seeds: 1,
  publicSeeds: true,
  test: (server) =>
    scenario({
      name: 'late-messages',
      servers: {
        count: 3,
        quorum: 3,
        process: (env: Env) => (env.id === 'n2' ? forgetful(env) : createProcess(server, env)),
      },
      duration: 2 * PATIENCE,
      schedules: false,
      checks: [commitStays],
      defaultChecks: false,
    }),
}
