// What the code blocks of the pages leave to the reader, for `manual-types.test.ts`.
import { readFileSync } from 'node:fs'
import { root } from '../../scripts/entries.mjs'

/** The place of the block in its context. Without it, the context follows the block, so that errors keep their line numbers. */
export const BLOCK = '/* block */'

/** For each fragment: its page, a part of its text, and the code that completes it. */
export const CONTEXTS: readonly (readonly [page: string, part: string, code: string])[] = [
  [
    'docs/guides/clusters.md',
    'isRejectedResult',
    `import { callers } from 'seedbed'
    import { memberClient } from 'seedbed/node'`,
  ],
  [
    'docs/guides/clusters.md',
    'raft-of-',
    `import { scenario } from 'seedbed'
    import { cluster } from 'seedbed/node'
    import { simTest } from 'seedbed/vitest'
    declare const start: () => object, parts: { duration: number; checks: [] }`,
  ],
  [
    'docs/guides/cluster-changes.md',
    'startParticipant',
    `import { cluster } from 'seedbed/node'
    declare const startParticipant: () => object, startCoordinator: () => object`,
  ],
  [
    'docs/guides/cluster-changes.md',
    "deployment('members')",
    `import { nemesis } from 'seedbed'
    import { cluster } from 'seedbed/node'`,
  ],
  [
    'docs/guides/cluster-changes.md',
    "scaling('members'",
    `import { nemesis } from 'seedbed'
    import { cluster } from 'seedbed/node'`,
  ],
  [
    'docs/guides/go.md',
    'servers: programs(',
    `void { ${BLOCK} }
    import { programs } from 'seedbed/node'`,
  ],
  ['docs/guides/judge-histories.md', 'counter: Model', `import { type Model } from 'seedbed/check'`],
  ['docs/guides/real.md', 'n1.key', `import { readFileSync } from 'node:fs'`],
  [
    'docs/guides/replicated-services.md',
    'await callQuorum',
    `import { callQuorum, type Env } from 'seedbed'
    declare const env: Env, request: object`,
  ],
  [
    'docs/guides/replicated-services.md',
    'new Refusal',
    `function serve(this: { env: Env; leader: string }) { ${BLOCK} }
    import { Refusal, type Env } from 'seedbed'`,
  ],
  [
    'docs/guides/stories.md',
    "sim.node('payments')",
    `import { type Sim } from 'seedbed'
    import { expect } from 'vitest'
    declare const sim: Sim`,
  ],
  [
    'docs/guides/stories.md',
    'furtherFaults: 1',
    `import { raftKv } from 'seedbed/scenarios'
    import { simTest } from 'seedbed/vitest'`,
  ],
  ['docs/guides/write-a-check.md', 'four-seats', `import { ensure } from 'seedbed'`],
  [
    'docs/guides/write-a-server.md',
    'nats = defineServer',
    `import { defineServer, option } from 'seedbed/server'
    declare const NatsServer: new (env: object, options: { port: number }) => any, readMessages: () => never`,
  ],
  ['docs/reference/clusters.md', "cluster('./raft.ts'", `import { cluster } from 'seedbed/node'`],
  [
    'docs/reference/clusters.md',
    'toLabel',
    `import { cluster } from 'seedbed/node'
    declare const start: () => object`,
  ],
  [
    'docs/reference/command.md',
    'ForgetfulPayment',
    `import { services } from 'seedbed'
    declare class ForgetfulPayment {}`,
  ],
  [
    'docs/reference/types.md',
    'serve(request: Vote)',
    `abstract class Server { ${BLOCK}
    abstract onVote(vote: Vote): boolean
    abstract onAppend(append: Append): Appended }
    type Vote = { type: 'vote' }; type Append = { type: 'append' }; type Appended = { index: number }`,
  ],
  [
    'protocols/atomic-commit/README.md',
    'class Seats',
    `import { type Resource } from 'seedbed/protocols/atomic-commit'`,
  ],
  [
    'protocols/raft/teaching.md',
    'class StaleReads',
    `import { variant } from 'seedbed'
    import { Raft, raft } from 'seedbed/protocols/raft'
    import { raftStaleReads } from 'seedbed/scenarios'`,
  ],
  [
    'protocols/registry/README.md',
    'balanced<Web>',
    `import { type Env } from 'seedbed'
    import { balanced, RoundRobin } from 'seedbed/protocols/load-balancer'
    import { type WatchDiscovery } from 'seedbed/protocols/registry'
    import type { Service as Web } from 'seedbed/protocols/service'
    declare const env: Env, discovery: WatchDiscovery`,
  ],
  [
    'protocols/two-phase-commit/README.md',
    'const impatient',
    `import { Records } from 'seedbed/protocols/atomic-commit'
    import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'`,
  ],
  [
    'servers/redis/README.md',
    'clusterNodeTimeout: 1000',
    `import { programs } from 'seedbed/node'
    import { redis } from 'seedbed/redis'`,
  ],
  [
    'servers/redis/README.md',
    'const watch = sentinel',
    `import { programs } from 'seedbed/node'
    import { redis, sentinel } from 'seedbed/redis'`,
  ],
]

const readExample = (name: string): string => readFileSync(`${root}examples/${name}`, 'utf8')
const ANY_SCENARIO = `import type { Scenario } from 'seedbed'\nexport default {} as Scenario`

/** The reader's own files that blocks import, in the folder of their page. */
export const MODULES: Readonly<Record<string, string>> = {
  'README.md/raft.ts': readExample('raft.ts'),
  'docs/one-page.md/raft.ts': readExample('raft.ts'),
  'docs/guides/cluster-changes.md/raft.ts': 'export declare const Raft: any',
  'docs/guides/clusters.md/raft.ts': 'export declare const Raft: any',
  'docs/guides/fast-check.md/register.ts': readExample('register.ts'),
  'docs/guides/in-your-tests.md/register.ts': readExample('register.ts'),
  'docs/guides/races.md/shop.scenario.mts': ANY_SCENARIO,
}
