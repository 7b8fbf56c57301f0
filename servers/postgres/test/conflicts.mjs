// Prints one line for each seed: digests of the run and of the tables, and the number of each error.
//   node conflicts.mjs FIRST COUNT [crashes]
// With `crashes`, the database crashes and is disconnected, and confirms commits before they are flushed.
import { createHash } from 'node:crypto'
import { nemesis, run, scenario, seconds } from 'seedbed'
import { uniform } from 'seedbed/network'
import { programs } from 'seedbed/node'
import { postgres, rowsOf } from 'seedbed/postgres'

const [first, count, crashes] = process.argv.slice(2)
const schema = `
  CREATE TABLE accounts (id int PRIMARY KEY, n int); INSERT INTO accounts SELECT id, 10 FROM generate_series(0, 3) id;
  CREATE TABLE users (name text PRIMARY KEY, id text);
  CREATE TABLE words (word int PRIMARY KEY, n int);
  CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (0), (1);
  CREATE TABLE orders (id serial, item int REFERENCES items, at timestamptz DEFAULT now());
  CREATE TABLE stays (days int4range, EXCLUDE USING gist (days WITH &&));
  CREATE TABLE jobs (id int PRIMARY KEY, by int); INSERT INTO jobs SELECT id FROM generate_series(1, 30) id`
const tables = ['accounts', 'users', 'words', 'items', 'orders', 'stays', 'jobs']
/** The answers to the clients, and the rows of all tables at the end of the run with their places and transactions. */
let answers = ''
let rows = ''

const conflicts = scenario({
  name: 'conflicts',
  servers: programs({
    clients: '../../../test/hosting/node/programs/postgres-conflicts.cjs',
    db: postgres({ schema, server: true, settings: { synchronous_commit: crashes ? 'off' : 'on' } }),
  }),
  network: { latency: uniform(1, 5) },
  faults: nemesis({ only: crashes ? ['crash', 'partition', 'loss'] : ['latency'] }),
  duration: seconds(crashes ? 2 : 0.5),
  checks: [
    {
      name: 'tables',
      monitor: (view) => ({
        end() {
          const found = tables.map((name) => rowsOf(view, `SELECT ctid, xmin, xmax, * FROM ${name}`))
          rows = JSON.stringify(found)
          const clients = view.nodes.find(({ id }) => id === 'clients')
          answers = JSON.stringify(clients?.process?.exports ?? 'crashed')
          return { verdict: 'pass' }
        },
      }),
    },
  ],
})

const hash = (/** @type {string} */ text) => createHash('sha256').update(text).digest('hex').slice(0, 16)
for (let seed = Number(first); seed < Number(first) + Number(count); seed++) {
  const { digest } = await run(conflicts, { seed })
  /** @type {Record<string, number>} */
  const errors = {}
  for (const [, code] of answers.matchAll(/"code":"(\w{5})"/g)) errors[code] = (errors[code] ?? 0) + 1
  console.log(seed, digest, hash(answers), hash(rows), JSON.stringify(errors))
}
