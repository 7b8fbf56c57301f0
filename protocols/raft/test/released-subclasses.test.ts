// @module-tag long
import { run, type Scenario } from 'seedbed'
import { expect, it } from 'vitest'

// Subclasses of Raft see each call and each field as they did in d5708c6, whose digests these are.
it.each([
  ['raft-deposed-leader-tells-clients', ['204de29cd38c0bf5', 'aeb7b29b4f8698e7', '7b8dd4b4a6c0c95b']],
  ['raft-leader-keeps-books', ['5972860a31170974', '5a94e63269f5048c', '066299f69daa0a37']],
  ['raft-prefers-a-leader', ['360475f8a0c81db4', '9727faac05525620', '6dc79e2f2828e770']],
  ['raft-limits-its-backlog', ['2ee8611efdfa6d7b', '9d2236dcd72cf4f7', '9e1d18b73f482471']],
])('the Raft subclass %s produces the same run digests as in release d5708c6', async (name, digests) => {
  const program = `../../../test/released/programs/${name}.ts`
  const { default: scenario } = (await import(program)) as { default: Scenario }
  for (const [i, digest] of digests.entries())
    expect(await run(scenario, { seed: i + 1 })).toMatchObject({ digest, verdict: 'pass' })
})
