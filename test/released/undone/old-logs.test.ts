import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { kv, raft } from 'seedbed/protocols/raft'
import { logClient } from 'seedbed/protocols/replicated-log'
import { zab } from 'seedbed/protocols/zab'
import { localNodes } from '../../tools/real/nodes.js'

// Each journal has the appends of 'a', [1] and 'b'. 22554bad has acknowledged the second, and 2834dd13 has refused it.
it.each([
  ['raft-22554bad', 'a1b', raft],
  ['raft-2834dd13', 'ab', raft],
  ['multi-paxos-22554bad', 'a1b', multiPaxos],
  ['multi-paxos-2834dd13', 'ab', multiPaxos],
  ['zab-22554bad', 'a1b', zab],
] as const)('the log %s gives %s, also after a restart', async (journal, output, log) => {
  const { start, root, ports } = await localNodes()
  cpSync(new URL(`journals/${journal}`, import.meta.url), join(root, 'a/journal'))
  const servers = { a: ports.a }
  for (let starts = 0; starts < 2; starts++) {
    const server = await start('a', log({ stateMachine: kv }), { servers })
    const client = await start('web', logClient({ timeout: 60_000 }), { servers, folder: undefined })
    if (log !== zab)
      expect(await client.invoke({ f: 'append', key: 'x', value: [2] })).toMatchObject({ outcome: 'fail' })
    expect(await Promise.race([client.invoke({ f: 'get', key: 'x' }), server.stopped])).toEqual({
      outcome: 'ok',
      output,
    })
    await Promise.all([client.stop(), server.stop()])
  }
})
