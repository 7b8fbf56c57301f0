import { describe, expect, it } from 'vitest'
import type { Model } from 'seedbed/explore'
import { SleepSets } from '../../../src/runs/explore/sleep-sets.js'

/** Letters are actions; vowels and consonants do not meet. */
const vowel = (letter: string) => 'aeiou'.includes(letter)
const letters = { independent: (one: string, other: string) => vowel(one) !== vowel(other) } as Model<
  null,
  string
>

/** Sets by the letters in them. */
class Letters extends SleepSets<null, string> {
  constructor() {
    super(letters)
    for (const letter of 'abcdeou') this.numberOf(letter)
  }
  set(of: string): number[] {
    return [...of].map((letter) => this.numberOf(letter))
  }
  taken(letter: string): string | undefined {
    const passed = this.take(letter)
    return passed && [...'abcdeou'].filter((one) => passed.includes(this.numberOf(one))).join('')
  }
}

describe('sleep sets', () => {
  it('pass earlier independent actions on to the successor state', () => {
    const sleep = new Letters()
    sleep.enter(0)
    expect([...'abce'].map((letter) => sleep.taken(letter))).toEqual(['', 'a', 'a', 'bc'])
  })

  it('skip a sleeping action, and keep it asleep in the successor state', () => {
    const sleep = new Letters()
    sleep.begin(1, sleep.set('a'))
    sleep.enter(1)
    expect(sleep.taken('a')).toBeUndefined()
    expect(sleep.taken('d')).toBe('a')
  })

  it('expand a revisited state again, with only the actions that are no longer asleep', () => {
    const sleep = new Letters()
    sleep.begin(1, sleep.set('aeo'))
    sleep.enter(1)
    expect(sleep.taken('b')).toBe('aeo')
    expect(sleep.revisit(1, sleep.set('aeou'))).toBe(false)
    expect(sleep.revisit(1, sleep.set('ae'))).toBe(true)
    // It waits already.
    expect(sleep.revisit(1, sleep.set('a'))).toBe(false)
    sleep.enter(1)
    expect([...'aebo'].filter((letter) => sleep.taken(letter) !== undefined)).toEqual(['e', 'o'])
  })

  it('shrink without re-queuing a revisited state that has not been expanded yet', () => {
    const sleep = new Letters()
    sleep.begin(1, sleep.set('ae'))
    expect(sleep.revisit(1, sleep.set('e'))).toBe(false)
    sleep.enter(1)
    expect([...'ae'].filter((letter) => sleep.taken(letter) !== undefined)).toEqual(['a'])
  })
})
