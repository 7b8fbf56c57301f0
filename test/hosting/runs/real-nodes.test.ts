// Simulates the real environment itself, with Raft on it. REAL_SEEDS=1000 runs more seeds.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { afterAll, expect, it } from 'vitest'
import { callers, kvWorkload, leadsTo, linearizable, nemesis, type NodeView, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { cluster, memberClient } from 'seedbed/node'
import { electionSafety, leaderCompleteness, logMatching } from 'seedbed/protocols/raft'
import { seedRunner } from 'seedbed/search'
// It sets a global with the locked folders, which the simulated machines must not share.
import 'seedbed/real'

// Each machine has a server and a client. ACCIDENT names what happens besides crashes and partitions:
//   rot      a digit in the journal of n1 changes before each restart
//   loss     n2 restarts with an empty folder, and its operator admits it when it is refused
//   growth   n4 and n5 are new, and the others restart with a list of all five. If that is refused, the operator takes it back
//   garbage  clients also send commands that the state machine rejects
//   size     a message has room for two values
const contents = `
import fs from 'node:fs'
import { raft } from './protocols/raft/raft.js'
import { logClient } from './protocols/replicated-log/client.js'
import { kv } from 'seedbed/protocols/state-machines'
import { startNode } from 'seedbed/real'

const { NAME, ACCIDENT } = process.env
const folder = '/data/' + NAME
const journal = fs.existsSync(folder + '/journal') ? fs.readFileSync(folder + '/journal', 'utf8') : ''
if (ACCIDENT === 'rot' && NAME === 'n1' && journal) fs.writeFileSync(folder + '/journal', journal.replace(/"value":"c\\d/, '"value":"c9'))
if (ACCIDENT === 'loss' && NAME === 'n2' && journal.includes('"command"')) fs.rmSync(folder, { recursive: true })

const listOf = (count) => Object.fromEntries([1, 2, 3, 4, 5].slice(0, count).map((n) => ['n' + n, 'n' + n + ':7000']))
const servers = listOf(ACCIDENT === 'growth' && (journal || NAME > 'n3') ? 5 : 3)
const usual = { servers, insecure: true, log() {} }
const store = raft({ stateMachine: kv, heartbeat: 100, electionTimeout: [250, 500], ...(ACCIDENT === 'size' && { maxMessageBytes: 3000 }) })

export let server, hasRefused
async function serve(options) {
  try {
    const node = await startNode(store, { ...usual, id: NAME, folder, ...options })
    server = node.process
    await node.stopped
  } catch (error) {
    const [, admit] = /admit: '(.*)'/.exec(error.message) ?? []
    if (ACCIDENT === 'loss' && admit) return serve({ admit })
    if (ACCIDENT === 'growth' && error.field === 'startNode.servers') return serve({ servers: listOf(Object.keys(options.servers ?? servers).length === 5 ? 3 : 5) })
    if (ACCIDENT !== 'rot' || error.name !== 'CorruptRecordError') throw error
    hasRefused = true
  }
}
serve({})

const client = startNode(logClient({ retry: [100, 200], timeout: 900 }), { ...usual, id: 'client' })
export async function execute(input) {
  const node = await client
  if (ACCIDENT === 'garbage') await node.invoke(input.f === 'get' ? null : { f: 'increment' })
  const { outcome, output } = await node.invoke(ACCIDENT === 'size' ? { ...input, padding: 'x'.repeat(1000) } : input)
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

function changed(pattern: RegExp, replacement: string, code = bundle): string {
  expect(code).toMatch(pattern)
  return code.replace(pattern, replacement)
}

function view({ server, hasRefused }: any) {
  // A server with a corrupt journal refuses to start, and stays out of service.
  if (hasRefused) return { role: 'follower', term: 0, log: [], commitIndex: 0 }
  if (server === undefined) return undefined
  const { role, currentTerm, log, commitIndex } = server
  return { role, term: currentTerm, log: log.entries, commitIndex }
}

/** Checks that the first three servers get all entries after the faults. */
const catchesUp = leadsTo(
  'catches-up',
  ({ nodes }) => lagsIn(nodes),
  ({ nodes }) => !lagsIn(nodes),
  { within: 5000 },
)
const lagsIn = (nodes: readonly NodeView[]) =>
  new Set(nodes.slice(0, 3).flatMap(({ process }) => process?.view?.commitIndex ?? [])).size > 1

/** Returns the first problem of some seeds, after a change to the code. */
async function problemOf(
  name: string,
  seeds: number,
  code: string,
  accident = '',
  first = 0,
): Promise<{ seed: number; message: string } | undefined> {
  const file = join(folder, `${name}.cjs`)
  writeFileSync(
    file,
    accident === 'size' ? changed(/LARGEST_MESSAGE = .*/, 'LARGEST_MESSAGE = 3000;', code) : code,
  )
  const runSeed = seedRunner(
    scenario({
      name,
      servers: cluster(file, { view, env: { ACCIDENT: accident }, count: accident === 'growth' ? 5 : 3 }),
      clients: callers(memberClient({ call: 'execute', at: 'any' }), {
        count: 2,
        workload: kvWorkload({ keys: 2, operations: 8 }),
      }),
      faults: nemesis({ only: ['crash', 'partition', 'torn-write', 'partial-write'] }),
      duration: 4000,
      checks: [
        linearizable(kv()),
        electionSafety,
        logMatching,
        leaderCompleteness,
        ...(accident === 'size' ? [catchesUp] : []),
      ],
    }),
  )
  for (let seed = first; seed < first + seeds; seed++) {
    const { verdict, violations, undecided } = await runSeed(seed)
    if (verdict !== 'pass')
      return { seed, message: `${violations.at(0)?.check}: ${violations.at(0)?.message ?? undecided[0]}` }
  }
  return undefined
}

const UNSAFE = /^(linearizable|log-matching|leader-completeness|election-safety):/
const SEEDS = Number(process.env.REAL_SEEDS ?? 3)
const patient = { timeout: 3_600_000 }

it.each(['crashes', 'rot', 'loss', 'growth', 'garbage', 'size'])(
  'Raft on the real environment survives %s',
  patient,
  async (accident) => {
    expect(await problemOf(accident, SEEDS, bundle, accident)).toBeUndefined()
  },
)

it.each([
  {
    name: 'the fsync of a flush',
    accident: 'crashes',
    seed: 0,
    pattern: /\S+fsyncSync\(this.file.appending\)/,
    replacement: '',
    expected: /old or incomplete copy/,
  },
  {
    name: 'the checksum of the journal',
    accident: 'rot',
    seed: 0,
    pattern: /\(0, \w+\.crc32\)\(text\d*\)/,
    replacement: '0',
    expected: UNSAFE,
  },
  {
    name: 'the ids of disks',
    accident: 'loss',
    seed: 18,
    pattern: /\b(objectionTo|examineSelf)\([\w, ]+\) \{/g,
    replacement: '$& return;',
    expected: UNSAFE,
  },
  {
    name: 'the recovery of Raft',
    accident: 'loss',
    seed: 43,
    pattern: /process\d*\.admitted\?\.\(\)/,
    replacement: '',
    expected: UNSAFE,
  },
  {
    name: 'the comparison of lists',
    accident: 'growth',
    seed: 25,
    pattern: /function sameList\(\w+, \w+\) \{/,
    replacement: '$& return true;',
    expected: UNSAFE,
  },
  {
    name: 'the rejection of commands',
    accident: 'garbage',
    seed: 0,
    pattern: /function rejectionOf\(\w+, (\w+)\) \{/,
    replacement: '$& throw $1;',
    expected: /expected a command/,
  },
  {
    name: 'the limit of a batch',
    accident: 'size',
    seed: 2,
    pattern: /function batchOf\((\w+), \w+\) \{/,
    replacement: '$& return $1;',
    expected: /catches-up/,
  },
])('fails without $name', patient, async ({ name, accident, seed, pattern, replacement, expected }) => {
  // Later seeds run only if the stored one is stale, so that the failure message can name its replacement.
  const problem = await problemOf(
    name.toLowerCase().replaceAll(' ', '-'),
    300,
    changed(pattern, replacement),
    accident,
    seed,
  )
  expect(problem?.message ?? 'no seed fails').toMatch(expected)
  expect(problem!.seed, `The stored seed ${seed} is stale. Replace it with ${problem!.seed}`).toBe(seed)
})
