import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { REWORDED_PHRASES } from '../../../src/runs/run/reworded-phrases.js'
import { getIdentityText, quoteViolation } from '../../../src/runs/run/violation-identity.js'
import { createViolationMatcher } from '../../../src/runs/search/shrink/same-violation.js'

const fill = (phrase: string): string => `n1 ${phrase.replace(/\{(\d)\}/g, '"$$& $1"')} 7`

describe('the text that identifies a violation across releases', () => {
  it('is the previously released wording, for both the old and the new wording of a message', () => {
    for (const [current, released] of REWORDED_PHRASES)
      for (const phrase of [current, released])
        expect(getIdentityText({ message: fill(phrase) })).toBe(fill(released))
  })

  it('uses a frozen table', () => {
    const hash = createHash('sha256').update(JSON.stringify(REWORDED_PHRASES)).digest('hex')
    expect(hash.slice(0, 16)).toBe('acb59f23ba1f27ed')
  })

  it('is mapped only from phrases that still occur in the sources', () => {
    const sources = ['src/checks', 'src/runs/run', 'protocols'].flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts') && !/\.test\.|reworded-phrases/.test(file))
        .map((file) => readFileSync(`${folder}/${file}`, 'utf8').replaceAll('\\`', '`')),
    )
    const unused = REWORDED_PHRASES.map(([current]) => current.split(/\{\d\}/)).filter(
      (literals) => !sources.some((source) => literals.every((literal) => source.includes(literal))),
    )
    expect(unused).toEqual([])
  })

  it("uses a counterexample's summary instead of its description, even in a quoted violation", () => {
    const details = { description: 'c1 read "$&"', summary: 'no order for "$&"' }
    const violation = {
      message: 'c1 read "$&", so the history of key "k" is not linearizable\nhint',
      details,
    }
    const released = 'the history of key "k" is not linearizable: no order for "$&"\nhint'
    expect(getIdentityText(violation)).toBe(released)
    expect(getIdentityText(quoteViolation('earlier, ', violation))).toBe(`earlier, ${released}`)
  })

  it('matches a stored message with its new wording, but not with another violation of the check', () => {
    const isSame = createViolationMatcher({ check: 'q', message: '1 came out twice, and went in once' })
    expect(isSame({ check: 'q', message: '2 was removed twice after a single insertion' })).toBe(true)
    expect(isSame({ check: 'q', message: '2 was removed without ever being inserted' })).toBe(false)
  })
})
