import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'

/**
 * Checks that a Go program has the same digests for the same seeds in two processes of each version of Node. Each process builds its own copy of the
 * program in another folder, and every second one runs the seeds in reverse order. `npm run bench -- go-digests [--seeds 50] [--go PATH]… [--node PATH]…`
 */
const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '50' },
    go: { type: 'string', multiple: true, default: ['go'] },
    node: { type: 'string', multiple: true, default: [process.execPath] },
    // Set for the processes that run the seeds.
    order: { type: 'string' },
  },
})

/** @typedef {{ module: string, events: number, digests: string[] }} Digests */

/** @returns {Promise<Digests>} */
async function digestsHere() {
  const { nemesis, run, scenario, seconds } = await import('seedbed')
  const { programs } = await import('seedbed/node')
  const names = ['n1', 'n2', 'n3']
  const gossip = scenario({
    name: 'gossip',
    servers: programs(Object.fromEntries(names.map((name) => [name, process.cwd()])), { args: names }),
    faults: nemesis(),
    duration: seconds(4),
    checks: [],
  })
  const seeds = Array.from({ length: Number(values.seeds) }, (_, seed) => seed)
  /** @type {Digests} */
  const found = { module: '', events: 0, digests: [] }
  for (const seed of values.order === 'reverse' ? seeds.toReversed() : seeds) {
    const { digest, plan, verdict, events } = await run(gossip, { seed })
    if (verdict !== 'pass') throw new Error(`seed ${seed}: ${verdict}`)
    found.module = plan.software?.n1 ?? found.module
    found.events += events
    found.digests[seed] = digest
  }
  return found
}

/** @param {string} go @param {string} node @param {string} order @returns {Digests} */
function digestsOf(go, node, order) {
  const cwd = mkdtempSync(join(tmpdir(), `seedbed-${order}-`))
  try {
    cpSync(fileURLToPath(new URL('go-digests', import.meta.url)), cwd, { recursive: true })
    const env = { ...process.env, SEEDBED_GO: go, SEEDBED_CACHE: join(cwd, 'cache') }
    const args = [fileURLToPath(import.meta.url), '--seeds', values.seeds, '--order', order]
    /** @type {Digests} */
    const found = JSON.parse(execFileSync(node, args, { cwd, env, encoding: 'utf8', timeout: 1_200_000 }))
    return found
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

if (values.order === undefined)
  for (const go of values.go) {
    /** @type {Digests | undefined} */
    let first
    for (const node of values.node)
      for (const order of ['forward', 'reverse']) {
        const { module, events, digests } = digestsOf(go, node, order)
        const expected = (first ??= { module, events, digests })
        const equal = digests.filter((digest, seed) => digest === expected.digests[seed]).length
        const version = execFileSync(node, ['--version'], { encoding: 'utf8', timeout: 60_000 }).trim()
        console.log(
          `${module}, Node ${version}, ${order}: ${events} events, ${new Set(digests).size} different digests, ${equal} of ${digests.length} equal to the first process`,
        )
        if (equal < digests.length || module !== expected.module) process.exitCode = 1
      }
  }
else console.log(JSON.stringify(await digestsHere()))
