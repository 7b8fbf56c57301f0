import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { REWORDED_PHRASES } from '../../../src/stored/accepted/reworded-phrases.js'
import {
  findAcceptedId,
  listFormerMessages,
  quoteViolation,
} from '../../../src/stored/accepted/former-ids.js'

const getFormerMessage = (violation: { message: string }): string => listFormerMessages(violation)[0]
const fill = (phrase: string): string => `n1 ${phrase.replace(/\{(\d)\}/g, '"$$& $1"')} 7`

describe('the former wording of a message', () => {
  it('is the previously released wording, for both the old and the new wording of a message', () => {
    for (const [current, released] of REWORDED_PHRASES)
      for (const phrase of [current, released])
        expect(getFormerMessage({ message: fill(phrase) })).toBe(fill(released))
  })

  it('uses a frozen table', () => {
    const hash = createHash('sha256').update(JSON.stringify(REWORDED_PHRASES)).digest('hex')
    expect(hash.slice(0, 16)).toBe('acb59f23ba1f27ed')
  })

  it('is mapped only from phrases that still occur in the sources, or that a correction restores', () => {
    const sources = ['src/checks', 'src/runs/run', 'protocols'].flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts') && !/\.test\.|reworded-phrases/.test(file))
        .map((file) => readFileSync(`${folder}/${file}`, 'utf8').replaceAll('\\`', '`')),
    )
    const unused = REWORDED_PHRASES.map(([current]) => current.split(/\{\d\}/)).filter(
      (literals) => !sources.some((source) => literals.every((literal) => source.includes(literal))),
    )
    expect(unused.filter(([start]) => !/^(in register|Clients stop)/.test(start))).toEqual([])
  })

  it("uses a counterexample's summary instead of its description, even in a quoted violation", () => {
    const details = { description: 'c1 read "$&"', summary: 'no order for "$&"' }
    const violation = {
      message: 'c1 read "$&", so the history of key "k" is not linearizable\nhint',
      details,
    }
    const released = 'the history of key "k" is not linearizable: no order for "$&"\nhint'
    expect(getFormerMessage(violation)).toBe(released)
    expect(getFormerMessage(quoteViolation('earlier, ', violation))).toBe(`earlier, ${released}`)
  })

  it.each([
    ['kv: the condition is false after an event of n1', 'kv: it is false after an event of n1'],
    ['the condition had not stayed true, 5 ms after', 'it had not stayed true, 5 ms after'],
    ['the condition held at 5 ms, but', 'the condition held at 5 ms, but'],
    [
      '. Clients stop after their first response, so the system got no further requests',
      '. Clients stop after their first answer, so it got no further requests',
    ],
    ['the monitor had been hot since 0 ms', 'it had been hot since 0 ms'],
    [
      'in the register, n1 has learned 1, which no client has proposed',
      'of the register, n1 has learned 1, which no client has asked for',
    ],
    [
      '1 was never written. Operation 3 had this value, but was reported as failed (and 1 more)',
      '1 was never written (and 1 more)',
    ],
    ['stale if it was the initial value', 'stale if it was the initial value; no operation had written it'],
  ])('of %j is %j', (message, released) => {
    expect(getFormerMessage({ message })).toBe(released)
    // A user's check may have had this text all along.
    if (!/register|Clients/.test(message)) expect(listFormerMessages({ message })).toContain(message)
  })
})

describe('a line that an earlier version wrote', () => {
  const check = 'no-uncaught-errors'
  const missing = (node: string) => ({
    check,
    message: `${node} got an operation, but its process has no method invoke(input, id)`,
    finding: `${node} lacks invoke`,
  })
  const old = `${check}: * got an operation, but its process has no method invoke(input, id)`

  it('accepts its violation, and no other', () => {
    expect(findAcceptedId(missing('c1'), [old])).toBe(old)
    expect(findAcceptedId(missing('admin'), [old])).toBeUndefined()
  })

  it('yields to the current id', () => {
    expect(findAcceptedId(missing('c1'), [old, `${check}: * lacks invoke`])).toBe(`${check}: * lacks invoke`)
  })
})
