/** Writes results as JUnit XML, which CI services show. */
import { escape } from './html/escape.js'
import { visible } from './text/safe-text.js'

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

export function junitXml(title: string, suites: readonly TestSuite[]): string {
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${xml(title)}" ${countsOf(suites.flatMap(({ cases }) => cases))}>`,
    ...suites.flatMap(({ name, properties, cases }) => [
      `  <testsuite name="${xml(name)}" ${countsOf(cases)} skipped="${count(cases, 'skipped')}">`,
      '    <properties>',
      ...properties.map(([key, value]) => `      <property name="${xml(key)}" value="${xml(value)}"/>`),
      '    </properties>',
      ...cases.map((one) => `    ${caseXml(one, name)}`),
      '  </testsuite>',
    ]),
    '</testsuites>',
    '',
  ].join('\n')
}

const count = (cases: readonly TestCase[], element: string): number =>
  cases.filter(({ outcome }) => outcome?.element === element).length

const countsOf = (cases: readonly TestCase[]): string =>
  `tests="${cases.length}" failures="${count(cases, 'failure')}" errors="${count(cases, 'error')}"`

function caseXml({ name, outcome }: TestCase, suite: string): string {
  const start = `<testcase classname="${xml(suite)}" name="${xml(name)}"`
  if (outcome === undefined) return `${start}/>`
  const { element, message, text = '' } = outcome
  return `${start}><${element} message="${xml(message)}">${text.split('\n').map(xml).join('\n')}</${element}></testcase>`
}

/** XML cannot contain most control characters, not even as entities. */
const xml = (text: string): string => escape(visible(text))
