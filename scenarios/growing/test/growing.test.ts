import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { run } from 'seedbed'
import { growing } from 'seedbed/scenarios'
import { steps } from '../growing.js'

const accidents = steps.flatMap(({ accident }, n) => (accident ? [[n + 1, accident.name] as const] : []))

/** Seeds in which the accident happens; 0 for all other steps. */
const telling: Readonly<Record<number, number>> = { 9: 3 }

describe('a shop that grows', () => {
  it.each(accidents)('has its accident at step %i: %s', async (step, accident) => {
    const { violations } = await run(growing, { seed: telling[step] ?? 0, parameters: { step } })
    // When an order is lost, shops repeatedly ask the store for it, which can fail a second check.
    expect(violations[0]?.check).toBe(accident)
  })

  it('is described in the docs, with a section for each step, its command and its accident', () => {
    const page = readFileSync(
      new URL('../../../docs/explanations/from-one-server-to-many.md', import.meta.url),
      'utf8',
    )
    const sections = page.split(/^## /m).filter((section) => /^\d/.test(section))
    expect(sections).toHaveLength(steps.length)
    for (const [step, accident] of accidents) {
      expect(sections[step - 1]).toContain(`npx seedbed run growing --set step=${step} `)
      expect(sections[step - 1]).toMatch(new RegExp(`violated  ${accident}\\s`))
    }
  })
})
