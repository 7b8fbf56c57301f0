import { escape } from '../../report/html/page.js'
import { visible } from '../../report/text/safe-text.js'
import type { RaceFinding, RacesResult } from '../result.js'
import { type CommandsById, headline, untested } from './parts.js'
import { RacesText } from './text.js'

interface TestCase {
  readonly name: string
  readonly outcome?: {
    readonly element: 'failure' | 'skipped' | 'error'
    readonly message: string
    readonly text?: string
  }
}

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
  const count = (element: string): number =>
    cases.filter(({ outcome }) => outcome?.element === element).length
  const counts = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}"`
  const suite = xml(`races in ${scenario}`)
  const properties = [
    ['verdict', `${verdict} · ${summary}`],
    ['writing routes', String(share.writing)],
    ['writing routes raced', String(share.raced)],
    ...Object.entries(servers).map(([node, product]) => [`server ${node}`, product]),
  ]
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="seedbed races" ${counts}>`,
    `  <testsuite name="${suite}" ${counts} skipped="${count('skipped')}">`,
    '    <properties>',
    ...properties.map(([name, value]) => `      <property name="${xml(name)}" value="${xml(value)}"/>`),
    '    </properties>',
    ...cases.map((one) => `    ${caseXml(one, suite)}`),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n')
}

function caseXml({ name, outcome }: TestCase, suite: string): string {
  const start = `<testcase classname="${suite}" name="${xml(name)}"`
  if (outcome === undefined) return `${start}/>`
  const { element, message, text = '' } = outcome
  return `${start}><${element} message="${xml(message)}">${text.split('\n').map(xml).join('\n')}</${element}></testcase>`
}

/** XML cannot contain most control characters, not even as entities. */
const xml = (text: string): string => escape(visible(text))
