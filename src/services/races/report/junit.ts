import { toJunitXml, type TestCase } from '../../../tools/report/junit.js'
import type { RaceFinding, RacesResult } from '../result.js'
import { type CommandsById, headline, untested } from './parts.js'
import { RacesText } from './text.js'

/** Returns the result of a search as JUnit XML: a test case for each route that was raced or not tested. A finding belongs to the routes of its requests. */
export function racesJunit(result: RacesResult, commands: CommandsById = new Map()): string {
  const { scenario, findings, routes, verdict, undecided, share, servers } = result
  const summary = headline(result).join(' · ')
  const text = new RacesText(commands)
  const routesOf = ({ requests }: RaceFinding): string[] => requests.map(({ route }) => route)
  const raced = new Set([
    ...routes.filter(({ state }) => state === 'raced').map(({ route }) => route),
    ...findings.flatMap(routesOf),
  ])
  const cases = [...raced].map((name): TestCase => {
    const own = findings.filter((finding) => routesOf(finding).includes(name))
    const fresh = own.filter(({ isAccepted }) => !isAccepted)
    if (own.length === 0) return { name }
    if (fresh.length === 0)
      return {
        name,
        outcome: { element: 'skipped', message: `accepted: ${own.map(({ id }) => id).join('; ')}` },
      }
    const details = fresh.map((finding) => text.ofFinding(finding)).join('\n\n')
    return { name, outcome: { element: 'failure', message: fresh[0].summary, text: details } }
  })
  for (const { route: name, why } of untested(result))
    if (!raced.has(name)) cases.push({ name, outcome: { element: 'skipped', message: `not tested: ${why}` } })
  // Without this case, CI would show an undecided search as passed.
  if (verdict === 'undecided')
    cases.push({
      name: 'the search',
      outcome: { element: 'error', message: undecided.join('. '), text: summary },
    })
  const properties = [
    ['verdict', `${verdict} · ${summary}`],
    ['writing routes', String(share.writing)],
    ['writing routes raced', String(share.raced)],
    ...Object.entries(servers).map(([node, product]) => [`server ${node}`, product]),
  ]
  return toJunitXml('seedbed races', [{ name: `races in ${scenario}`, properties, cases }])
}
