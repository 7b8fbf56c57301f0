/** Links each sentence in the rules of a task to mistakes that break it, and checks that the lab notices them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { judge, propertiesOf, type Lab, type Part } from 'seedbed/lab'
import { describe, expect, it } from 'vitest'
import { neverFinish } from './fixtures/never-finish.js'
import type { Rules } from './fixtures/rules/mutants.js'
import { shortcuts } from './fixtures/shortcuts.js'
import { unusual } from './fixtures/unusual.js'
import { judgeMistake } from './lost-property.js'

const read = (file: string): string => readFileSync(join(import.meta.dirname, '../../../labs', file), 'utf8')

const RULES = /^## The rules\n(.*?)(?=^## )/ms

/** Returns the sentences of paragraphs, list items and table rows, without the heads of tables and the lines that introduce a list. */
const sentencesOf = (markdown: string): string[] =>
  markdown
    .replaceAll(/^\|.*\n\|[- |]+\n/gm, '')
    .split(/\n(?=[-|\n])/)
    .flatMap((block) =>
      block
        .replaceAll(/\s+/g, ' ')
        .trim()
        .split(/(?<=\.) (?:\| )?(?=[A-Z`*])/),
    )
    .filter((sentence) => sentence !== '' && !/^\w+( \w+)?:$/.test(sentence))

/** Returns a property or a part with one seed for each test. One run need not reach a rare state. */
function withOneSeed<P extends Part>({ reaches: _, requires: __, ...part }: P): P {
  const { test } = part
  return { ...part, seeds: 1, test: typeof test === 'function' ? test : test.map(withOneSeed) } as P
}

const course = [...read('course.md').matchAll(/^- lab: (\S+)/gm)].map(([, name]) => name)

it('labs/course.md lists at least six labs', () => expect(course.length).toBeGreaterThanOrEqual(6))

describe.each(course)('the lab %s', async (name) => {
  const { default: lab } = (await import(`../../../labs/${name}/lab.ts`)) as { default: Lab }
  const { rules } = (await import(`./fixtures/rules/${name}.ts`)) as { rules: Rules }
  const { solution, mistakes } = await lab.staff!()
  const properties = propertiesOf(lab)
  const listed = Object.values(rules).flat()

  it('has a faulty sample solution for each sentence of its rules', () => {
    const task = read(`${name}/README.md`)
    const sentences = sentencesOf(RULES.exec(task)![1])
    const quotes = Object.keys(rules).filter((quote) => rules[quote].length > 0)
    expect(sentences.filter((one) => !quotes.some((quote) => one.includes(quote)))).toEqual([])
    expect(quotes.filter((quote) => sentences.filter((one) => one.includes(quote)).length !== 1)).toEqual([])
    // A demand elsewhere would escape this test.
    expect(task.replace(RULES, '')).not.toMatch(/\bmust\b/)
    const known = { ...mistakes, ...shortcuts[name], ...neverFinish[name] }
    expect(listed.filter((one) => typeof one === 'string' && !(one in known))).toEqual([])
  })

  it('has no diagram wider than 60 columns in its README', () => {
    const blocks = read(`${name}/README.md`)
      .split('```')
      .filter((_, i) => i % 2 === 1)
    expect(blocks.flatMap((block) => block.split('\n')).filter((line) => line.length > 60)).toEqual([])
  })

  it('deducts points from each sample solution that breaks a rule', async () => {
    const missed: string[] = []
    for (const [what, loses, change] of listed.filter((one) => typeof one !== 'string')) {
      const { verdict, message = '' } = await judgeMistake(lab, what, loses, change(solution as never))
      // A mistake that throws would lose its points without breaking its rule.
      if (verdict !== 'fail' || /Error\b/.test(message)) missed.push(`${what}: ${verdict} ${message}`)
    }
    expect(missed).toEqual([])
  })

  const solutions = Object.entries(unusual[name])

  it.each(solutions)('accepts a solution that %s', async (style, server) => {
    // The last property takes most of the time, so only the first solution gets it.
    for (const property of style === solutions[0][0] ? properties : properties.slice(0, -1)) {
      const { verdict, message } = await judge(withOneSeed(property), server, { explain: false })
      expect({ name: property.name, verdict, message }).toEqual({ name: property.name, verdict: 'pass' })
    }
  })
})
