// Runs a program of ../programs with the installed server. Prints a line of JSON for each seed: its digest, its violations, and all answers that the program got.
//   node seeds.mjs PROGRAM FIRST LAST
// LAST may be below FIRST. In every fourth seed of `conflicts`, the database crashes.
import { at, run, scenario, seconds } from 'seedbed'
import { mongodb } from 'seedbed/mongodb'
import { uniform } from 'seedbed/network'
import { programs } from 'seedbed/node'

const [program, ...range] = process.argv.slice(2)
const [first, last] = range.map(Number)
/** @type {unknown} */
let seen

const [calm, crashing] = [[], [at(250).crash('db', { restartAfter: 50 })]].map((faults) =>
  scenario({
    name: program,
    servers: programs({ app: `../programs/${program}.cjs`, db: mongodb({ server: true }) }),
    network: { latency: uniform(1, 5) },
    faults,
    duration: seconds(4),
    checks: [
      {
        name: 'reads',
        monitor: ({ nodes: [app] }) => ({
          end() {
            seen = /** @type {{ exports?: { seen: unknown } } | null} */ (app.process)?.exports?.seen
            return { verdict: 'pass' }
          },
        }),
      },
    ],
  }),
)

for (let i = 0; i <= Math.abs(last - first); i++) {
  const seed = first + i * Math.sign(last - first)
  const { digest, violations, undecided } = await run(
    program === 'conflicts' && seed % 4 === 0 ? crashing : calm,
    { seed },
  )
  console.log(JSON.stringify({ seed, digest, problems: [...violations, ...undecided], seen }))
}
