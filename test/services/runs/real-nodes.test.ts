// @module-tag long
// Simulates the real environment itself, with Raft on it. REAL_SEEDS=1000 runs more seeds.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { afterAll, expect, it } from 'vitest'
import { callers, kv, kvWorkload, linearizable, nemesis, scenario } from 'seedbed'
import { cluster, memberClient } from 'seedbed/node'
import { electionSafety, leaderCompleteness, logMatching } from 'seedbed/protocols/raft'
import { seedRunner } from 'seedbed/search'

// Each machine has a server and a client. With ROT, a digit in the journal of n1 changes before each restart.
const contents = `
import fs from 'node:fs'
import { raft } from './protocols/raft/raft.js'
import { logClient } from './protocols/replicated-log/client.js'
import { kv } from 'seedbed/protocols/state-machines'
import { startNode } from 'seedbed/real'

const { NAME, ROT } = process.env
const journal = '/data/n1/journal'
if (ROT && fs.existsSync(journal)) fs.writeFileSync(journal, fs.readFileSync(journal, 'utf8').replace(/"value":"c\\d/, '"value":"c9'))
const servers = { n1: 'n1:7000', n2: 'n2:7000', n3: 'n3:7000' }
const start = (process, id) => startNode(process, { id, servers, clients: ['of-n1', 'of-n2', 'of-n3'], folder: '/data/' + id, insecure: true, log() {} })
export let server
start(raft({ stateMachine: kv, heartbeat: 100, electionTimeout: [250, 500] }), NAME).then(
  (node) => (server = node.process),
  (error) => (ROT && error.name === 'CorruptRecordError') || Promise.reject(error),
)
const client = start(logClient({ retry: [100, 200], timeout: 900 }), 'of-' + NAME)
export async function execute(input) {
  const { outcome, output } = await (await client).invoke(input)
  if (outcome === 'ok') return output
  throw new Error(output)
}`

const [{ text: bundle }] = buildSync({
  stdin: { contents, resolveDir: '.' },
  bundle: true,
  platform: 'node',
  write: false,
  conditions: ['require'],
  tsconfig: 'tsconfig.json',
}).outputFiles
const folder = mkdtempSync(join(tmpdir(), 'real-hosted-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** Returns the first problem of some seeds, after a change to the code. */
async function problemOf(name: string, seeds: number, code: string, env = {}): Promise<string | undefined> {
  const file = join(folder, `${name}.cjs`)
  writeFileSync(file, code)
  const view = ({ server }: any) =>
    server && {
      role: server.role,
      term: server.currentTerm,
      log: server.log.entries,
      commitIndex: server.commitIndex,
    }
  const runSeed = seedRunner(
    scenario({
      name,
      servers: cluster(file, { view, env }),
      clients: callers(memberClient({ call: 'execute', at: 'any' }), {
        count: 2,
        workload: kvWorkload({ keys: 2, operations: 8 }),
      }),
      faults: nemesis({ only: ['crash', 'partition', 'torn-write', 'partial-write'] }),
      duration: 4000,
      checks: [linearizable(kv()), electionSafety, logMatching, leaderCompleteness],
    }),
  )
  for (let seed = 0; seed < seeds; seed++) {
    const { verdict, violations, undecided } = await runSeed(seed)
    if (verdict !== 'pass')
      return `seed ${seed}: ${violations.at(0)?.check}: ${violations.at(0)?.message ?? undecided[0]}`
  }
  return undefined
}

const UNSAFE = /: (linearizable|log-matching|leader-completeness|election-safety):/

it('Raft on the real environment survives crashes and partitions', { timeout: 3_600_000 }, async () => {
  expect(await problemOf('whole', Number(process.env.REAL_SEEDS ?? 5), bundle)).toBeUndefined()
})

it('fails without the fsync of a flush', async () => {
  expect(
    await problemOf(
      'no-fsync',
      40,
      bundle.replace(/(lineOf\d*\(this.unflushed\)\);)\s*\S+fsyncSync\(this.fd\)/, '$1'),
    ),
  ).toMatch(UNSAFE)
})

it('survives a damaged journal only with its checksum', async () => {
  const problem = await problemOf('no-checksum', 40, bundle.replace(/\(0, \w+\.crc32\)\(text\d*\)/, '0'), {
    ROT: '1',
  })
  expect(problem).toMatch(UNSAFE)
  expect(
    await problemOf('checksum', Number(/\d+/.exec(problem!)![0]) + 1, bundle, { ROT: '1' }),
  ).toBeUndefined()
})
