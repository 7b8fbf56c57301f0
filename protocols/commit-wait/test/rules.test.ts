import { describe, expect, it } from 'vitest'
import { at, type Fault } from 'seedbed'
import { commitWait, type CommitWaitOptions } from 'seedbed/protocols/commit-wait'
import { askServers, clock, read, type Question } from './ask-servers.js'

const append = (to: string, transaction: string): Question => ({
  to,
  request: { type: 'commit', transaction, command: { f: 'append', key: 'k', value: transaction } },
})

/** The answers, and how long each took. */
const ask = (
  questions: readonly (readonly [number, Question])[],
  { faults = [], ...options }: CommitWaitOptions & { readonly faults?: readonly Fault[] } = {},
) => askServers(commitWait(options), questions, faults)

const timestamps = (answers: readonly { output?: unknown }[]): readonly number[] =>
  answers.map(({ output }) => (output as { timestamp: number }).timestamp)

describe('a transaction', () => {
  it('is answered after twice the bound', async () => {
    const [{ took }] = await ask([[100, append('n1', 'a')]])
    expect(took).toBe(2 + 2 * 20)
  })

  /** The first server is fast, the second one slow, and is asked as soon as the first one has answered. */
  const oneAfterTheOther = async (wait: boolean, error: number) => {
    const faults = [clock('n1', error), clock('n2', -error)]
    const [{ took }] = await ask([[100, append('n1', 'a')]], { faults, wait })
    const questions = [[100, append('n1', 'a')] as const, [100 + took, append('n2', 'b')] as const]
    const [first, second] = timestamps(await ask(questions, { faults, wait }))
    return second > first
  }

  it('has a greater timestamp than all transactions answered before, on any server', async () => {
    expect(await oneAfterTheOther(true, 20)).toBe(true)
  })

  it('may have a smaller one without the wait, or with clock errors above the bound', async () => {
    expect(await oneAfterTheOther(false, 20)).toBe(false)
    expect(await oneAfterTheOther(true, 60)).toBe(false)
  })

  it('counts once, even if it is requested repeatedly', async () => {
    const [first, second, value] = await ask([
      [100, append('n1', 'a')],
      [110, append('n1', 'a')],
      [300, read('n1', 300)],
    ])
    expect(second.output).toEqual(first.output)
    expect(value.output).toBe('a')
  })
})

describe('a snapshot read', () => {
  it('waits only for a prepared transaction that belongs to it', async () => {
    const [{ output }, earlier, later] = await ask([
      [100, append('n1', 'a')],
      [110, read('n1', 120)],
      [110, read('n1', 125)],
    ])
    expect(output).toMatchObject({ timestamp: 121 })
    expect(earlier).toEqual({ output: null, took: 2 })
    expect(later).toEqual({ output: 'a', took: 32 })
  })

  it('prevents later transactions with smaller timestamps', async () => {
    const [, committed] = await ask([
      [100, read('n1', 139)],
      [102, append('n1', 'a')],
    ])
    expect(timestamps([committed])[0]).toBeGreaterThan(139)
  })
})

describe('a server that restarts', () => {
  it('restores its transactions, and answers when their timestamps have passed', async () => {
    const faults = [at(105).crash('n1').lasting(1)]
    const [unanswered, value] = await ask(
      [
        [100, append('n1', 'a')],
        [110, read('n1', 130)],
      ],
      { faults },
    )
    expect(unanswered.output).toBe('no answer')
    expect(value).toEqual({ output: 'a', took: 106 + 40 - 110 + 1 })
  })
})

describe('options', () => {
  it.each([
    [{ bound: -1 }, 'bound must be a non-negative, finite number of milliseconds'],
    [{ wait: 'no' as never }, 'wait must be true or false'],
  ])('%j is refused', (options, message) => {
    expect(() => commitWait(options)).toThrow(message)
  })
})
