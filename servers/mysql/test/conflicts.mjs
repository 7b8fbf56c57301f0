// Runs twelve conflicting clients, and prints the digest of each seed: `node conflicts.mjs FIRST LAST`. The last seed may be the lower one.
import { at, run, scenario } from 'seedbed'
import { mysql } from 'seedbed/mysql'
import { programs } from 'seedbed/node'

const schema = `CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
  INSERT INTO accounts VALUES (1, 100), (2, 100), (3, 100);
  CREATE TABLE tags (id int AUTO_INCREMENT PRIMARY KEY, k int NOT NULL UNIQUE, n int DEFAULT 0,
    at timestamp(6) DEFAULT CURRENT_TIMESTAMP(6) ON UPDATE CURRENT_TIMESTAMP(6));
  CREATE TABLE log (id int AUTO_INCREMENT PRIMARY KEY, what int, u char(36) DEFAULT (UUID()))`
const servers = programs({ workers: './programs/conflicts.cjs', db: mysql({ schema }) })

const [first, last] = process.argv.slice(2).map(Number)
for (let i = 0; i <= Math.abs(last - first); i++) {
  const seed = first + i * Math.sign(last - first)
  const counts = { statements: 0, waits: 0, deadlocks: 0, timeouts: 0 }
  const counting = {
    name: 'counts',
    monitor: () => ({
      kinds: ['mysql/statement', 'mysql/waits'],
      /** @type {(node: unknown, kind: string, data: any) => undefined} */
      noted(_node, kind, { error = '' }) {
        counts[kind === 'mysql/waits' ? 'waits' : 'statements']++
        if (error.startsWith('Deadlock')) counts.deadlocks++
        if (error.startsWith('Lock wait')) counts.timeouts++
      },
    }),
  }
  const faults = seed % 5 === 0 ? [at(150).crash('db').lasting(100)] : []
  const of = scenario({ name: 'conflicts', servers, faults, duration: 8000, checks: [counting] })
  const { digest, verdict, violations, undecided } = await run(of, { seed, strategy: 'swarm' })
  console.log(
    JSON.stringify({ seed, digest, verdict, ...counts, problem: violations[0]?.message ?? undecided[0] }),
  )
}
