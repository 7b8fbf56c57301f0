// Compares each checker with its independent judge on small random histories, and prints the table of bench/measured/judges.md.
//   npm run bench -- check-differential [histories of each generator] [first seed]
import { compareCheckers, type Comparison } from '../test/checks/check/judges/compare.js'
import { compareTransactions } from '../test/checks/check/transactions/compare.js'

const count = Number(process.argv[2] ?? 4000)
const from = Number(process.argv[3] ?? 100_000)
const results: Comparison[] = [...compareCheckers(count, from), ...compareTransactions(count, from)]

const columns = ['compared', 'violations', 'wrongPasses', 'falseAlarms', 'unknown'] as const
const line = (name: string, numbers: number[]): string =>
  `| ${name} | ${numbers.map((number) => number.toLocaleString('en-US')).join(' | ')} |`
console.log(
  '| checker | histories | violations | wrong passes | false alarms | unknown |\n|---|---:|---:|---:|---:|---:|',
)
for (const result of results)
  console.log(
    line(
      result.name,
      columns.map((column) => result[column]),
    ),
  )
console.log(
  line(
    'all',
    columns.map((column) => results.reduce((sum, result) => sum + result[column], 0)),
  ),
)

for (const { name, disagreement } of results)
  if (disagreement) console.error(name, JSON.stringify(disagreement))
process.exitCode = results.some(
  (result) => result.disagreement || result.wrongPasses + result.falseAlarms > 0,
)
  ? 1
  : 0
