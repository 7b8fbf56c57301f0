import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'

/**
 * Runs PostgreSQL clients from npm against an installed server, each seed three times (`--verify`), and prints a table with their versions. It installs their
 * newest versions in `build/clients`. `npm run bench -- clients [--seeds 10] [--installed] [client …]`
 */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '10' },
    /** Uses the packages of the previous call. */
    installed: { type: 'boolean', default: false },
  },
})
const root = fileURLToPath(new URL('..', import.meta.url))
const folder = `${root}build/clients`

const races = {
  tables: [100, 100],
  rollback: ['changed my mind', 100, 100],
  rowLock: [103, 100],
  deadlock: ['40P01', 'committed'],
  serializable: ['40001', 3],
  notification: 'none',
  close: 'closed',
}
const jobs = { jobs: [0, 1, 2, 3, 3, 4, 5], close: 'closed' }

/** The packages of each client, and the results of its program. */
const clients = {
  pg: { packages: ['pg'], expected: { ...races, notification: 'changed' } },
  'pg-streams': {
    packages: ['pg-cursor', 'pg-query-stream', 'pg-copy-streams'],
    expected: {
      copied: [{ count: 20_000, sum: 199_990_000 }],
      cursor: [100, 101, 102, 103],
      stream: 199_990_000,
      copiedBack: 108_890,
      brokenCopy: '22P02',
      count: [{ count: 20_000 }],
      close: 'closed',
    },
  },
  postgres: { packages: ['postgres'], expected: { ...races, notification: 'changed' } },
  knex: { packages: ['knex'], expected: races },
  'drizzle-orm': { packages: ['drizzle-orm'], expected: races },
  typeorm: { packages: ['typeorm', 'reflect-metadata'], expected: races },
  sequelize: { packages: ['sequelize'], expected: races },
  prisma: {
    packages: ['prisma', '@prisma/client', '@prisma/adapter-pg'],
    // It replaces the codes of PostgreSQL by its own.
    expected: { ...races, deadlock: ['P2010', 'committed'], serializable: ['P2034', 3] },
  },
  'pg-boss': { packages: ['pg-boss'], expected: jobs },
  'graphile-worker': { packages: ['graphile-worker'], expected: jobs },
}
const names = /** @type {(keyof typeof clients)[]} */ (
  positionals.length > 0 ? positionals : Object.keys(clients)
)

mkdirSync(folder, { recursive: true })
cpSync(`${root}bench/clients`, folder, { recursive: true })
if (!values.installed) {
  writeFileSync(`${folder}/package.json`, '{ "private": true }')
  const packages = new Set(['pg', ...Object.values(clients).flatMap(({ packages }) => packages)])
  const options = /** @type {const} */ ({ cwd: folder, stdio: 'inherit' })
  execFileSync('npm', ['install', '--no-audit', '--no-fund', ...packages], options)
  execFileSync('npx', ['prisma', 'generate'], options)
}

for (const name of names) {
  const { packages, expected } = clients[name]
  const program = 'jobs' in expected || 'copied' in expected ? `${name}.cjs` : 'races.cjs'
  const given = ['run', 'bench/clients/clients.scenario.ts', '--seeds', values.seeds, '--no-shrink']
  const env = { ...process.env, PROGRAM: program, CLIENT: name, EXPECTED: JSON.stringify(expected) }
  /** @param {string[]} more */
  const run = (...more) =>
    spawnSync(process.execPath, ['dist/cli/main.js', ...given, ...more], { cwd: root, encoding: 'utf8', env })
  const { status, stdout, stderr } = run('--verify')
  const versions = packages.map((one) => {
    const { version } = JSON.parse(readFileSync(`${folder}/node_modules/${one}/package.json`, 'utf8'))
    return `${one} ${version}`
  })
  console.log(`${status === 0 ? 'passed' : 'FAILED'}  ${versions.join(', ')}`)
  if (status === 0) continue
  // This output says why, and that of `--verify` whether runs differed.
  console.log(stdout + stderr + run('--bail').stdout)
  process.exitCode = 1
}
