/** Writes results as JUnit XML, which CI services show. */
import { escapeHtml } from './html/escape.js'
import { escapeUnprintable } from './text/safe-text.js'

export interface TestCase {
  readonly name: string
  /** Absent if the case has passed. */
  readonly outcome?: {
    readonly element: 'failure' | 'skipped' | 'error'
    readonly message: string
    readonly text?: string
  }
}

export interface TestSuite {
  readonly name: string
  /** Pairs of a name and a value. */
  readonly properties: readonly (readonly string[])[]
  readonly cases: readonly TestCase[]
}

export function toJunitXml(title: string, suites: readonly TestSuite[]): string {
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${escapeXml(title)}" ${formatCountAttributes(suites.flatMap(({ cases }) => cases))}>`,
    ...suites.flatMap(({ name, properties, cases }) => [
      `  <testsuite name="${escapeXml(name)}" ${formatCountAttributes(cases)} skipped="${countOutcomes(cases, 'skipped')}">`,
      '    <properties>',
      ...properties.map(
        ([key, value]) => `      <property name="${escapeXml(key)}" value="${escapeXml(value)}"/>`,
      ),
      '    </properties>',
      ...cases.map((one) => `    ${renderTestCase(one, name)}`),
      '  </testsuite>',
    ]),
    '</testsuites>',
    '',
  ].join('\n')
}

const countOutcomes = (cases: readonly TestCase[], element: string): number =>
  cases.filter(({ outcome }) => outcome?.element === element).length

const formatCountAttributes = (cases: readonly TestCase[]): string =>
  `tests="${cases.length}" failures="${countOutcomes(cases, 'failure')}" errors="${countOutcomes(cases, 'error')}"`

function renderTestCase({ name, outcome }: TestCase, suite: string): string {
  const start = `<testcase classname="${escapeXml(suite)}" name="${escapeXml(name)}"`
  if (outcome === undefined) return `${start}/>`
  const { element, message, text = '' } = outcome
  return `${start}><${element} message="${escapeXml(message)}">${text.split('\n').map(escapeXml).join('\n')}</${element}></testcase>`
}

/** XML cannot contain most control characters, not even as entities. */
const escapeXml = (text: string): string => escapeHtml(escapeUnprintable(text))
